using Swarm.Core.Consensus;
using Swarm.Core.Ledger;
using Swarm.Core.Membership;
using Swarm.Core.Overlay;
using Swarm.Core.Scheduling;
using Swarm.Core.Scheduling.Policies;

namespace Swarm.Core;

/// <summary>
/// All that the log says, folded entry by entry. Whether an entry stands depends on the entries before it and on
/// nothing else, so every agent that read as far believes the same.
/// </summary>
internal sealed class LogFold
{
    private readonly DecisionLog _decisions = new();

    internal LogFold(CoreSettings settings)
    {
        PlanFacts facts = new(() => View.Members, (_, _, _) => 0, (_, _) => settings.UnknownBytesPerSecond);
        Policy = SchedulingPolicies.Of(settings.Policy, new Rng(Spread.Hash(settings.Endpoint)), facts);
        Ledger = new CampaignLedger(() => Limits, Policy, agent => Views.Roster.Find(agent)?.Capabilities);
        History = new RunHistory(settings.UnknownRunMicros, settings.UnknownOutputBytes);
        Record = new TrackRecord(settings, History);
    }

    /// <summary>Who is in the swarm.</summary>
    internal ViewLog Views { get; } = new();

    /// <summary>Over which rings news goes.</summary>
    internal RingLog Rings { get; } = new();

    /// <summary>What is to be done and what was done.</summary>
    internal CampaignLedger Ledger { get; }

    /// <summary>How long things run.</summary>
    internal RunHistory History { get; }

    /// <summary>What agents hold, and how fast they were.</summary>
    internal TrackRecord Record { get; }

    /// <summary>How agents' runs end.</summary>
    internal Conduct Conduct { get; } = new();

    /// <summary>By which rule work is given away.</summary>
    internal ISchedulingPolicy Policy { get; }

    /// <summary>The sequence of the last entry.</summary>
    internal ulong Folded { get; private set; }

    /// <summary>The latest time the broker gave an entry; it never runs backwards.</summary>
    internal long BrokerMicros { get; private set; }

    /// <summary>What time it may be there now: not folded, for whoever waits.</summary>
    internal BrokerClock Clock { get; } = new();

    /// <summary>
    /// The working time of the log, by which holders of runs are judged: the broker's, with long silences cut short.
    /// </summary>
    internal long WorkMicros { get; private set; }

    /// <summary>The view in force.</summary>
    internal MemberView View => Views.View;

    /// <summary>The timeouts and counts of the founding entry.</summary>
    internal ReplayLimits Limits => Views.Rules.Limits;

    /// <summary>The committee of a bucket.</summary>
    internal Committee CommitteeOf(int bucket) => _decisions.CommitteeOf(bucket);

    /// <summary>The slot that a bucket decides next.</summary>
    internal Slot NextSlot(int bucket) => _decisions.NextSlot(bucket);

    /// <summary>
    /// Whether the first proposer of a bucket has nothing given away again and again while there is work. An honest one
    /// closes no more slots so than may be under way at a time.
    /// </summary>
    internal bool IsWorkHeldBack(int bucket) =>
        _decisions.EmptyIn(bucket) > Views.Rules.Depth && Ledger.Ready.CountIn(bucket) > 0;

    /// <summary>Folds the next entry and tells what it changed.</summary>
    internal void Apply(AgentInput.PoolEntry entry, FoldNews news)
    {
        Invariant.That(entry.Sequence > Folded, "the log is read in order, each entry once");
        news.Clear();
        Folded = entry.Sequence;
        if (entry.Event is PoolEvent.ProtocolActivated)
        {
            // Older agents skip an entry of a kind that they do not know, so it must not move the log's time either.
            news.Ignored = Views.Apply(entry, BrokerMicros);
            return;
        }

        if (!entry.Event.IsKnownIn(Views.Protocol))
        {
            news.Ignored = $"protocol {Views.Protocol} has no such entry";
            return;
        }

        WorkMicros += Math.Clamp(entry.BrokerMicros - BrokerMicros, 0, Limits.MaxSilenceMicros);
        BrokerMicros = Math.Max(BrokerMicros, entry.BrokerMicros);
        Ledger.At(entry.Sequence, BrokerMicros, WorkMicros, Views.Protocol);
        Ledger.Ready.At(entry.Sequence, BrokerMicros, Views.Protocol);
        Ledger.Hear(entry.Author);
        if (ViewLog.Concerns(entry.Event))
        {
            ApplyView(entry, news);
        }
        else
        {
            ApplyWork(entry, news);
        }

        Learn(news);

        // After learning: a reuse check says nothing about an agent's load or speed.
        Ledger.AssignChecks(news);
    }

