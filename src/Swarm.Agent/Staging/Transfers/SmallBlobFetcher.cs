using Microsoft.Extensions.Logging;
using Swarm.Agent.Platform;
using Swarm.Agent.Runtime;
using Swarm.Agent.Storage.Content;
using Swarm.Core.Messages;

namespace Swarm.Agent.Staging.Transfers;

/// <summary>
/// Fetches small blobs from a holder in batches, to avoid a round trip per blob. Those it misses are fetched
/// individually afterwards.
/// </summary>
internal sealed class SmallBlobFetcher(
    DiskContentStore store, IBlobSource peers, ILogger logger, ContentLocator locator, TransferLimiter traffic)
{
    /// <summary>The size limit of a small blob.</summary>
    internal const int MaxBytes = 64 * 1024;

    /// <summary>The size limit of a blob in a batch.</summary>
    internal const int MaxBatchedBytes = 1 << 20;

    /// <summary>The maximum batch size.</summary>
    internal const int MaxBatchSize = 1024;

    /// <summary>Fewer blobs are fetched individually.</summary>
    internal const int MinBatchSize = 8;

    private const int MaxHolders = 3;
    private const int MaxOpenBatches = 4;

    private readonly BatchFlight<Digest> _flights = new();

    /// <summary>Fetches the missing small blobs.</summary>
    /// <param name="contents">The needed blobs and their lengths.</param>
    /// <param name="madeBy">The producing activity, if known.</param>
    /// <param name="transfers">Tracks the attempt's transfers.</param>
    /// <param name="campaign">The campaign to charge.</param>
    /// <param name="cancellationToken">Cancels the fetch.</param>
    internal async Task FetchAsync(
        IEnumerable<(Digest Digest, long SizeBytes)> contents,
        ActivityId? madeBy,
        TransferTracker transfers,
        string campaign,
        CancellationToken cancellationToken)
    {
        Digest[] missing =
        [
            .. contents.Where(one => one.SizeBytes <= MaxBatchedBytes && store.SizeOf(one.Digest) is null)
                .Select(one => one.Digest).Distinct(),
        ];
        if (missing.Length < MinBatchSize)
        {
            return;
        }

        await transfers.BeginAsync();
        await _flights.RunAsync(
            missing, own => FetchOwnAsync(own, madeBy, transfers, campaign, cancellationToken), cancellationToken);
    }

    private async Task FetchOwnAsync(
        Digest[] missing,
        ActivityId? madeBy,
        TransferTracker transfers,
        string campaign,
        CancellationToken cancellationToken)
    {
        using IDisposable slot = await locator.EnterAsync(cancellationToken);
        IReadOnlyList<DataOffer> offers = (await locator.LocateAsync(
            new DataRequest(0, missing[0], null, 0) { Producer = madeBy }, cancellationToken)).Offers;
        foreach (DataOffer offer in offers.Take(MaxHolders))
        {
            using TransferLimiter.Flow flow = await traffic.BeginAsync(offer.Holder.Text, campaign, cancellationToken);
            await Parallel.ForEachAsync(
                missing.Chunk(MaxBatchSize),
                new ParallelOptions { MaxDegreeOfParallelism = MaxOpenBatches, CancellationToken = cancellationToken },
                (batch, token) => FetchBatchAsync(offer, batch, flow, token));
            transfers.Add(flow.Bytes);
            missing = [.. missing.Where(digest => store.SizeOf(digest) is null)];
            if (missing.Length < MinBatchSize)
            {
                return;
            }
        }
    }

    private async ValueTask FetchBatchAsync(
        DataOffer offer, Digest[] wanted, TransferLimiter.Flow flow, CancellationToken cancellationToken)
    {
        HashSet<Digest> open = [.. wanted];
        try
        {
            await foreach ((ReadOnlyMemory<byte> content, int modeMask)
                in peers.OpenSmallAsync(offer, wanted, cancellationToken))
            {
                await flow.ThrottleAsync(content.Length, cancellationToken);
                Digest digest = Digest.Of(content.Span);
                if (open.Remove(digest))
                {
                    await store.AddSmallAsync(digest, content, modeMask, cancellationToken);
                }
            }
        }
        catch (SwarmException failure) when (failure.Code != ErrorCode.DiskFull)
        {
            Log.TransferFailed(logger, $"{wanted[0].Short} and others", offer.Holder, failure.Message);
        }
    }
}
