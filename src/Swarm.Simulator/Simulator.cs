using System.Text;
using Swarm.Core.Messages;
using Swarm.Core.Policies;
using Swarm.Simulation.Checkers;
using Swarm.Simulation.Faults;
using Swarm.Simulation.World;

namespace Swarm.Simulation;

/// <summary>
/// A deterministic simulation of a swarm of production cores in one thread. The same seed gives the same run, message
/// for message.
/// </summary>
public sealed class Simulator
{
    private readonly long _graceMicros;
    private readonly InvariantMonitor _monitor;
    private readonly SimWorld _world;

    /// <summary>Draws a swarm, its work and its faults.</summary>
    /// <param name="seed">The random seed.</param>
    /// <param name="options">The size and any fixed settings.</param>
    public Simulator(ulong seed, SimOptions? options = null)
    {
        options ??= new SimOptions();
        Transcript? transcript = options.Trace is { } write ? new Transcript(write, options.TracesMessages) : null;
        string keeps = options.Keep is { } kept ? $" --keep {string.Join(',', kept)}" : "";
        string signs = options.HasRealSignatures ? " --real" : "";
        string policy = options.Policy == PolicyKind.Swarm ? "" : $" --policy {options.Policy}";
        policy += options.IsChangingPolicy ? " --policies" : "";
        string upgrade = (options.IsUpgrading ? " --upgrade" : "") + (options.IsResuming ? " --resume" : "")
            + (options.HasSnapshots ? " --checkpoints" : "") + (options.IsDynamic ? " --dynamic" : "")
            + (options.Protocol != Core.Primitives.ProtocolVersion.Latest ? $" --protocol {options.Protocol}" : "")
            + (options.IsTriggering ? " --triggers" : "") + (options.IsRemaking ? " --remakes" : "")
            + (options.HasSurvivors ? " --survivors" : "") + (options.HasRetention ? " --retention" : "")
            + (options.Workers > 0 ? " --workers" : "") + (options.HasLeases ? " --leases" : "")
            + (options.BreaksLinks ? " --links" : "") + (options.HasValues ? " --values" : "")
            + (options.HasServices ? " --services" : options.IsSteered ? " --steering" : "");

        // Failing inputs leave little to reuse, so one agent may have to run every resumed campaign in full.
        _graceMicros = options is { HasSurvivors: true, IsResuming: true } ? 360_000_000 : 120_000_000;

        // The rounds of three programs alone keep one slow core busy for two minutes.
        _graceMicros += options.IsSteered ? 120_000_000 : 0;
        _graceMicros += options.HasLeases ? Core.Primitives.LeaseRule.RestartMicros : 0;
        _monitor = new InvariantMonitor(seed, options.Scale.Flag + policy + signs + upgrade + keeps, transcript);
        _world = new SimWorld(seed, options, _monitor);
        _monitor.Attach(_world);
        Plan = options.Plan ?? FaultPlan.Draw(SimWorld.Stream(seed, 8), _world.Map, options.Scale.MinFaultKinds);
        Plan = options.IsUpgrading ? RollingUpgrade.AddTo(Plan, SimWorld.Stream(seed, 11), Agents) : Plan;
        Plan = options.BreaksLinks ? RoutedFaults.AddTo(Plan, SimWorld.Stream(seed, 13), Agents) : Plan;
        Plan = options.Keep is { } keep ? Plan.Keeping(keep) : Plan;
    }

    /// <summary>Its faults.</summary>
    public FaultPlan Plan { get; }

    /// <summary>The number of inputs processed, without idle steps.</summary>
    public long Steps => _world.Steps;

    /// <summary>How many messages were sent between agents.</summary>
    public long Messages => _world.Network.Messages;

    /// <summary>How many attempts were started.</summary>
    public int Runs => _world.Runs.Started;

    /// <summary>How many of them were placed on workers.</summary>
    public int RunsOnWorkers => _world.Workers?.Placed ?? 0;

    /// <summary>How many programs were taken over by a later process of their agent.</summary>
    public int Adopted => _world.Agents.Sum(agent => agent.Programs.Adopted);

    /// <summary>How many agents there are.</summary>
    public int Agents => _world.Agents.Count;

    /// <summary>How many activities there are.</summary>
    public int Activities => _world.Activities;

    /// <summary>The number of applied decisions.</summary>
    public int Decisions => _monitor.Decisions;

    /// <summary>How many slots were opened while an earlier one of the bucket was.</summary>
    public int Early => _monitor.Early;

    /// <summary>How many entries the log has.</summary>
    public int Entries => _world.EventLog.Entries.Count;

    /// <summary>How many campaigns there are.</summary>
    public int Campaigns => _world.Campaigns + Fired;

    /// <summary>How many of them triggers started.</summary>
    public int Fired => _monitor.Triggers.Fired;

