namespace Swarm.Core.Queries;

/// <summary>The result of a completed activity that another one has yet to read.</summary>
/// <param name="Producer">The completed activity.</param>
/// <param name="Attempt">Its attempt.</param>
/// <param name="Holder">The agent that stored the result.</param>
/// <param name="Outputs">All its files.</param>
/// <param name="Input">The reader's input, which selects among them.</param>
public sealed record NeededOutput(
    ActivityId Producer, Attempt Attempt, AgentId Holder, OutputManifest Outputs, ActivityInput Input)
{
    /// <summary>Whether the searching attempt has already failed to fetch it.</summary>
    public bool WasMissed { get; init; }
}
