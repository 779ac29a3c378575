namespace Swarm.Core.Messages;

/// <summary>What the log says of the program of a campaign; the default is that of one submitted whole.</summary>
/// <param name="State">The state that it last had.</param>
/// <param name="Appends">The number of its last append.</param>
/// <param name="Writer">The run of the program that made that append.</param>
/// <param name="HeardMicros">When that was, in broker time.</param>
/// <param name="IsInSwarm">Whether an activity runs it.</param>
public readonly record struct ProgramProgress(
    ProgramState State, int Appends, long Writer, long HeardMicros, bool IsInSwarm)
{
    /// <summary>After this, a program counts as absent. It appends at least every 20 s.</summary>
    internal const long MaxSilenceMicros = 60_000_000;

    /// <summary>Whether the campaign takes appends.</summary>
    public bool IsOpen => State is ProgramState.Running or ProgramState.Absent;

    /// <summary>Its state at a time of the broker.</summary>
    public ProgramState StateAt(long brokerMicros) => !IsOpen || IsInSwarm ? State
        : brokerMicros - HeardMicros > MaxSilenceMicros ? ProgramState.Absent : State;
}
