namespace Swarm.Model;

/// <summary>Extension methods for <see cref="ActivityState"/>.</summary>
public static class ActivityStates
{
    /// <summary>Whether the state is terminal. Only an explicit retry leaves a terminal state.</summary>
    public static bool IsFinal(this ActivityState state) => state >= ActivityState.Completed;

    /// <summary>Whether the activity has an open attempt on an agent.</summary>
    public static bool IsOpen(this ActivityState state) =>
        state is ActivityState.Assigned or ActivityState.StagingIn or ActivityState.Running;
}
