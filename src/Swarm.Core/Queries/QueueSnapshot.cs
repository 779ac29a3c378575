using Swarm.Core.Messages;

namespace Swarm.Core.Queries;

/// <summary>What the model of the <c>llm</c> policy is told. Times are in microseconds.</summary>
/// <param name="Revision">The sequence number of the entry that set the policy.</param>
/// <param name="Objectives">The operator's objectives.</param>
/// <param name="Agents">The largest members.</param>
/// <param name="Waiting">The head of the queue, in the default order.</param>
/// <param name="WaitingCount">The length of the whole queue.</param>
/// <param name="Recent">The model's latest decisions, the oldest first.</param>
public sealed record QueueSnapshot(
    ulong Revision,
    string Objectives,
    IReadOnlyList<QueueSnapshot.Host> Agents,
    IReadOnlyList<QueueSnapshot.Work> Waiting,
    int WaitingCount,
    IReadOnlyList<QueueSnapshot.Decision> Recent)
{
    /// <summary>A member, with what its next runs to end will release, and after what time.</summary>
    public sealed record Host(
        AgentId Agent, Resources Offered, Resources Free, IReadOnlyList<(Resources Needs, long Micros)> Releases);

    /// <summary>A waiting activity. Its run time is null if that is unknown.</summary>
    public sealed record Work(
        ActivityId Id, string Name, string Campaign, string Owner, Resources Needs, long? RunMicros, long WaitedMicros)
    {
        /// <summary>The longest path from its start to the end of its campaign.</summary>
        public long PathMicros { get; init; }

        /// <summary>Its campaign's priority and its own.</summary>
        public (int Campaign, int Activity) Priority { get; init; }

        /// <summary>Whether a member that can run it has the resources free.</summary>
        public bool FitsNow { get; init; }
    }

    /// <summary>An earlier decision, with the activity's name and present state.</summary>
    public sealed record Decision(Advice Advice, string Name, ActivityState State, long AgeMicros);
}
