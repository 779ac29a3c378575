namespace Swarm.Core.Messages;

/// <summary>A language model's decision about one ready activity.</summary>
/// <param name="Activity">The activity.</param>
/// <param name="Action">The action.</param>
/// <param name="Reason">The model's reason, on one line.</param>
public sealed record Advice(ActivityId Activity, AdviceAction Action, string Reason)
{
    /// <summary>The most decisions in one answer, and the most activities that the model is shown.</summary>
    public const int MaxPerAnswer = 64;

    /// <summary>The longest reason.</summary>
    public const int MaxReasonLength = 300;
}
