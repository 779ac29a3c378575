namespace Swarm.Sdk.Views;

/// <summary>Explains an activity's state and placement.</summary>
/// <param name="Reasons">Human-readable reasons.</param>
/// <param name="Candidates">The agents, with their estimated costs.</param>
public sealed record Explanation(IReadOnlyList<string> Reasons, IReadOnlyList<Candidate> Candidates)
{
    /// <summary>The waits that the reasons name, each with the sentence that does.</summary>
    public IReadOnlyList<(Wait Wait, string Reason)> Waits { get; init; } = [];
}
