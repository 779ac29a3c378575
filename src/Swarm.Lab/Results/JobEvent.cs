namespace Swarm.Lab.Results;

/// <summary>One change of a job.</summary>
/// <param name="Agent">The agent concerned; empty for none.</param>
/// <param name="RunSeconds">How long the attempt ran, if this change ends it; else 0.</param>
internal sealed record JobEvent(
    double Seconds, string Campaign, string Job, ActivityState State, int Attempt, string Agent, ErrorCode Code,
    double RunSeconds)
{
    /// <summary>Whether it concerns a linked site instead of an agent.</summary>
    internal bool IsAtSite => Agent.StartsWith("site:", StringComparison.Ordinal);

    /// <summary>Whether an agent holds the job after this change.</summary>
    internal bool IsHeld => State is ActivityState.Assigned or ActivityState.StagingIn or ActivityState.Running;
}
