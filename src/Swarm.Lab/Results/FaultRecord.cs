namespace Swarm.Lab.Results;

/// <summary>One fault of a run, and the evidence that it took effect.</summary>
/// <param name="EndSeconds">When it was undone; null if it lasted for the rest of the run.</param>
/// <param name="Evidence">What showed its effect, or why none was seen.</param>
internal sealed record FaultRecord(
    FaultKind Kind, string Description, IReadOnlyList<string> Agents, double BeginSeconds, double? EndSeconds,
    bool IsVerified, string Evidence)
{
    /// <summary>
    /// Its kind, and its number from the file's second of that kind on, as in <c>kill_2</c>; empty in results of 0.2.0.
    /// </summary>
    public string Name { get; init; } = "";

    /// <summary>The number of jobs that it interrupted; null if that is not measured for it.</summary>
    public int? InterruptedJobs { get; init; }

    /// <summary>The time until its agents were removed from the view; null if they were not.</summary>
    public double? DetectionSeconds { get; init; }

    /// <summary>The time until the work that it interrupted went on; null if that was not observed.</summary>
    public double? RecoverySeconds { get; init; }

    /// <summary>An upper bound in its place, if the jobs outlasted the fault and had nothing to report.</summary>
    public double? RecoveryAtMostSeconds { get; init; }

    /// <summary>Records a planned fault.</summary>
    /// <param name="evidence">What showed its effect; null if nothing did.</param>
    internal static FaultRecord Of(
        RunPlan plan, PlannedFault fault, double begin, double? end, string? evidence) => new(
        fault.Setup.Kind, fault.Description, [.. fault.Targets.Select(plan.NameOf)], begin, end, evidence is not null,
        evidence ?? "no effect was seen; let it begin earlier, last longer or affect more agents")
        {
            Name = NameOf(plan.Setup, fault.Setup),
        };

    private static string NameOf(Setup setup, FaultSetup fault)
    {
        int earlier = setup.Faults.TakeWhile(one => !ReferenceEquals(one, fault)).Count(one => one.Kind == fault.Kind);
        return Spelling.Of(fault.Kind).Replace('-', '_') + (earlier > 0 ? $"_{earlier + 1}" : "");
    }
}
