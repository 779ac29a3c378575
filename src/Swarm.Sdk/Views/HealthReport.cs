namespace Swarm.Sdk.Views;

/// <summary>The result of the health checks.</summary>
/// <param name="Findings">The problems, followed by the notes.</param>
/// <param name="Members">The number of members.</param>
internal sealed record HealthReport(IReadOnlyList<HealthReport.Finding> Findings, int Members)
{
    /// <summary>The worker groups of the members that were checked.</summary>
    internal IReadOnlyList<WorkerGroup> Workers { get; init; } = [];

    internal IReadOnlyList<Finding> Problems => [.. Findings.Where(one => !one.IsNote)];

    /// <summary>Whether the log takes no submission.</summary>
    internal bool IsLogDown => Problems.Any(one => one.Check == Protocol.HealthFindings.Log);

    /// <summary>A problem or a note, as in health.proto.</summary>
    internal sealed record Finding(
        string Check, string Subject, string What, string Remedy, bool IsNote, bool IsOfBacklog = false)
    {
        /// <summary>The id of the campaign that a finding about work names; null for other findings.</summary>
        internal string? Campaign { get; init; }

        public override string ToString() => $"{What}{(What.Contains(": ") ? ';' : ':')} {Remedy}";
    }

    /// <summary>The load of a worker group, as in worker.proto.</summary>
    internal sealed record WorkerGroup(
        string Agent, string Name, int Workers, double Cores, double BusyCores, int PendingAllocations,
        double UsedCoreHours, double IdleCoreHours, double LostCoreHours, bool IsWorkersOnly = false);
}