    private void Learn(FoldNews news)
    {
        foreach (EndedRun run in news.Ended)
        {
            Conduct.Add(run.Agent, run.Graph.Id, run.IsGood, BrokerMicros);
            if (run.IsGood)
            {
                long micros = Record.OnEndedWell(run, View.Find(run.Agent), BrokerMicros);
                History.Add(run.Graph, run.Index, micros, run.LeftBytes);
            }
        }

        foreach ((ActivityId activity, _, MemberKey holder, _) in news.Closed)
        {
            Record.OnClosed(activity, holder.Agent, BrokerMicros);
        }

        foreach ((ActivityId activity, _, MemberKey winner) in news.Opened)
        {
            Record.OnOpened(
                Ledger.Find(activity.Campaign)!, activity.Index, View.Find(winner.Agent)!, BrokerMicros);
        }
    }

    private void ApplyView(AgentInput.PoolEntry entry, FoldNews news)
    {
        long epoch = View.Epoch;
        news.Ignored = Views.Apply(entry, BrokerMicros);
        news.Joining = news.Ignored is null && entry.Event is PoolEvent.Joining
            ? Views.Roster.Find(entry.Author) : null;
        news.Barred = news.Ignored is null ? (entry.Event as PoolEvent.MemberBarred)?.Proof : null;
        if (news.Joining is not null && entry.Event is PoolEvent.Joining { Before: { Sequence: > 0 } before })
        {
            Ledger.Absolve(new MemberKey(entry.Author, before));
        }

        news.IsViewNew = View.Epoch != epoch;
        if (news.IsViewNew)
        {
            _decisions.Use(Views);
            Ledger.Use(
                View, agent => Views.Roster.IsLeaving(agent) || Views.Bars.WhyEvicted(agent) is not null, news);
        }
    }

    private void ApplyWork(AgentInput.PoolEntry entry, FoldNews news)
    {
        switch (entry.Event)
        {
            case PoolEvent.CampaignSubmitted submitted:
                Ledger.Submit(submitted, news);
                break;
            case PoolEvent.Trusted trusted:
                news.Ignored = trusted.Problem;
                break;
            case PoolEvent.CampaignCanceled canceled:
                Ledger.Cancel(canceled, news);
                break;
            case PoolEvent.ActivitiesCanceled canceled:
                Ledger.Cancel(canceled, news);
                break;
            case PoolEvent.CampaignRetried retried:
                Ledger.Retry(retried, news);
                break;
            case PoolEvent.Assigned assigned:
                Assign(assigned, news);
                break;
            case PoolEvent.RingsInstalled installed:
                news.Ignored = Rings.Apply(installed, Views);
                news.Rings = news.Ignored is null ? installed.Rings : null;
                break;
            case PoolEvent.Running running when running.Author.Agent == entry.Author:
                foreach (RunReport report in running.Runs)
                {
                    Ledger.Report(running.Author, report, news);
                }

                break;
            case PoolEvent.Finished finished when finished.Author.Agent == entry.Author:
                foreach (RunResult result in finished.Runs)
                {
                    Ledger.End(finished.Author, result, news);
                }

                break;
            case PoolEvent.Running or PoolEvent.Finished:
                news.Ignored = "it speaks for another agent than its author";
                break;
            default:
                throw Invariant.Unreachable(entry.Event);
        }
    }

    // The slot is used up whatever is in the batch; each line then stands or falls alone.
    private void Assign(PoolEvent.Assigned assigned, FoldNews news)
    {
        news.Ignored = _decisions.Apply(assigned);
        if (news.Ignored is null)
        {
            news.Decided = assigned;
            foreach (BatchItem item in assigned.Batch.Items)
            {
                Ledger.Assign(item, news);
            }

            _decisions.Count(assigned, isOfUse: news.Opened.Count + news.Closed.Count > 0);
        }
    }
}
