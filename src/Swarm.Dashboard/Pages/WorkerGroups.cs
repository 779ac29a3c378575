using Swarm.Sdk.Views;

namespace Swarm.Dashboard.Pages;

/// <summary>The model of the workers' card. A component's parameter must be public, which the groups are not.</summary>
public sealed class WorkerGroups
{
    internal IReadOnlyList<HealthReport.WorkerGroup> All { get; init; } = [];
}
