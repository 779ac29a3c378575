using Grpc.Core;
using Swarm.Protocol.V1;
using Digest = Swarm.Model.Digest;
using ErrorCode = Swarm.Model.ErrorCode;

namespace Swarm.Sdk.Wire;

/// <summary>Downloads and verifies one file, resuming at the same offset after a lost connection.</summary>
internal sealed class ResumingFetch(FailoverConnection link, string reference, Stream destination)
{
    private IAsyncEnumerator<FetchChunk>? _chunks;
    private long _offset;
    private int _agent;
    private string _failedAgent = "";

    /// <summary>Receives, before any content, the read permissions that the file denies its group and others.</summary>
    internal Action<int>? OnModeMask { get; init; }

    /// <summary>Whether the destination is a new file, in which zeros need not be written.</summary>
    internal bool LeavesHoles { get; init; }

    /// <summary>The file's name if a holder has just listed it, or else null.</summary>
    internal string? ListedAs { get; init; }

    /// <summary>The path at an agent whose listing had the digest, which shows the right to read it.</summary>
    internal string ListedBy { get; init; } = "";

    /// <summary>Writes all bytes to the destination.</summary>
    /// <param name="expected">The expected digest; null to use the one in the first response.</param>
    /// <param name="cancellationToken">Cancels the download.</param>
    /// <exception cref="SwarmException">
    /// No agent holds the file, no agent is reachable, or the digest is wrong.
    /// </exception>
    internal async Task RunAsync(Digest? expected, CancellationToken cancellationToken)
    {
        using DigestBuilder digest = new();
        SparseWriter? sparse = LeavesHoles ? new(destination) : null;
        Func<ReadOnlyMemory<byte>, CancellationToken, ValueTask> write =
            sparse is null ? destination.WriteAsync : sparse.WriteAsync;
        TransferWait wait = new(link, ListedAs ?? reference, ListedAs is not null);
        try
        {
            while (await wait.RunAsync(NextAsync, cancellationToken).ConfigureAwait(false) is { } chunk)
            {
                if (chunk.File?.Digest is { } reported)
                {
                    expected ??= Protocol.ModelCodec.Decode(reported);
                    OnModeMask?.Invoke(chunk.ModeMask);
                }

                await write(chunk.Content.Memory, cancellationToken).ConfigureAwait(false);
                digest.Append(chunk.Content.Span);
                _offset += chunk.Content.Length;
            }
        }
        catch (RpcException failure)
        {
            throw RpcErrors.Of(failure, _failedAgent);
        }
        finally
        {
            await CloseAsync().ConfigureAwait(false);
        }

        sparse?.Finish();
        Digest actual = digest.Finish();
        if (expected is { } wanted && wanted != actual)
        {
            throw new SwarmException(
                ErrorCode.ChecksumMismatch,
                $"The data received for '{reference}' has the digest {actual.Short}…, not {wanted.Short}…; "
                + "that file was not saved. Try again.");
        }
    }

    // The next chunk, or null at the end. After a failure the next agent is asked for the rest.
    private async Task<FetchChunk?> NextAsync(CancellationToken cancellationToken)
    {
        if (_chunks is null)
        {
            FetchRequest request = new() { Reference = reference, Offset = (ulong)_offset, ListedBy = ListedBy };
            _agent = link.CurrentIndex;
            _chunks = link.ReadAsync((c, r, o) => c.Fetch(r, o), request, cancellationToken)
                .GetAsyncEnumerator(cancellationToken);
        }

        try
        {
            return await _chunks.MoveNextAsync().ConfigureAwait(false) ? _chunks.Current : null;
        }
        catch (RpcException failure)
        {
            // An agent that answers keeps the part that it has fetched.
            _failedAgent = link.Name;
            if (RpcErrors.IsUnreachable(failure))
            {
                link.FailOver(_agent);
            }

            await CloseAsync().ConfigureAwait(false);
            throw;
        }
    }

    private ValueTask CloseAsync() => Interlocked.Exchange(ref _chunks, null)?.DisposeAsync() ?? default;
}
