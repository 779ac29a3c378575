using Swarm.Core.Messages;
using Swarm.Core.Queries;
using Swarm.Simulation.Rooms;

namespace Swarm.Simulation.Checkers;

/// <summary>Passes the events of every step to the checkers. The first violation ends the run.</summary>
internal sealed class Watch(ulong seed, string words, Transcript? transcript)
{
    private readonly CertificateChecker _certificates = new();
    private readonly SingleRunChecker _singleRun = new();
    private readonly LedgerChecker _ledger = new();
    private readonly OverlayChecker _overlay = new();
    private readonly List<AgentEvent> _seen = [];
    private LogJudge _judge = null!;
    private VoteRules _votes = null!;
    private AgreementChecker _agreement = null!;
    private PipelineChecker _pipeline = null!;
    private SimWorld _world = null!;

    /// <summary>The number of applied decisions.</summary>
    internal int Decisions => _judge.Decisions;

    /// <summary>The number of accepted results.</summary>
    internal int Results => _judge.Results;

    /// <summary>The number of slots opened before the previous one was in the log.</summary>
    internal int Early => _pipeline.Early;

    /// <summary>The number of members removed from a view.</summary>
    internal int Cuts => _judge.Cuts;

    /// <summary>The active protocol version.</summary>
    internal int Protocol => _judge.Protocol;

    /// <summary>How many activities are completed.</summary>
    internal int Completed => _judge.Completed;

    internal Times Times { get; } = new();

    /// <summary>The number of revocations, summed over all processes.</summary>
    internal int Revocations { get; private set; }

    /// <summary>The number of ballot timeouts, summed over all processes.</summary>
    internal int RoundTimeouts { get; private set; }

    /// <summary>The attempts that are open under concurrency limits.</summary>
    internal LimitChecker Limits { get; } = new();

    /// <summary>Checks reuse, checkpoints and raised limits; null if the campaigns have none.</summary>
    internal ResumeChecker? Resume { get; private set; }

    /// <summary>Checks and records the overlay.</summary>
    internal OverlayChecker Overlay => _overlay;

    /// <summary>The slot that a bucket decides next.</summary>
    internal Slot NextSlot(int bucket) => _judge.NextSlot(bucket);

    /// <summary>Attaches the checkers to a world.</summary>
    internal void Use(SimWorld world)
    {
        _world = world;
        Resume = world.Runs.Resume is null ? null : new ResumeChecker();
        _judge = new LogJudge(world.Seals, world.Rules, Limits);
        _votes = new VoteRules(world.Rules.Mode);
        _agreement = new AgreementChecker(world.Rules.Mode);
        _pipeline = new PipelineChecker(world.Rules.Depth);
    }

    /// <summary>Writes a line to the transcript, if there is one.</summary>
    internal void Tell(string what) => transcript?.Tell(_world.Clock.Now, what);

    /// <summary>Called when an entry is stored in the log.</summary>
    internal void OnStored(AgentInput.LogEntryRead entry) => transcript?.Stored(_world.Clock.Now, entry);

    /// <summary>Called with the effects of a process that applied an entry.</summary>
    internal void OnFolded(SimProcess process, AgentInput.LogEntryRead entry, IReadOnlyList<Effect> effects)
    {
        _seen.Clear();
        _seen.AddRange(effects.OfType<Effect.Observe>().Select(observe => observe.Event).Where(IsOfTheLog));
        List<AgentEvent> news = _seen;
        if (_ledger.IsFirst(entry.Sequence))
        {
            // The first process's events are kept for comparison with the others.
            news = [.. _seen];
            AgentInput.LogEntryRead stored = _world.Pool.Entries[(int)entry.Sequence - 1];
            Demand(Limits.Check(news, process.Core.Queries));
            Demand(_judge.Judge(stored, news, process.Core.Queries));
            Demand(Resume?.Check(stored, news, process.Core.Queries));
            Demand(NoFalseKill.Check(_judge.LastCut, _world));
            Demand(NoLostResult.Check(news, _world));
            Times.OnNews(SimPool.TimeOf(stored), news, _judge.LastCut);
            if (!news.Any(seen => seen is AgentEvent.EntryIgnored))
            {
                Demand(_agreement.OnLogged(entry.Event));
                Demand(_certificates.Check(entry, _world));
                Demand(NoFalseClaim.Check(entry, _world));
            }
        }

        bool isSucceeded = entry.Event is LogEntry.Joining && entry.Author == process.Agent.Id
            && process.Self != default && entry.Sequence > process.Self.Incarnation.Sequence
            && !news.Any(seen => seen is AgentEvent.EntryIgnored);
        Demand(!isSucceeded || effects.Any(effect => effect is Effect.Stop)
            ? null : $"{process.Self} goes on after another process of its agent has taken over");

        Demand(_ledger.Check(process, entry.Sequence, news));
    }

