using Swarm.Core.Messages;
using Swarm.Core.Queries;
using Swarm.Simulation.World;

namespace Swarm.Simulation.Checkers;

/// <summary>Passes the events of every step to the checkers. The first violation ends the run.</summary>
internal sealed class InvariantMonitor(ulong seed, string replayArguments, Transcript? transcript)
{
    private readonly CertificateChecker _certificates = new();
    private readonly SingleRunChecker _singleRun = new();
    private readonly LedgerChecker _ledger = new();
    private readonly ArchiveChecker _archive = new();
    private readonly OverlayChecker _overlay = new();
    private readonly WorkerChecker _workers = new();
    private readonly PauseChecker _pauses = new();
    private readonly InstrumentChecker _instruments = new();
    private readonly UsageChecker _usage = new();
    private readonly List<AgentEvent> _seen = [];
    private LogChecker _log = null!;
    private VoteChecker _votes = null!;
    private AgreementChecker _agreement = null!;
    private PipelineChecker _pipeline = null!;
    private SimWorld _world = null!;

    /// <summary>The number of applied decisions.</summary>
    internal int Decisions => _log.Decisions;

    /// <summary>The number of accepted results.</summary>
    internal int Results => _log.Results;

    /// <summary>The number of slots opened before the previous one was in the log.</summary>
    internal int Early => _pipeline.Early;

    /// <summary>The number of members removed from a view.</summary>
    internal int Cuts => _log.Cuts;

    /// <summary>The active protocol version.</summary>
    internal int Protocol => _log.Protocol;

    /// <summary>How many activities are completed.</summary>
    internal int Completed => _log.Completed;

    internal TimingRecorder Times { get; } = new();

    /// <summary>Called once for each entry, with the time at which it was stored and its events.</summary>
    internal Action<long, IReadOnlyList<AgentEvent>>? OnEntry { get; set; }

    /// <summary>The number of revocations, summed over all processes.</summary>
    internal int Revocations { get; private set; }

    /// <summary>The number of ballot timeouts, summed over all processes.</summary>
    internal int RoundTimeouts { get; private set; }

    /// <summary>The proposers that were reported for exceeding their share.</summary>
    internal HashSet<AgentId> ReportedProposers { get; } = [];

    /// <summary>The attempts that are open under concurrency limits.</summary>
    internal LimitChecker Limits { get; } = new();

    /// <summary>Checks what delegated attempts keep, and the end of hosted campaigns.</summary>
    internal HostingChecker Hosting { get; } = new();

    /// <summary>Checks reuse, checkpoints and raised limits; null if the campaigns have none.</summary>
    internal ResumeChecker? Resume { get; private set; }

    /// <summary>Checks generators, approvals and hooks; null if the campaigns have none.</summary>
    internal DynamicChecker? Dynamic { get; private set; }

    /// <summary>Checks the activities that run without some inputs; null if the campaigns have none.</summary>
    internal SurvivorChecker? Survivors { get; private set; }

    /// <summary>Checks the appends of open campaigns; null if there are none.</summary>
    internal SteeringChecker? Steering { get; private set; }

    internal ValueChecker Values { get; } = new();

    /// <summary>Checks and counts the firings of triggers.</summary>
    internal TriggerChecker Triggers { get; } = new();

    /// <summary>Checks and counts the work that crosses links to other sites.</summary>
    internal SiteChecker Sites { get; } = new();

    /// <summary>Checks and counts the changes of the policy.</summary>
    internal PolicyChecker Policy { get; } = new();

    internal RemakeChecker Remakes { get; } = new();

    internal RetentionChecker Retention { get; } = new();

    internal VersionChecker Versions { get; } = new();

    internal UnreplacedChecker Unreplaced { get; } = new();

    /// <summary>Checks and records the overlay.</summary>
    internal OverlayChecker Overlay => _overlay;

    /// <summary>The slot that a bucket decides next.</summary>
    internal Slot NextSlot(int bucket) => _log.NextSlot(bucket);

    /// <summary>Attaches the checkers to a world.</summary>
    internal void Attach(SimWorld world)
    {
        _world = world;
        Resume = world.Runs.Resume is null ? null : new ResumeChecker(world.Runs.Survivors is not null);
        Dynamic = world.Runs.Dynamic is null ? null : new DynamicChecker();
        Steering = world.Runs.Steering is null ? null : new SteeringChecker();
        Survivors = world.Runs.Survivors is null ? null : new SurvivorChecker();
        _log = new LogChecker(world.Signer, world.Rules, Limits);
        _votes = new VoteChecker(world.Rules.Mode);
        _agreement = new AgreementChecker(world.Rules.Mode);
        _pipeline = new PipelineChecker(world.Rules.Depth);
    }

    /// <summary>Writes a line to the transcript, if there is one.</summary>
    internal void Trace(string what) => transcript?.Note(_world.Clock.Now, what);

