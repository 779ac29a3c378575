namespace Swarm.Sdk.Views;

/// <summary>One agent's workers; proto/swarm/v1/worker.proto describes the fields.</summary>
internal sealed record WorkerReport(
    IReadOnlyList<WorkerReport.Group> Groups,
    IReadOnlyList<WorkerReport.Worker> Workers,
    IReadOnlyList<WorkerReport.Allocation> Allocations,
    IReadOnlyList<WorkerReport.Token> Tokens)
{
    internal sealed record Group(
        string Agent, string Name, int Workers, double Cores, double BusyCores, int PendingAllocations,
        double UsedCoreHours, double IdleCoreHours, double LostCoreHours, bool IsWorkersOnly = false)
    {
        internal WorkerGroupSettings? Settings { get; init; }

        internal string Problem { get; init; } = "";
    }

    internal sealed record Worker(
        string Name, string Group, Resources Resources, string Owner, bool IsShared, string Token, int Attempts,
        TimeSpan Remaining, string Note);

    internal sealed record Allocation(string Name, string Group, string Job, string State, string Note);

    internal sealed record Token(string Id, string Group, string Owner, DateTimeOffset Expires);
}
