using System.Runtime.CompilerServices;
using Swarm.Core.State.Sites;
using V1 = Swarm.Protocol.V1;

namespace Swarm.Agent.Sites.Transport;

/// <summary>Reads from the gateway of another site, over one connection.</summary>
/// <param name="link">The link, as it was when the connection began.</param>
/// <param name="open">Starts a read. It ends early if the connection does.</param>
/// <param name="closed">Canceled when the connection ends.</param>
internal sealed class SiteReader(
    SiteLink link, Func<V1.SiteRead, CancellationToken, IAsyncEnumerable<V1.SiteChunk>> open, CancellationToken closed)
{
    /// <summary>
    /// The most reads of each kind at a time. Kinds are separate, so that followed logs cannot hold up data.
    /// </summary>
    internal const int MaxReads = 16;

    /// <summary>The most files in one read.</summary>
    internal const int MaxBatchSize = 1024;

    /// <summary>The size limit of each of them.</summary>
    internal const int MaxBatchedBytes = 256 << 10;

    private readonly Dictionary<V1.SiteRead.WhatOneofCase, SemaphoreSlim> _slots =
        Enum.GetValues<V1.SiteRead.WhatOneofCase>().ToDictionary(kind => kind, _ => new SemaphoreSlim(MaxReads));

    internal SiteLink Link => link;

    /// <summary>The bandwidth of the last large transfer; 0 if there was none.</summary>
    internal long BytesPerSecond { get; set; }

    /// <summary>The chunks of a read.</summary>
    /// <exception cref="SwarmException">The site refuses it, or the connection fails.</exception>
    internal async IAsyncEnumerable<V1.SiteChunk> ReadAsync(
        V1.SiteRead read, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        using CancellationTokenSource either =
            CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, closed);

        // A result waits for its log, so a followed one takes the slots that no kind has.
        SemaphoreSlim slots = _slots[read.Logs is { Follow: true } ? default : read.WhatCase];
        await slots.WaitAsync(cancellationToken);
        try
        {
            await using IAsyncEnumerator<V1.SiteChunk> chunks =
                open(read, either.Token).GetAsyncEnumerator(either.Token);
            while (await NextAsync(chunks, cancellationToken) is { IsEnd: false } chunk)
            {
                yield return chunk;
            }
        }
        finally
        {
            slots.Release();
        }
    }

    /// <summary>All bytes of a read.</summary>
    /// <exception cref="SwarmException">As above, or there are too many.</exception>
    internal async Task<byte[]> ReadAllAsync(V1.SiteRead read, int maxBytes, CancellationToken cancellationToken)
    {
        using MemoryStream bytes = new();
        await foreach (V1.SiteChunk chunk in ReadAsync(read, cancellationToken))
        {
            if (bytes.Length + chunk.Content.Length > maxBytes)
            {
                throw new SwarmException(ErrorCode.CampaignTooLarge, $"site {link.Site} sent over {maxBytes} bytes");
            }

            bytes.Write(chunk.Content.Span);
        }

        return bytes.ToArray();
    }

    private async Task<V1.SiteChunk> NextAsync(IAsyncEnumerator<V1.SiteChunk> chunks, CancellationToken caller)
    {
        V1.SiteChunk? chunk = null;
        try
        {
            chunk = await chunks.MoveNextAsync() ? chunks.Current : null;
        }
        catch (Exception broken) when (SiteErrors.IsOfConnection(broken) || closed.IsCancellationRequested)
        {
            caller.ThrowIfCancellationRequested();
        }

        return chunk switch
        {
            null => throw new SwarmException(ErrorCode.PeerUnreachable, $"the connection to site {link.Site} was lost"),
            { Failure: { } failure } => throw new SwarmException(
                (ErrorCode)failure.Code is var code
                    and (ErrorCode.InputMissing or ErrorCode.BadReference or ErrorCode.NotAllowed)
                    ? code : ErrorCode.TransferFailed,
                $"site {link.Site} says: {Printable.Of(failure.Message, 400)}"),
            _ => chunk,
        };
    }
}