    /// <summary>Called when an entry is stored in the log.</summary>
    internal void OnStored(AgentInput.LogEntryRead entry) => transcript?.Stored(_world.Clock.Now, entry);

    /// <summary>Called with the effects of a process that applied an entry.</summary>
    internal void OnApplied(SimProcess process, AgentInput.LogEntryRead entry, IReadOnlyList<Effect> effects)
    {
        _seen.Clear();
        _seen.AddRange(effects.OfType<Effect.Observe>().Select(observe => observe.Event).Where(IsOfTheLog));
        List<AgentEvent> events = _seen;
        if (_ledger.IsFirst(entry.Sequence))
        {
            // The first process's events are kept for comparison with the others.
            events = [.. _seen];
            AgentInput.LogEntryRead stored = _world.EventLog.Entries[(int)entry.Sequence - 1];
            ThrowIfViolated(_archive.Check(stored, events, process.Core.Queries));
            ThrowIfViolated(CampaignEndChecker.Check(stored, events, process.Core.Queries));
            ThrowIfViolated(WarningChecker.Check(stored, events, process.Core.Queries));
            ThrowIfViolated(FactsChecker.Check(stored, events, process.Core.Queries));
            ThrowIfViolated(Values.Check(stored, events, process.Core.Queries));
            ThrowIfViolated(_usage.Check(stored, events, process.Core.Queries));
            ThrowIfViolated(EnvironmentChecker.Check(stored, events, process.Core.Queries));
            ThrowIfViolated(Limits.Check(events, process.Core.Queries));
            ThrowIfViolated(_log.Check(stored, events, process.Core.Queries));
            ThrowIfViolated(Sites.Check(stored, events, process.Core.Queries.View, process.Core.Queries.Protocol));
            ThrowIfViolated(Hosting.Check(stored, events, process.Core.Queries));
            ThrowIfViolated(Resume?.Check(stored, events, process.Core.Queries));
            ThrowIfViolated(Survivors?.Check(events, process.Core.Queries));
            ThrowIfViolated(Dynamic?.Check(stored, events, process.Core.Queries));
            events.ForEach(seen => _world.Runs.Dynamic?.OnEvent(seen));
            ThrowIfViolated(_pauses.Check(events, process.Core.Queries));
            ThrowIfViolated(_instruments.Check(events, process.Core.Queries));
            ThrowIfViolated(Steering?.Check(stored, events, process.Core.Queries));
            _world.Runs.Steering?.OnEntry(stored, events, process.Core.Queries);
            ThrowIfViolated(
                Triggers.Check(stored, events, process.Core.Queries));
            ThrowIfViolated(Policy.Check(stored, events, process.Core.Queries));
            ThrowIfViolated(Remakes.Check(stored, events, process.Core.Queries));
            ThrowIfViolated(Retention.Check(stored, events, process.Core.Queries));
            ThrowIfViolated(_world.Workers is null ? null : _workers.Check(stored, process.Core.Queries));
            ThrowIfViolated(Versions.Check(events, process.Core.Queries));
            ThrowIfViolated(Unreplaced.Check(events, process.Core.Queries));
            ThrowIfViolated(RemovalChecker.Check(_log.LastCut, _world));
            ThrowIfViolated(LostResultChecker.Check(events, _world));
            OnEntry?.Invoke(SimEventLog.TimeOf(stored), events);
            Times.OnApplied(SimEventLog.TimeOf(stored), events, _log.LastCut);
            if (!events.Any(seen => seen is AgentEvent.EntryIgnored))
            {
                ThrowIfViolated(_agreement.OnLogged(entry.Event));
                ThrowIfViolated(_certificates.Check(entry, _world));
                ThrowIfViolated(LossClaimChecker.Check(entry, _world));
            }
        }

        bool isSuperseded = entry.Event is LogEntry.Joining && entry.Author == process.Agent.Id
            && process.Self != default && entry.Sequence > process.Self.Incarnation.Sequence
            && !events.Any(seen => seen is AgentEvent.EntryIgnored);
        ThrowIfViolated(!isSuperseded || effects.Any(effect => effect is Effect.Stop)
            ? null : $"{process.Self} goes on after another process of its agent has taken over");

        ThrowIfViolated(_ledger.Check(process, entry.Sequence, events));
    }

    /// <summary>Called when an agent signs a message.</summary>
    internal void OnSigned(SimProcess from, PeerMessage draft)
    {
        _certificates.OnSigned(draft);
        ThrowIfViolated(_agreement.OnSent(from, draft, _world));

        // A faulty agent may sign its proposal late, after it has left the ballot.
        if (!from.Agent.IsByzantine || draft is not PeerMessage.Proposal)
        {
            ThrowIfViolated(_votes.OnSent(from, draft));
        }
    }

