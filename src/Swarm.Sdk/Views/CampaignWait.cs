namespace Swarm.Sdk.Views;

/// <summary>The activities of a campaign that wait for the same thing.</summary>
/// <param name="Activity">The name of the first of them.</param>
/// <param name="Count">How many they are.</param>
/// <param name="Reason">Why it waits, and until when.</param>
/// <param name="Remedy">What ends the wait; empty if they are only queueing.</param>
internal sealed record CampaignWait(string Activity, int Count, string Reason, string Remedy)
{
    /// <summary>The wait of the first. A lease names the agent or site, and a worker if only that is lost.</summary>
    internal StatusFacts Facts { get; init; } = StatusFacts.None;

    internal string Subject => $"'{Printable.Of(Activity, 60)}'{(Count > 1 ? $" and {Count - 1} more" : "")}";

    /// <summary>Whether they have started at a place that is now unreachable.</summary>
    internal bool IsLease => Facts.Wait?.Kind == WaitKind.Lease;

    /// <summary>Whether it is the campaign itself that waits, for its program.</summary>
    internal bool IsForProgram => Facts.Wait?.Kind == WaitKind.Program;

    /// <summary>The command that continues such a campaign; else empty.</summary>
    internal string Command { get; init; } = "";

    /// <summary>The reason and the remedy, for a terminal.</summary>
    internal IEnumerable<string> Lines => IsForProgram
        ? [$"campaign: {Printable.Of(Reason, 600)}", $"  -> {Printable.Of(Remedy, int.MaxValue)}"]
        : new[] { $"{Subject}: {Printable.Of(Reason, 600)}", $"  -> {Printable.Of(Remedy, 600)}" }
            .Take(Remedy.Length > 0 ? 2 : 1);
}
