namespace Swarm.Core.Views;

/// <summary>Why a worker group gets no workers.</summary>
/// <param name="Group">The group.</param>
/// <param name="Text">The reason and the remedy.</param>
/// <param name="IsSuspended">Whether the batch system has suspended its job, so that nobody has to act.</param>
public sealed record GroupProblem(string Group, string Text, bool IsSuspended = false)
{
    /// <summary>A problem that a release before 0.5.0 has worded.</summary>
    public static GroupProblem Read(string group, string text) => new(group, text, OlderTexts.IsSuspension(text));
}
