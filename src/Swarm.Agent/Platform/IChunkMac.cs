namespace Swarm.Agent.Platform;

/// <summary>A keyed checksum of a file's chunks. No program can make two chunks with the same tag.</summary>
internal interface IChunkMac : IDisposable
{
    /// <summary>The tag of a chunk at a position.</summary>
    UInt128 TagOf(int index, ReadOnlySpan<byte> chunk);
}