    /// <summary>Called when a message is dropped for an invalid signature.</summary>
    internal void OnForged(SimProcess to, AgentInput.Peer message) =>
        ThrowIfViolated(_world.Agents.Any(agent => agent.Id == message.From.Agent && agent.IsByzantine)
            ? null : $"{to.Agent.Id} finds that honest member {message.From} forged a {message.Message}");

    /// <summary>Called when an agent sends a message.</summary>
    internal void OnSent(SimProcess from, Effect.Send message)
    {
        transcript?.Sent(_world.Clock.Now, from, message);
        ThrowIfViolated(_agreement.OnSent(from, message.Message, _world));
        if (!from.Agent.IsByzantine)
        {
            ThrowIfViolated(_votes.OnSent(from, message.Message));
            ThrowIfViolated(_pipeline.OnSent(from, message.Message, NextSlot));
        }
    }

    /// <summary>Called when a run starts.</summary>
    internal void OnRun(SimProcess process, RunOrder order)
    {
        ThrowIfViolated(_log.OnRun(process.Self, order));
        ThrowIfViolated(Resume?.OnRun(order));
        ThrowIfViolated(Survivors?.OnRun(order));
        ThrowIfViolated(_singleRun.OnRun(order.Activity, order.Attempt, process.Self));
    }

    /// <summary>Called when a result is published.</summary>
    internal void OnPublish(SimProcess process, Effect.Publish publish) =>
        ThrowIfViolated(_singleRun.OnPublish(publish.Activity, publish.Attempt, process.Agent.Id));

    /// <summary>Called when an agent emits an event.</summary>
    internal void OnObserved(SimProcess process, AgentEvent seen)
    {
        ThrowIfViolated(_overlay.OnObserved(process, seen, _world));
        if (seen is AgentEvent.PeerMisbehaved misbehaved)
        {
            bool isByzantine = _world.Agents.Any(agent => agent.Id == misbehaved.Peer.Agent && agent.IsByzantine);
            ThrowIfViolated(
                isByzantine ? null : $"{process.Agent.Id} accuses honest member {misbehaved.Peer}: {misbehaved.Why}");
        }

        if (seen is AgentEvent.ShareExceeded { Violation.Proposer: var proposer })
        {
            bool isByzantine = _world.Agents.Any(agent => agent.Id == proposer.Agent && agent.IsByzantine);
            ThrowIfViolated(isByzantine ? null : $"honest proposer {proposer} is reported for exceeding its share");
            ReportedProposers.Add(proposer.Agent);
        }

        CampaignChange? change = seen switch
        {
            AgentEvent.CampaignAccepted accepted => accepted.Change,
            AgentEvent.CampaignChanged changed => changed.Change,
            _ => null,
        };
        Revocations += change is { Code: ErrorCode.NoProgress } ? 1 : 0;
        RoundTimeouts += seen is AgentEvent.RoundTimedOut ? 1 : 0;
        if (change is { Activity: < 0 } && !Sites.IsHosted(change.Campaign) && _ledger.IsNewChange(change))
        {
            _world.User.OnChanged(change.Campaign, change.State);
        }

        transcript?.Observed(_world.Clock.Now, process, seen);
    }

    /// <summary>
    /// Writes each agent's explanation of the unfinished activities to the transcript. Differences point to the cause
    /// of a stall.
    /// </summary>
    internal void TraceUnfinished()
    {
        foreach (SimProcess process in _world.Agents.Where(agent => agent.IsUp && transcript is not null)
            .Select(agent => agent.Process!))
        {
            CoreQueries queries = process.Core.Queries;
            foreach (CampaignId id in queries.Campaigns.Where(id => !queries.Find(id)!.State.IsFinal()))
            {
                CampaignQueries campaign = queries.Find(id)!;
                for (int i = 0; i < campaign.Graph.Activities.Count; i++)
                {
                    ActivitySnapshot activity = campaign.Activity(i);
                    if (!activity.State.IsFinal())
                    {
                        Trace($"{process.Agent.Id}: {id}/{i} attempt {activity.Attempt} is {activity.State}: "
                            + string.Join("; ", queries.Explain(id, i, process.LocalNow)));
                    }
                }
            }
        }
    }

    /// <summary>Creates the exception that ends the run with a violation.</summary>
    internal SimulationException Violation(string what) => new(seed, replayArguments, what);

    private static bool IsOfTheLog(AgentEvent seen) =>
        seen is AgentEvent.EntryIgnored or AgentEvent.ViewChanged or AgentEvent.MemberBanned or AgentEvent.MemberJoining
            or AgentEvent.CampaignAccepted or AgentEvent.CampaignChanged or AgentEvent.ResultRefused
            or AgentEvent.ShareExceeded or AgentEvent.CampaignGrown or AgentEvent.UsageReported;

    private void ThrowIfViolated(string? violation)
    {
        if (violation is not null)
        {
            throw Violation(violation);
        }
    }
}
