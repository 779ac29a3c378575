namespace Swarm.Agent.Execution.Cgroups;

/// <summary>The live processes that one search has found for a program or an attempt.</summary>
/// <param name="Members">Those that belong to it.</param>
/// <param name="Undecided">Those that may, because they are in exec or are exiting and show no environment.</param>
/// <param name="IsComplete">False if new processes kept appearing, so that the search may have missed one.</param>
internal readonly record struct Orphans(IReadOnlyList<int> Members, IReadOnlyList<int> Undecided, bool IsComplete)
{
    /// <summary>Whether there is no member besides <see cref="Members"/>.</summary>
    internal bool IsCertain => IsComplete && Undecided.Count == 0;

    /// <summary>Whether it is certain that there is no member.</summary>
    internal bool IsEmpty => IsCertain && Members.Count == 0;
}
