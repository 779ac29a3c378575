namespace Swarm.Core.Queries;

/// <summary>Where the most urgent ready activity for a group cannot run.</summary>
/// <param name="Hosts">The hosts that its step avoids, or else the next step that avoids any.</param>
/// <param name="Workers">The idle workers that cannot run it for another reason, such as their remaining time.</param>
public sealed record UnfitWorkers(IReadOnlyList<string> Hosts, IReadOnlySet<string> Workers);