    /// <summary>Called when an agent signs a message.</summary>
    internal void OnSigned(SimProcess from, PeerMessage draft)
    {
        _certificates.OnSigned(draft);
        Demand(_agreement.OnSaid(from, draft, _world));
        Demand(_votes.OnSaid(from, draft));
    }

    /// <summary>Called when a message is dropped for an invalid signature.</summary>
    internal void OnForged(SimProcess to, AgentInput.Peer word) =>
        Demand(_world.Agents.Any(agent => agent.Id == word.From.Agent && agent.IsLiar)
            ? null : $"{to.Agent.Id} finds that honest member {word.From} forged a {word.Message}");

    /// <summary>Called when an agent sends a message.</summary>
    internal void OnSaid(SimProcess from, Effect.Send word)
    {
        transcript?.Said(_world.Clock.Now, from, word);
        Demand(_agreement.OnSaid(from, word.Message, _world));
        if (!from.Agent.IsLiar)
        {
            Demand(_votes.OnSaid(from, word.Message));
            Demand(_pipeline.OnSaid(from, word.Message, NextSlot));
        }
    }

    /// <summary>Called when a run starts.</summary>
    internal void OnRun(SimProcess process, RunOrder order)
    {
        Demand(_judge.OnRun(process.Self, order));
        Demand(Resume?.OnRun(order));
        Demand(_singleRun.OnRun(order.Activity, order.Attempt, process.Self));
    }

    /// <summary>Called when a result is published.</summary>
    internal void OnPublish(SimProcess process, Effect.Publish publish) =>
        Demand(_singleRun.OnPublish(publish.Activity, publish.Attempt, process.Agent.Id));

    /// <summary>Called when an agent emits an event.</summary>
    internal void OnObserved(SimProcess process, AgentEvent seen)
    {
        Demand(_overlay.OnObserved(process, seen, _world));
        if (seen is AgentEvent.PeerMisbehaved misbehaved)
        {
            bool isLiar = _world.Agents.Any(agent => agent.Id == misbehaved.Peer.Agent && agent.IsLiar);
            Demand(isLiar ? null : $"{process.Agent.Id} accuses honest member {misbehaved.Peer}: {misbehaved.Why}");
        }

        CampaignChange? change = seen switch
        {
            AgentEvent.CampaignAccepted accepted => accepted.Change,
            AgentEvent.CampaignChanged changed => changed.Change,
            _ => null,
        };
        Revocations += change is { Code: ErrorCode.NoProgress } ? 1 : 0;
        RoundTimeouts += seen is AgentEvent.RoundTimedOut ? 1 : 0;
        if (change is { Activity: < 0 } && _ledger.IsNews(change))
        {
            _world.User.OnChanged(change.Campaign, change.State);
        }

        transcript?.Observed(_world.Clock.Now, process, seen);
    }

    /// <summary>
    /// Writes each agent's explanation of the unfinished activities to the transcript. Differences point to the cause
    /// of a stall.
    /// </summary>
    internal void TellWhatWaits()
    {
        foreach (SimProcess process in _world.Agents.Where(agent => agent.IsUp && transcript is not null)
            .Select(agent => agent.Process!))
        {
            CoreQueries reading = process.Core.Queries;
            foreach (CampaignId id in reading.Campaigns.Where(id => !reading.Find(id)!.State.IsFinal()))
            {
                CampaignQueries campaign = reading.Find(id)!;
                for (int i = 0; i < campaign.Graph.Activities.Count; i++)
                {
                    ActivitySnapshot activity = campaign.Activity(i);
                    if (!activity.State.IsFinal())
                    {
                        Tell($"{process.Agent.Id}: {id}/{i} attempt {activity.Attempt} is {activity.State}: "
                            + string.Join("; ", reading.Explain(id, i, process.LocalNow)));
                    }
                }
            }
        }
    }

    /// <summary>Creates the exception that ends the run with a violation.</summary>
    internal SimulationException Wrong(string what) => new(seed, words, what);

    private static bool IsOfTheLog(AgentEvent seen) =>
        seen is AgentEvent.EntryIgnored or AgentEvent.ViewChanged or AgentEvent.MemberBanned or AgentEvent.MemberJoining
            or AgentEvent.CampaignAccepted or AgentEvent.CampaignChanged or AgentEvent.ResultRefused;

    private void Demand(string? wrong)
    {
        if (wrong is not null)
        {
            throw Wrong(wrong);
        }
    }
}
