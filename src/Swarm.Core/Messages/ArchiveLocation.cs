namespace Swarm.Core.Messages;

/// <summary>Where a campaign is in the archive.</summary>
/// <param name="Checkpoint">The sequence number of the checkpoint that archived it; 0 if it is not archived.</param>
/// <param name="Index">Its position among the campaigns that this checkpoint archived.</param>
public readonly record struct ArchiveLocation(ulong Checkpoint, int Index);
