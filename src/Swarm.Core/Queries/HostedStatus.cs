namespace Swarm.Core.Queries;

/// <summary>The state of a campaign that another site delegated.</summary>
/// <param name="Activity">Its one activity that runs.</param>
/// <param name="Snapshot">That activity's state.</param>
/// <param name="OutsideDigests">The digests of the inputs that it found at this site.</param>
/// <param name="IsStranded">Whether it is ready and no member would run it any more.</param>
public sealed record HostedStatus(
    ActivityId Activity, ActivitySnapshot Snapshot, IReadOnlyList<Digest> OutsideDigests, bool IsStranded);
