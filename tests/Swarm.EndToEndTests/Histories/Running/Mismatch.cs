namespace Swarm.EndToEndTests.Histories;

/// <summary>A difference between the swarm and the reference.</summary>
/// <param name="Check">The check that found it. A shrunk history must fail the same check.</param>
/// <param name="Text">What differs.</param>
internal sealed record Mismatch(string Check, string Text)
{
    /// <summary>The number of the round, from 1.</summary>
    internal int Round { get; init; }

    public override string ToString() => $"round {Round}, {Check}: {Text}";
}
