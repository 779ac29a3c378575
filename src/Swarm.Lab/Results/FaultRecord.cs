namespace Swarm.Lab.Results;

/// <summary>One fault of a run, and the evidence that it took effect.</summary>
/// <param name="EndSeconds">When it was undone; null if it lasted for the rest of the run.</param>
/// <param name="Evidence">What showed its effect, or why none was seen.</param>
internal sealed record FaultRecord(
    FaultKind Kind, string Description, IReadOnlyList<string> Agents, double BeginSeconds, double? EndSeconds,
    bool IsVerified, string Evidence)
{
    /// <summary>The time until its agents were removed from the view; null if they were not.</summary>
    public double? DetectionSeconds { get; init; }

    /// <summary>The time until the work that it interrupted went on; null if there was none or it did not.</summary>
    public double? RecoverySeconds { get; init; }

    /// <summary>Records a planned fault.</summary>
    /// <param name="evidence">What showed its effect; null if nothing did.</param>
    internal static FaultRecord Of(
        RunPlan plan, PlannedFault fault, double begin, double? end, string? evidence) => new(
        fault.Setup.Kind, fault.Description, [.. fault.Targets.Select(plan.NameOf)], begin, end, evidence is not null,
        evidence ?? "no effect was seen; let it begin earlier, last longer or affect more agents");
}
