using Microsoft.Extensions.Logging;
using Swarm.Agent.Ports;
using Swarm.Core.Fabric;

namespace Swarm.Agent.Fabric;

/// <summary>
/// Fetches small blobs from a holder in batches, to avoid a round trip per blob. Those it misses are fetched
/// individually afterwards.
/// </summary>
internal sealed class SmallContents(
    DiskContentStore store, IBlobSource peers, ILogger logger, OfferDesk desk, TrafficBook traffic)
{
    /// <summary>The size limit of a small blob.</summary>
    internal const int MaxBytes = 64 * 1024;

    /// <summary>The maximum batch size.</summary>
    internal const int MaxAtOnce = 1024;

    private const int WorthIt = 8;
    private const int MaxHolders = 3;

    /// <summary>Fetches the missing small blobs.</summary>
    /// <param name="contents">The needed blobs and their lengths.</param>
    /// <param name="madeBy">The producing activity, if known.</param>
    /// <param name="travel">Tracks the attempt's transfers.</param>
    /// <param name="campaign">The campaign to charge.</param>
    /// <param name="cancellationToken">Cancels the fetch.</param>
    internal async Task FetchAsync(
        IEnumerable<(Digest Digest, long SizeBytes)> contents,
        ActivityId? madeBy,
        Travel travel,
        string campaign,
        CancellationToken cancellationToken)
    {
        Digest[] missing =
        [
            .. contents.Where(one => one.SizeBytes <= MaxBytes && store.SizeOf(one.Digest) is null)
                .Select(one => one.Digest).Distinct(),
        ];
        if (missing.Length < WorthIt)
        {
            return;
        }

        await travel.BeginAsync();
        using IDisposable turn = await desk.EnterAsync(cancellationToken);
        IReadOnlyList<DataOffer> offers = (await desk.AskAsync(
            new DataNeed(0, missing[0], null, 0) { MadeBy = madeBy }, cancellationToken)).Offers;
        foreach (DataOffer offer in offers.Take(MaxHolders))
        {
            using TrafficBook.Flow flow = await traffic.BeginAsync(offer.Holder.Text, campaign, cancellationToken);
            await Parallel.ForEachAsync(
                missing.Chunk(MaxAtOnce),
                cancellationToken,
                (some, token) => TakeAsync(offer, some, flow, token));
            travel.Add(flow.Bytes);
            missing = [.. missing.Where(digest => store.SizeOf(digest) is null)];
            if (missing.Length < WorthIt)
            {
                return;
            }
        }
    }

    private async ValueTask TakeAsync(
        DataOffer offer, Digest[] wanted, TrafficBook.Flow flow, CancellationToken cancellationToken)
    {
        HashSet<Digest> open = [.. wanted];
        try
        {
            await foreach (ReadOnlyMemory<byte> content in peers.OpenSmallAsync(offer, wanted, cancellationToken))
            {
                await flow.PassAsync(content.Length, cancellationToken);
                Digest digest = Digest.Of(content.Span);
                if (open.Remove(digest))
                {
                    await store.AddSmallAsync(digest, content, cancellationToken);
                }
            }
        }
        catch (SwarmException failure) when (failure.Code != ErrorCode.DiskFull)
        {
            Log.TransferFailed(logger, $"{wanted[0].Short} and others", offer.Holder, failure.Message);
        }
    }
}
