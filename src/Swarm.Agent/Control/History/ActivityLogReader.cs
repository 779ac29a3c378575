using System.Runtime.CompilerServices;
using Google.Protobuf;
using Swarm.Agent.Platform;
using V1 = Swarm.Protocol.V1;

namespace Swarm.Agent.Control.History;

/// <summary>Reads the stdout and stderr files of attempts that ran on this agent.</summary>
internal sealed class ActivityLogReader(AgentFolders folders, TimeProvider time)
{
    private const int ChunkBytes = 64 * 1024;

    private static readonly TimeSpan s_pollInterval = TimeSpan.FromMilliseconds(200);

    /// <summary>Whether this agent has a log of the attempt.</summary>
    internal bool Has(ActivityId activity, Attempt attempt) =>
        File.Exists(folders.OutputLog(activity, attempt)) || File.Exists(folders.ErrorLog(activity, attempt));

    /// <summary>Reads an attempt's log, and follows it while <paramref name="isRunning"/> returns true.</summary>
    internal async IAsyncEnumerable<V1.LogChunk> ReadAsync(
        ActivityId activity,
        Attempt attempt,
        int tailLines,
        Func<CancellationToken, Task<bool>> isRunning,
        [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        (string Path, bool IsError)[] files =
            [(folders.OutputLog(activity, attempt), false), (folders.ErrorLog(activity, attempt), true)];
        long[] read = [.. files.Select(file => TailStart(file.Path, tailLines))];
        bool more = true;
        while (more)
        {
            // Check for the end before reading, so that the last output is not missed.
            more = await isRunning(cancellationToken);
            for (int i = 0; i < files.Length; i++)
            {
                while (ReadChunk(files[i].Path, ref read[i]) is { Length: > 0 } chunk)
                {
                    yield return new V1.LogChunk
                    {
                        Content = ByteString.CopyFrom(chunk),
                        IsError = files[i].IsError,
                        Offset = (ulong)(read[i] - chunk.Length),
                    };
                }
            }

            if (more)
            {
                await Task.Delay(s_pollInterval, time, cancellationToken);
            }
        }
    }

    private static byte[] ReadChunk(string path, ref long offset)
    {
        if (!File.Exists(path))
        {
            return [];
        }

        using FileStream file = new(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
        int length = (int)Math.Min(ChunkBytes, file.Length - offset);
        if (length <= 0)
        {
            return [];
        }

        byte[] chunk = new byte[length];
        file.Position = offset;
        int count = file.ReadAtLeast(chunk, length, throwOnEndOfStream: false);
        offset += count;
        return chunk[..count];
    }

    private static long TailStart(string path, int lines)
    {
        if (lines <= 0 || !File.Exists(path))
        {
            return 0;
        }

        using FileStream file = new(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
        long start = Math.Max(0, file.Length - ChunkBytes);
        byte[] tail = new byte[file.Length - start];
        file.Position = start;
        file.ReadExactly(tail);
        int at = tail.Length;
        for (int found = 0; at > 0; at--)
        {
            if (tail[at - 1] == '\n' && at < tail.Length && ++found == lines)
            {
                break;
            }
        }

        return start + at;
    }
}
