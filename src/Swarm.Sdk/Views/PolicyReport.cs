namespace Swarm.Sdk.Views;

/// <summary>The swarm's scheduling policy, and what it has learned or was advised.</summary>
/// <param name="Current">The settings in force.</param>
/// <param name="Agent">The agent that answered.</param>
/// <param name="SetBy">The operator who set them.</param>
/// <param name="SetAt">When; null if each agent follows its own configuration.</param>
internal sealed record PolicyReport(PolicyReport.Settings Current, string Agent, string SetBy, DateTimeOffset? SetAt)
{
    /// <summary>The calls to the model that gave advice.</summary>
    internal long Answers { get; init; }

    /// <summary>The calls that did not.</summary>
    internal long Fallbacks { get; init; }

    /// <summary>Why the last call failed; empty if it did not.</summary>
    internal string Problem { get; init; } = "";

    /// <summary>How long until the budget allows a call.</summary>
    internal TimeSpan NextCall { get; init; }

    internal IReadOnlyList<Decision> Decisions { get; init; } = [];

    internal IReadOnlyList<Estimate> Estimates { get; init; } = [];

    /// <summary>What an operator sets. The weights are in thousandths.</summary>
    internal sealed record Settings(
        string Name, IReadOnlyList<int> Weights, string Objectives, string Adviser, int CallsPerHour);

    /// <summary>A decision of the model.</summary>
    internal sealed record Decision(string Campaign, string Activity, string Action, string Reason, TimeSpan Age);

    /// <summary>The bandit's estimate for an owner's kind of work at an agent.</summary>
    internal sealed record Estimate(string Agent, string Owner, string Kind, long Runs, int SuccessPermille);
}
