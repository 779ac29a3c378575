namespace Swarm.Agent.Storage.Content;

/// <summary>A file in the content store.</summary>
/// <param name="Digest">Its digest.</param>
/// <param name="IsRunnable">Whether it is the executable copy.</param>
/// <param name="SizeBytes">Its length.</param>
/// <param name="UsedTicks">Its last access, in UTC ticks.</param>
internal readonly record struct StoredBlob(Digest Digest, bool IsRunnable, long SizeBytes, long UsedTicks);
