using Swarm.Core.Consensus;
using Swarm.Core.Ledger;
using Swarm.Core.Membership;
using Swarm.Core.Overlay;
using Swarm.Core.Scheduling;
using Swarm.Core.Scheduling.Policies;

namespace Swarm.Core;

/// <summary>
/// The replicated state machine. Whether an entry is valid depends only on the entries before it, so all agents that
/// have applied the same prefix of the log have the same state.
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

    internal ViewLog Views { get; } = new();

    /// <summary>The overlay rings used for gossip.</summary>
    internal RingLog Rings { get; } = new();

    /// <summary>The campaigns and their activities.</summary>
    internal CampaignLedger Ledger { get; }

    /// <summary>Run time and output size estimates.</summary>
    internal RunHistory History { get; }

    /// <summary>Each agent's load and measured speed.</summary>
    internal TrackRecord Record { get; }

    /// <summary>Each agent's recent failures.</summary>
    internal Conduct Conduct { get; } = new();

    /// <summary>The scheduling policy.</summary>
    internal ISchedulingPolicy Policy { get; }

    /// <summary>The sequence number of the last applied entry.</summary>
    internal ulong Folded { get; private set; }

    /// <summary>The latest broker timestamp of an entry. It never decreases.</summary>
    internal long BrokerMicros { get; private set; }

    /// <summary>An estimate of the broker's current time, for timers. It is not replicated.</summary>
    internal BrokerClock Clock { get; } = new();

    /// <summary>
    /// The log's working time, used for attempt deadlines: broker time with long idle gaps shortened.
    /// </summary>
    internal long WorkMicros { get; private set; }

    /// <summary>The current view.</summary>
    internal MemberView View => Views.View;

    /// <summary>The timeouts and counts of the founding entry.</summary>
    internal ReplayLimits Limits => Views.Rules.Limits;

    /// <summary>The committee of a bucket.</summary>
    internal Committee CommitteeOf(int bucket) => _decisions.CommitteeOf(bucket);

    /// <summary>The slot that a bucket decides next.</summary>
    internal Slot NextSlot(int bucket) => _decisions.NextSlot(bucket);

    /// <summary>
    /// Whether a bucket's first proposer keeps deciding batches without effect while work is ready. A correct proposer
    /// does so for at most the pipeline depth.
    /// </summary>
    internal bool IsWorkHeldBack(int bucket) =>
        _decisions.EmptyIn(bucket) > Views.Rules.Depth && Ledger.Ready.CountIn(bucket) > 0;

    /// <summary>Applies the next entry and records its changes.</summary>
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

        // After the statistics, because a reuse check says nothing about an agent's load or speed.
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
                news.Ignored = "it reports for an agent other than its author";
                break;
            default:
                throw Invariant.Unreachable(entry.Event);
        }
    }

    // The decision consumes the slot whatever its batch contains. Each assignment is then validated separately.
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