    /// <summary>How often the policy changed, and how many calls to a model counted.</summary>
    public (int Changes, int Calls) Policy => (_monitor.Policy.Changes, _monitor.Policy.Calls);

    /// <summary>How many results a retry reopened, and how often the count of copies changed.</summary>
    public (int Remade, int Changes) Remakes => (_monitor.Remakes.Remade, _monitor.Remakes.Changes);

    /// <summary>How many campaigns the retention deleted.</summary>
    public int Expired => _monitor.Retention.Expired.Count;

    /// <summary>How many attempts lacked an input, and how many got one that an earlier attempt had lacked.</summary>
    public (int Gaps, int Filled) Survivors => (_monitor.Survivors?.Gaps ?? 0, _monitor.Survivors?.Filled ?? 0);

    /// <summary>How often an activity was assigned again with another version of an input.</summary>
    public int Reread => _monitor.Versions.Reread;

    /// <summary>How many campaigns ended with everything done.</summary>
    public int Completed => _world.User.Completed;

    /// <summary>How many activities were completed with an earlier result.</summary>
    public int Reused => _monitor.Resume?.Reused ?? 0;

    /// <summary>How many processes started from a snapshot.</summary>
    public int SnapshotStarts => _world.Snapshots?.Starts ?? 0;

    /// <summary>How many campaigns were brought back from the archive, summed over all processes.</summary>
    public int Restored => _world.Snapshots?.Restored ?? 0;

    /// <summary>The newest snapshot that a quorum has taken; null if there is none.</summary>
    public StateImage? StableSnapshot => _world.Snapshots?.Stable;

    /// <summary>How many activities were generated.</summary>
    public int Generated => _monitor.Dynamic?.Generated ?? 0;

    /// <summary>The number of members removed from a view.</summary>
    public int Cuts => _monitor.Cuts;

    /// <summary>The active protocol version.</summary>
    public int Protocol => _monitor.Protocol;

    /// <summary>The number of revocations, summed over all processes.</summary>
    public int Revocations => _monitor.Revocations;

    /// <summary>The number of ballot timeouts, summed over all processes.</summary>
    public int RoundTimeouts => _monitor.RoundTimeouts;

    /// <summary>The virtual time that went by, in microseconds.</summary>
    public long ElapsedMicros => _world.Clock.Now;

    /// <summary>A digest of all that was logged, in order: equal for equal runs.</summary>
    public Digest LogDigest => Digest.Of(Encoding.UTF8.GetBytes(string.Join('\n', _world.EventLog.Entries.Select(
        entry => $"{entry.Sequence} {entry.Author} {entry.BrokerMicros} {entry.Event.GetType().Name}"))));

    /// <summary>Runs until all faults are over and all campaigns have ended.</summary>
    /// <exception cref="SimulationException">A safety or liveness check failed.</exception>
    public void Run()
    {
        _world.Begin();
        foreach (Fault fault in Plan.Faults)
        {
            fault.Plan(_world);
        }

        while (!IsOver)
        {
            if (_world.Clock.Now > Plan.EndMicros + _graceMicros)
            {
                _monitor.TraceUnfinished();
                throw _monitor.Violation(_world.User.Ended == Campaigns && _world.User.IsDone
                    ? $"all agents were upgraded, and protocol {Protocol} is still active" :
                    $"{Campaigns - _world.User.Ended} of {Campaigns} campaigns had not ended "
                    + $"{_graceMicros / 1_000_000} s after the faults");
            }

            Step();
        }
    }

    /// <summary>Advances virtual time.</summary>
    /// <exception cref="SimulationException">An invariant was violated.</exception>
    public void Rest(long micros)
    {
        for (long end = _world.Clock.Now + micros; _world.Clock.Now < end;)
        {
            Step();
        }
    }

    private void Step()
    {
        try
        {
            Invariant.That(_world.Clock.Step(), "the event queue is never empty");
        }
        catch (InvariantViolationException bug)
        {
            throw _monitor.Violation($"the core violated an invariant: {bug.Message} {FirstFrame(bug)}");
        }
        catch (Exception bug) when (bug is not SimulationException)
        {
            throw _monitor.Violation($"the core threw: {bug.GetType().Name}: {bug.Message} {FirstFrame(bug)}");
        }
    }

    /// <summary>The simulated swarm, for measurements.</summary>
    internal SimWorld World => _world;

    private bool IsOver =>
        _world.Clock.Now >= Plan.EndMicros && _world.User.IsDone && _world.User.Ended == Campaigns
        && _world.Triggers?.IsDone != false
        && Protocol >= _world.Agents.Min(agent => agent.Protocol);

    private static string? FirstFrame(Exception bug) =>
        bug.StackTrace?.Split('\n').FirstOrDefault(frame => frame.Contains("at Swarm.", StringComparison.Ordinal)
            && !frame.Contains(".Invariant.", StringComparison.Ordinal))?.Trim();
}
