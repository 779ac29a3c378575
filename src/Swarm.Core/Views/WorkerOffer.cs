using Swarm.Core.Authorisation;
using Swarm.Core.Primitives;

namespace Swarm.Core.Views;

/// <summary>What the other members know of an agent's workers.</summary>
/// <param name="Shapes">The shapes of its groups, and of the workers that were started by hand.</param>
/// <param name="Total">The resources of the connected workers together.</param>
/// <param name="IsExclusive">Whether the agent runs no program itself that a worker could run.</param>
public sealed record WorkerOffer(IReadOnlyList<WorkerShape> Shapes, Resources Total, bool IsExclusive)
{
    public const int MaxShapes = 128;

    public const int MaxProblemLength = 800;

    private const int MaxNamed = 4;

    /// <summary>The largest total. Adding an agent's own resources cannot overflow.</summary>
    public static Resources MaxTotal { get; } = new(1_000_000_000, 1L << 60, 1_000_000);

    /// <summary>The groups that get no workers, each with the reason and the remedy.</summary>
    public IReadOnlyList<GroupProblem> Problems { get; init; } = [];

    /// <summary>The groups that expect more workers. Only the agent's own core learns this.</summary>
    public IReadOnlyList<string> Pending { get; init; } = [];

    /// <summary>The latest shapes that this incarnation no longer offers. The state adds them.</summary>
    internal IReadOnlyList<WorkerShape> Withdrawn { get; init; } = [];

    /// <summary>Whether it was made under a protocol in which workers run no engines. The state sets that.</summary>
    internal bool LacksEngines { get; init; }

    /// <summary>Why a shape's group gets no workers, as a sentence that names it; null if nothing is wrong.</summary>
    internal StatusNote? ProblemOf(WorkerShape shape) => Problems.FirstOrDefault(one => one.Group == shape.Group)
        is not { } problem ? null : StatusNote.Of(
            $"worker group '{Printable.Of(problem.Group, 40)}' gets no nodes: "
            + Printable.Of(problem.Text, MaxProblemLength),
            problem.IsSuspended ? WaitKind.SuspendedWorkers : WaitKind.WorkerGroup);

    /// <summary>The offer as the log keeps it under a protocol version.</summary>
    internal WorkerOffer AsKnownIn(int protocol) => this with
    {
        LacksEngines = protocol < ProtocolVersion.WorkerEngines,
        Problems = protocol >= ProtocolVersion.TypedStatus ? Problems
            : protocol < ProtocolVersion.WorkerGroups ? []
            : [.. Problems.Select(one => GroupProblem.Read(one.Group, one.Text))],
    };

    /// <summary>Whether an activity is of a kind that its workers run.</summary>
    internal bool Takes(ActivitySpec activity) =>
        WorkerShape.IsProgram(activity) && !(LacksEngines && WorkerShape.IsEngine(activity));

    /// <summary>Whether an agent with some resources may run an activity on its own cores.</summary>
    internal bool LeavesToAgent(ActivitySpec activity, Resources own) => activity.Placement.Group is null
        && activity.Resources.FitsIn(own) && !(IsExclusive && Takes(activity));

    internal bool CanRun(CampaignOwner? owner, ActivitySpec activity) =>
        Takes(activity) && Shapes.Any(shape => shape.CanRun(owner, activity));

    /// <summary>Why no worker can run an activity; null if one can.</summary>
    internal string? GetRefusalReason(CampaignOwner? owner, ActivitySpec activity) => CanRun(owner, activity) ? null
        : Shapes.Count == 0 ? "no worker has connected yet"
        : LacksEngines && WorkerShape.IsEngine(activity) ? "its workers run no engines until all agents are upgraded"
        : string.Join(", and ", Shapes
            .Select(shape => $"its workers '{Printable.Of(shape.Group, 40)}' {shape.GetRefusalReason(owner, activity)}")
            .Distinct().Take(MaxNamed));

    /// <summary>Whether it can run all that an earlier offer could.</summary>
    internal bool Covers(WorkerOffer earlier) => earlier.Shapes.All(old => Shapes.Any(shape => shape.Covers(old)));

    internal bool IsSameAs(WorkerOffer? other) =>
        other is not null
        && (Total, IsExclusive, LacksEngines) == (other.Total, other.IsExclusive, other.LacksEngines)
        && Shapes.SequenceEqual(other.Shapes) && Problems.SequenceEqual(other.Problems);
}
