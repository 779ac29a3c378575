using Swarm.Core.Authorisation;

namespace Swarm.Core.Views;

/// <summary>What the other members know of an agent's workers.</summary>
/// <param name="Shapes">The shapes of its groups, and of all workers that this incarnation has had.</param>
/// <param name="Total">The resources of the connected workers together.</param>
/// <param name="IsExclusive">Whether the agent runs no program itself that a worker could run.</param>
public sealed record WorkerOffer(IReadOnlyList<WorkerShape> Shapes, Resources Total, bool IsExclusive)
{
    public const int MaxShapes = 128;

    private const int MaxNamed = 4;

    /// <summary>The largest total. Adding an agent's own resources cannot overflow.</summary>
    public static Resources MaxTotal { get; } = new(1_000_000_000, 1L << 60, 1_000_000);

    internal bool CanRun(CampaignOwner? owner, ActivitySpec activity) =>
        Shapes.Any(shape => shape.CanRun(owner, activity));

    /// <summary>Why no worker can run an activity; null if one can.</summary>
    internal string? GetRefusalReason(CampaignOwner? owner, ActivitySpec activity) => CanRun(owner, activity) ? null
        : Shapes.Count == 0 ? "no worker has connected yet"
        : string.Join(", and ", Shapes
            .Select(shape => $"its workers '{Printable.Of(shape.Group, 40)}' {shape.GetRefusalReason(owner, activity)}")
            .Distinct().Take(MaxNamed));

    /// <summary>Whether it can run all that an earlier offer could.</summary>
    internal bool Covers(WorkerOffer earlier) => earlier.Shapes.All(old => Shapes.Any(shape => shape.Covers(old)));

    internal bool IsSameAs(WorkerOffer? other) =>
        other is not null && (Total, IsExclusive) == (other.Total, other.IsExclusive)
        && Shapes.SequenceEqual(other.Shapes);
}
