using Swarm.Core.Views;

namespace Swarm.Agent.Configuration;

/// <summary>The settings of an agent's workers: processes on other nodes that lend it their cores.</summary>
public sealed record WorkerOptions
{
    internal const int MaxGroups = 32;

    /// <summary>
    /// Whether the agent runs no program itself that a worker could run, as on a login node. Default false: it fills
    /// its own cores first.
    /// </summary>
    public bool Only { get; init; }

    /// <summary>
    /// How long a worker may be silent before it counts as unreachable. Default 1 minute. Its short attempts then run
    /// elsewhere, and the others wait for their lease.
    /// </summary>
    public TimeSpan Timeout { get; init; } = TimeSpan.FromMinutes(1);

    /// <summary>The groups, in the order in which they get waiting work. Default: none.</summary>
    public IReadOnlyList<WorkerGroupOptions> Groups { get; init; } = [];

    /// <summary>The groups, and one called 'default' if none is for workers that are started by hand.</summary>
    internal IEnumerable<WorkerGroupOptions> All =>
        Groups.Any(group => !group.HasAllocations || group.Name == "default")
            ? Groups : Groups.Append(new WorkerGroupOptions { Name = "default" });

    /// <summary>What the log learns before any worker has connected; null if nothing.</summary>
    internal WorkerOffer? Offer => Groups.Count == 0 && !Only ? null
        : new([.. (Groups.Count > 0 ? Groups : All).Select(group => group.Shape)], new Resources(0), Only);

    internal IEnumerable<string> GetProblems() =>
    [
        .. Timeout < TimeSpan.FromSeconds(3) || Timeout > TimeSpan.FromHours(1)
            ? ["'workers.timeout' is out of range; 3 seconds to 1 hour is allowed"] : Array.Empty<string>(),
        .. Groups.Count > MaxGroups || Groups.DistinctBy(group => group.Name).Count() < Groups.Count
            ? [$"'workers.groups' needs a different name for each of at most {MaxGroups} groups"]
            : Array.Empty<string>(),
        .. Groups.SelectMany((group, i) => group.GetProblems(key => $"workers.groups.{i}.{key}")),
    ];
}
