namespace Swarm.Analysis.Statistics;

/// <summary>Attempts by <see cref="AttemptOutcome"/>. Every attempt is in exactly one column.</summary>
public readonly record struct AttemptCounts(
    int Succeeded, int Failed, int Requeued, int Canceled, int Open, int ReuseChecks)
{
    public int Total => Succeeded + Failed + Requeued + Canceled + Open + ReuseChecks;

    internal AttemptCounts Plus(AttemptOutcome outcome) => outcome switch
    {
        AttemptOutcome.Succeeded => this with { Succeeded = Succeeded + 1 },
        AttemptOutcome.Failed => this with { Failed = Failed + 1 },
        AttemptOutcome.Requeued => this with { Requeued = Requeued + 1 },
        AttemptOutcome.Canceled => this with { Canceled = Canceled + 1 },
        AttemptOutcome.ReuseCheck => this with { ReuseChecks = ReuseChecks + 1 },
        _ => this with { Open = Open + 1 },
    };
}
