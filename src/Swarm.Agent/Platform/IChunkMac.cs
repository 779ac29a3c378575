namespace Swarm.Agent.Platform;

/// <summary>A thread-safe, keyed checksum of chunks. No program can make two chunks with the same tag.</summary>
internal interface IChunkMac
{
    /// <summary>The tag of a chunk at a position.</summary>
    UInt128 TagOf(int index, ReadOnlySpan<byte> chunk);
}
