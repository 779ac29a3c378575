namespace Swarm.Lab.Experiments;

/// <summary>One entry of the timeline of faults.</summary>
/// <param name="At">When it begins, counted from the first submission.</param>
/// <param name="For">How long it lasts; null for the rest of the run.</param>
internal sealed record FaultSetup(FaultKind Kind, TimeSpan At, TimeSpan? For)
{
    /// <summary>The indexes of the agents that it may affect.</summary>
    public IReadOnlyList<int> Candidates { get; init; } = [];

    /// <summary>How many of them the seed draws; null for all.</summary>
    public int? Count { get; init; }

    public Direction Direction { get; init; }

    /// <summary>The fraction of packets that is lost or of attempts that fail, or by which a clock runs fast.</summary>
    public double Share { get; init; }

    /// <summary>The delay of packets or disk operations, or the offset of a clock.</summary>
    public TimeSpan By { get; init; }

    /// <summary>The most random delay that is added to a packet's.</summary>
    public TimeSpan Jitter { get; init; }

    public Behaviour Behaviour { get; init; }

    /// <summary>Whether it acts on links rather than on hosts.</summary>
    internal bool IsOfNetwork => IsRouted || Kind is FaultKind.Partition or FaultKind.Loss or FaultKind.Delay;

    /// <summary>Whether it leaves paths that the agents can use instead.</summary>
    internal bool IsRouted => Kind is FaultKind.CutLink or FaultKind.Firewall;

    /// <summary>Whether its amount is zero, as in the control case of a sweep.</summary>
    internal bool IsEmpty => Count == 0 || Kind switch
    {
        FaultKind.Loss or FaultKind.FailingJobs or FaultKind.ClockDrift => Share == 0,
        FaultKind.Delay or FaultKind.SlowDisk or FaultKind.ClockSkew => By == TimeSpan.Zero && Jitter == TimeSpan.Zero,
        _ => false,
    };

    internal bool IsActiveAt(TimeSpan time) => At <= time && (For is null || time < At + For);
}
