using Swarm.Simulation.World;

namespace Swarm.Simulation.Faults;

/// <summary>Faults of runs.</summary>
public static class RunFaults
{
    /// <summary>The outcome of a run whose input is on a server that is busy.</summary>
    public static ActivityOutcome ServerBusy { get; } = new ActivityOutcome.Released(ErrorCode.TransferFailed, "busy")
    {
        Outage = Outage.BusyServer with { Name = "https://archive" },
    };

    /// <summary>Some runs fail.</summary>
    public sealed record FailingRuns(long AtMicros, long ForMicros, int Permille) : Fault(AtMicros, ForMicros)
    {
        internal override void Begin(SimWorld world) => world.Runs.FailPermille += Permille;

        internal override void End(SimWorld world) => world.Runs.FailPermille -= Permille;
    }

    /// <summary>Some runs hang until their limit ends them.</summary>
    public sealed record HungRuns(long AtMicros, long ForMicros, int Permille) : Fault(AtMicros, ForMicros)
    {
        internal override void Begin(SimWorld world) => world.Runs.HangPermille += Permille;

        internal override void End(SimWorld world) => world.Runs.HangPermille -= Permille;
    }

    /// <summary>Some runs hang indefinitely, unnoticed by their healthy agent.</summary>
    public sealed record StuckRuns(long AtMicros, long ForMicros, int Permille) : Fault(AtMicros, ForMicros)
    {
        internal override void Begin(SimWorld world) => world.Runs.StickPermille += Permille;

        internal override void End(SimWorld world) => world.Runs.StickPermille -= Permille;
    }

    /// <summary>A poison activity kills the agent that runs it.</summary>
    /// <param name="AtMicros">When it begins.</param>
    /// <param name="ForMicros">How long it lasts.</param>
    /// <param name="Index">The activity's index.</param>
    /// <param name="BackMicros">The delay before the agent restarts; 0 for never.</param>
    public sealed record DeadlyRuns(long AtMicros, long ForMicros, int Index, long BackMicros)
        : Fault(AtMicros, ForMicros)
    {
        internal override void Begin(SimWorld world) => world.Runs.Poison[Index] = agent =>
        {
            world.TakeDown(agent);
            if (BackMicros > 0)
            {
                world.Clock.After(BackMicros, () => world.BringBack(agent));
            }
        };

        internal override void End(SimWorld world) => world.Runs.Poison.Remove(Index);
    }

    /// <summary>A disk is slow: inputs and results are late.</summary>
    public sealed record SlowDisk(long AtMicros, long ForMicros, int Agent, long ExtraMicros)
        : Fault(AtMicros, ForMicros)
    {
        internal override void Begin(SimWorld world) => world.Agents[Agent].DiskMicros += ExtraMicros;

        internal override void End(SimWorld world) => world.Agents[Agent].DiskMicros -= ExtraMicros;
    }

    /// <summary>Every run on an agent fails at once.</summary>
    /// <param name="AtMicros">When it begins.</param>
    /// <param name="ForMicros">How long it lasts.</param>
    /// <param name="Agent">The agent.</param>
    /// <param name="Outcome">The outcome of its runs.</param>
    public sealed record FastFailing(long AtMicros, long ForMicros, int Agent, ActivityOutcome Outcome)
        : Fault(AtMicros, ForMicros)
    {
        internal override void Begin(SimWorld world)
        {
            world.Agents[Agent].HadForcedOutcomes = true;
            world.Agents[Agent].ForcedOutcomes.Add(Outcome);
        }

        internal override void End(SimWorld world) => world.Agents[Agent].ForcedOutcomes.Remove(Outcome);
    }
}
