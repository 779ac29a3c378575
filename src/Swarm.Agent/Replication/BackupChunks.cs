using System.Runtime.CompilerServices;
using Google.Protobuf;
using Swarm.Protocol.V1;

namespace Swarm.Agent.Replication;

/// <summary>Splits a backup into the messages that carry it to an operator or to the standby.</summary>
internal static class BackupChunks
{
    private const int ChunkBytes = 256 << 10;

    internal static async IAsyncEnumerable<BackupChunk> ReadAsync(
        Stream file, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        byte[] buffer = new byte[ChunkBytes];
        while (await file.ReadAsync(buffer, cancellationToken) is > 0 and int length)
        {
            yield return new BackupChunk { Content = ByteString.CopyFrom(buffer, 0, length) };
        }
    }
}
