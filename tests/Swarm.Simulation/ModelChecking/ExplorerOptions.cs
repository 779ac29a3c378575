using Swarm.Core.Views;

namespace Swarm.Simulation.ModelChecking;

/// <summary>The bounds of an exploration.</summary>
internal sealed record ExplorerOptions
{
    /// <summary>The rank of the Byzantine member; -1 for none.</summary>
    internal int ByzantineRank { get; init; } = -1;

    internal AgreementMode Mode { get; init; }

    /// <summary>Whether one member may be restarted.</summary>
    internal bool Restarts { get; init; }

    /// <summary>The highest ballot that is entered, counted from 0.</summary>
    internal int LastBallot { get; init; } = 1;

    /// <summary>
    /// Whether to start in the last ballot, after an undelivered decision in the first. Violations that need three
    /// ballots are too deep to reach from the initial state.
    /// </summary>
    internal bool IsAfterDecision { get; init; }

    /// <summary>The maximum length of a trace.</summary>
    internal int Depth { get; init; } = int.MaxValue;

    /// <summary>The maximum number of states.</summary>
    internal int States { get; init; } = 2_000_000;

    /// <summary>The time limit.</summary>
    internal TimeSpan Limit { get; init; } = TimeSpan.FromSeconds(60);
}
