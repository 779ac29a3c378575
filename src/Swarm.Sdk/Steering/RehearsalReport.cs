namespace Swarm.Sdk.Steering;

/// <summary>What a <see cref="Rehearsal"/> has found.</summary>
/// <param name="Past">The campaign that the program can continue.</param>
/// <param name="Latest">The campaign to resume for that: the same, or the last one that has resumed it.</param>
/// <param name="Lines">The findings, for people.</param>
internal sealed record RehearsalReport(string Past, string Latest, IReadOnlyList<string> Lines);
