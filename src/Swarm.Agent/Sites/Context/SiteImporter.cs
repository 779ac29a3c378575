using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using Swarm.Agent.Platform;
using Swarm.Agent.Sites.Transport;
using Swarm.Agent.Staging;
using Swarm.Agent.Staging.Transfers;
using Swarm.Core.State.Sites;
using Swarm.Protocol;
using V1 = Swarm.Protocol.V1;

namespace Swarm.Agent.Sites.Context;

/// <summary>
/// Stores content that another site names. A site has to deliver each digest once, even if this site has the content
/// already, so that naming a digest never gets it any content.
/// </summary>
internal sealed class SiteImporter(DataFabric fabric, TimeProvider time, ILogger<SiteImporter> logger)
{
    private const int MaxRemembered = 500_000;
    private const int HashBufferBytes = 256 << 10;

    // The other gateway may have to fetch the content first, which must not count as a stalled transfer.
    private const long PreparedBytes = 16 << 20;

    private const long MeasuredBytes = 4 << 20;
    private const int MaxOpenBatches = 4;

    private static readonly TimeSpan s_batchStall = TimeSpan.FromSeconds(30);

    private readonly ConcurrentDictionary<(ulong Link, Digest Digest), bool> _proven = [];
    private readonly SingleFlight<(ulong Link, Digest Digest), long> _flights = new();
    private readonly BatchFlight<(ulong Link, Digest Digest)> _batches = new();

    /// <summary>Records that a site has some content, because it delivered it or was sent it.</summary>
    internal void MarkProven(SiteLink link, Digest digest)
    {
        if (_proven.Count >= MaxRemembered)
        {
            _proven.Clear();
        }

        _proven[(link.Since, digest)] = true;
    }

    /// <summary>Whether a site has delivered some content, and this agent still has it.</summary>
    internal bool Has(SiteLink link, Digest digest) =>
        _proven.ContainsKey((link.Since, digest)) && fabric.Store.SizeOf(digest) is not null;

    /// <summary>Imports files into this agent's store.</summary>
    /// <param name="reader">The connection.</param>
    /// <param name="delegation">The delegation that entitles this site to them; empty for the files of a path.</param>
    /// <param name="files">The files; a manifest has the size -1.</param>
    /// <param name="campaign">The campaign to charge.</param>
    /// <param name="cancellationToken">Cancels the wait; transfers that have begun continue.</param>
    /// <returns>The bytes that crossed the link.</returns>
    /// <exception cref="SwarmException">A file is missing or wrong, or the connection fails.</exception>
    internal async Task<long> ImportAsync(
        SiteReader reader,
        string delegation,
        IEnumerable<(Digest Digest, long SizeBytes)> files,
        string campaign,
        CancellationToken cancellationToken)
    {
        (Digest Digest, long SizeBytes)[] distinct = [.. files.DistinctBy(file => file.Digest)];
        Dictionary<Digest, long> small = distinct
            .Where(file => file.SizeBytes is > 0 and <= SiteReader.MaxBatchedBytes && !Has(reader.Link, file.Digest))
            .ToDictionary();
        long movedBytes = 0;
        await _batches.RunAsync(
            small.Count > SiteReader.MaxReads ? small.Keys.Select(digest => (reader.Link.Since, digest)) : [],
            own => Parallel.ForEachAsync(
                own.Select(key => (key.Digest, small[key.Digest])).Chunk(SiteReader.MaxBatchSize),
                new ParallelOptions { MaxDegreeOfParallelism = MaxOpenBatches, CancellationToken = cancellationToken },
                async (batch, token) => Interlocked.Add(
                    ref movedBytes, await TryBatchAsync(reader, delegation, batch.ToDictionary(), campaign, token))),
            cancellationToken);
        await Parallel.ForEachAsync(
            distinct.Where(file => !Has(reader.Link, file.Digest)),
            new ParallelOptions { MaxDegreeOfParallelism = SiteReader.MaxReads, CancellationToken = cancellationToken },
            async (file, token) => Interlocked.Add(
                ref movedBytes,
                await _flights.GetAsync(
                    (reader.Link.Since, file.Digest), () => TransferAsync(reader, delegation, file, campaign), token)));
        return movedBytes;
    }

