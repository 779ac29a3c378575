namespace Swarm.Core.Messages;

/// <summary>Where a campaign is in the archive.</summary>
/// <param name="Snapshot">The sequence number of the snapshot that archived it; 0 if it is not archived.</param>
/// <param name="Index">Its position among the campaigns that this snapshot archived.</param>
public readonly record struct ArchiveLocation(ulong Snapshot, int Index);
