namespace Swarm.Sdk.Views;

/// <summary>Selects activities of a campaign. All conditions that are set must hold.</summary>
public sealed record ActivityFilter
{
    /// <summary>Only those in one of these states; empty for all.</summary>
    public IReadOnlyList<ActivityState> States { get; init; } = [];

    /// <summary>Only those whose latest attempt is on this agent; empty for all.</summary>
    public string Agent { get; init; } = "";

    /// <summary>Only those whose name matches, with <c>*</c> and <c>?</c> as wildcards; empty for all.</summary>
    public string Name { get; init; } = "";

    /// <summary>Only those of this <see cref="ActivitySummary.Step"/>; empty for all.</summary>
    public string Step { get; init; } = "";

    /// <summary>Only completed ones with such outputs; null for all.</summary>
    public OutputScope? Outputs { get; init; }

    /// <summary>Only those with these indices, at most 1,000; empty for all.</summary>
    internal IReadOnlyList<int> Indexes { get; init; } = [];

    /// <summary>Whether each has its <see cref="ActivitySummary.Layout"/>, also if it has not completed.</summary>
    internal bool WithPlaces { get; init; }
}