    // Saves a round trip for each small file.
    private async Task<long> TryBatchAsync(
        SiteReader reader, string delegation, Dictionary<Digest, long> sizes, string campaign, CancellationToken token)
    {
        V1.Digest[] all = [.. sizes.Keys.Select(ModelCodec.Encode)];
        V1.SiteRead read =
            new() { Delegation = delegation, Content = new() { Digest = all[0], PrepareOnly = true, Batch = { all } } };
        using TransferLimiter.Flow flow =
            await fabric.Traffic.BeginAsync(reader.Link.Holder.Agent.Text, campaign, token);
        using CancellationTokenSource stalled = new(s_batchStall, time);
        using CancellationTokenSource either = CancellationTokenSource.CreateLinkedTokenSource(stalled.Token, token);
        try
        {
            await foreach (V1.SiteChunk chunk in reader.ReadAsync(read, either.Token))
            {
                await flow.ThrottleAsync(chunk.Content.Length, token);
                Digest digest = Digest.Of(chunk.Content.Span);
                if (!sizes.Remove(digest, out long sizeBytes) || sizeBytes != chunk.Content.Length)
                {
                    break;
                }

                await fabric.Store.AddSmallAsync(digest, chunk.Content.Memory, chunk.ModeMask, token);
                await fabric.Store.RestrictAsync(digest, chunk.ModeMask, token);
                MarkProven(reader.Link, digest);
                stalled.CancelAfter(s_batchStall);
            }
        }
        catch (Exception failure) when (failure is SwarmException or OperationCanceledException)
        {
            // What is still missing is read singly, which reports the reason.
        }

        return flow.Bytes;
    }

    // The end of the connection ends a transfer, so it needs no token of its own.
    private async Task<long> TransferAsync(
        SiteReader reader, string delegation, (Digest Digest, long SizeBytes) file, string campaign)
    {
        if (file.Digest == OutputFile.EmptyDirectory("").Digest)
        {
            await fabric.Store.ImportAsync(Array.Empty<byte>(), CancellationToken.None);
            return 0;
        }

        V1.SiteRead ReadOf(long offset, bool prepares = false) => new()
        {
            Delegation = delegation,
            Content = new() { Digest = ModelCodec.Encode(file.Digest), Offset = (ulong)offset, PrepareOnly = prepares },
        };

        if (file.SizeBytes > PreparedBytes)
        {
            await reader.ReadAllAsync(ReadOf(0, prepares: true), 0, CancellationToken.None);
        }

        using TransferLimiter.Flow flow =
            await fabric.Traffic.BeginAsync(reader.Link.Holder.Agent.Text, campaign, CancellationToken.None);
        long start = time.GetTimestamp();
        ChunkStream? opened = null;
        bool IsOpened() => opened is not null;
        int ModeMask() => opened?.ModeMask ?? 0;
        Stream Open(long offset)
        {
            long maxBytes = (file.SizeBytes < 0 ? DataFabric.MaxListBytes : file.SizeBytes) - offset;
            opened = new ChunkStream(reader.ReadAsync(ReadOf(offset), CancellationToken.None), maxBytes);
            return new MeteredStream(opened, flow, () => { });
        }

        try
        {
            await fabric.Store.ReceiveAsync(
                file.Digest,
                file.SizeBytes,
                (offset, _) => ValueTask.FromResult(Open(offset)),
                ModeMask,
                CancellationToken.None);
            if (!IsOpened())
            {
                await VerifyAsync(Open(0), file.Digest);
                await fabric.Store.RestrictAsync(file.Digest, ModeMask(), CancellationToken.None);
            }
        }
        catch (SwarmException wrong) when (wrong.Code == ErrorCode.ChecksumMismatch)
        {
            Log.Misbehaved(logger, reader.Link.Site, wrong.Message);
            throw new SwarmException(
                ErrorCode.InputMissing, $"site {reader.Link.Site} sent the wrong content: {wrong.Message}", wrong);
        }

        MarkProven(reader.Link, file.Digest);
        if (flow.Bytes >= MeasuredBytes)
        {
            reader.BytesPerSecond = (long)(flow.Bytes / Math.Max(1e-6, time.GetElapsedTime(start).TotalSeconds));
        }

        return flow.Bytes;
    }

    private static async Task VerifyAsync(Stream opened, Digest digest)
    {
        await using Stream content = opened;
        using DigestBuilder hash = new();
        byte[] buffer = new byte[HashBufferBytes];
        while (await content.ReadAsync(buffer) is > 0 and var count)
        {
            hash.Append(buffer.AsSpan(0, count));
        }

        if (hash.Finish() is var found && found != digest)
        {
            throw new SwarmException(
                ErrorCode.ChecksumMismatch, $"content named {digest} arrived with the digest {found}");
        }
    }
}
