using Microsoft.Extensions.Logging;
using Swarm.Agent.Platform;
using Swarm.Agent.Runtime;
using Swarm.Agent.Staging.Published;
using Swarm.Agent.Storage.Content;
using Swarm.Core.Messages;

namespace Swarm.Agent.Staging.Transfers;

/// <summary>
/// Fetches blobs from peers. The core answers each request with offers, best first, and holders are tried until one
/// delivers the right bytes. Concurrent requests for the same blob share one transfer. An output that this agent has
/// published is copied from there instead.
/// </summary>
internal sealed class ContentFetcher(
    DiskContentStore store,
    IEventLog eventLog,
    IBlobSource peers,
    AgentMailbox mailbox,
    TimeProvider time,
    ILogger logger,
    ContentLocator locator,
    TransferLimiter traffic,
    PublishedFiles published,
    PublishedSearch search,
    CancellationToken stopping)
{
    private const double MinHashedBytesPerSecond = 5e6;
    private const double MaxPauseSeconds = 5;

    private readonly SingleFlight<string, FetchOutcome> _inFlight = new();
    private long _waits;

    /// <summary>Fetches content.</summary>
    /// <param name="need">The request; its number is assigned here.</param>
    /// <param name="campaign">The campaign to charge; a shared transfer is charged to the first.</param>
    /// <param name="cancellationToken">Cancels the wait; the transfer continues.</param>
    internal Task<FetchOutcome> FetchAsync(DataRequest need, string campaign, CancellationToken cancellationToken) =>
        _inFlight.GetAsync(KeyOf(need), () => TransferAsync(need, campaign), cancellationToken);

    /// <summary>Fetches a blob by digest and, if known, length.</summary>
    internal Task<FetchOutcome> FetchAsync(
        Digest digest, long sizeBytes, string campaign, CancellationToken cancellationToken) =>
        FetchAsync(new DataRequest(0, digest, null, sizeBytes), campaign, cancellationToken);

    /// <summary>
    /// Fetches a file bundled with a campaign: from the broker, which stores it durably, or else from a peer.
    /// </summary>
    internal async Task<FetchOutcome> FetchBundledAsync(
        CarriedFile file, string campaign, CancellationToken cancellationToken)
    {
        // A peer that ran an activity of the campaign has it too.
        FetchOutcome outcome = await FetchFromPoolAsync(file.Digest, file.SizeBytes, cancellationToken);
        return outcome.Code == ErrorCode.InputMissing
            ? await FetchAsync(file.Digest, file.SizeBytes, campaign, cancellationToken)
            : outcome;
    }

    /// <summary>Fetches a blob from the broker. A broker failure is reported as a missing input.</summary>
    internal Task<FetchOutcome> FetchFromPoolAsync(
        Digest digest, long sizeBytes, CancellationToken cancellationToken) =>
        _inFlight.GetAsync(
            $"pool {digest}",
            () => traffic.InSlotAsync(
                sizeBytes is >= 0 and <= SmallBlobFetcher.MaxBytes, () => TransferFromPoolAsync(digest, sizeBytes),
                stopping),
            cancellationToken);

    /// <summary>Waits for all transfers to end. Partial downloads are kept for the next process.</summary>
    internal Task WhenAllAsync() => _inFlight.WhenAllAsync();

    // Requests for a path share a transfer only if its holder would give them the same answer.
    private static string KeyOf(DataRequest need) => need.Digest?.ToString() ?? string.Join(
        '\0', [need.At!.ToString(), need.Reader?.Name, .. need.Reader?.Groups ?? [], "", .. need.KeptPaths ?? []]);

    private async Task<FetchOutcome> TransferFromPoolAsync(Digest digest, long sizeBytes)
    {
        // It may have arrived since the caller checked.
        if (store.SizeOf(digest) is not null)
        {
            return new FetchOutcome(ErrorCode.None, digest, 0, "");
        }

        try
        {
            await using Stream? content = await eventLog.OpenAsync(digest, stopping);
            if (content is not null)
            {
                long bytes = content.Length;
                await store.ReceiveAsync(
                    digest,
                    sizeBytes,
                    (offset, _) =>
                    {
                        content.Position = offset;
                        return ValueTask.FromResult(content);
                    },
                    stopping);
                return new FetchOutcome(ErrorCode.None, digest, bytes, "") { Moved = new MovedBytes(bytes) };
            }
        }
        catch (SwarmException full) when (full.Code == ErrorCode.DiskFull)
        {
            return new FetchOutcome(full.Code, default, 0, full.Message) { Outage = full.Outage };
        }
        catch (SwarmException failure)
        {
            Log.PoolFailed(logger, digest.ToString(), failure.Message);
        }

        return new FetchOutcome(
            ErrorCode.InputMissing, default, 0, "no reachable agent offers it, and the broker cannot provide it");
    }

    private async Task<FetchOutcome> TransferAsync(DataRequest need, string campaign)
    {
        FetchOutcome outcome = await RestoreAsync(need) ?? await TransferFromPeersAsync(need, campaign);
        if (outcome.Code == ErrorCode.InputMissing && need is { Digest: { } digest, Producer: { } producer }
            && await search.FindAsync(digest, producer, stopping))
        {
            return await RestoreAsync(need) ?? await TransferFromPeersAsync(need, campaign);
        }

        return outcome;
    }

    // Null unless this agent has published the content.
    private async Task<FetchOutcome?> RestoreAsync(DataRequest need)
    {
        try
        {
            return need.Digest is { } digest && await published.TryRestoreAsync(digest, stopping)
                ? new FetchOutcome(ErrorCode.None, digest, 0, "") : null;
        }
        catch (SwarmException full)
        {
            return new FetchOutcome(full.Code, default, 0, full.Message) { Outage = full.Outage };
        }
    }

    private async Task<FetchOutcome> TransferFromPeersAsync(DataRequest need, string campaign)
    {
        // Any member can claim to be hashing a digest, so that wait has a limit. Only its own agent answers for a path.
        double limitSeconds = need.Digest is null ? double.MaxValue : need.SizeBytes / MinHashedBytesPerSecond;
        need = need with
        {
            WaitId = limitSeconds < 1 ? 0 : Interlocked.Increment(ref _waits),
            TakesRefusal = need.Reader is { IsConfined: true },
        };
        for (long? since = null; ;)
        {
            AgentId holder;
            using (await locator.EnterAsync(stopping))
            {
                Effect.Fetch answer = await locator.LocateAsync(need, stopping);
                if (need.TakesRefusal && answer.Offers.FirstOrDefault(offer => offer.Refusal.Length > 0) is { } refused)
                {
                    return new FetchOutcome(ErrorCode.NotAllowed, default, 0, Printable.Of(refused.Refusal, 600));
                }

                DataOffer[] ready = [.. answer.Offers.Where(offer => !offer.IsPending)];
                if (ready.Length > 0 || answer.Offers.Count == 0 || need.WaitId == 0)
                {
                    return await TransferFromAsync(answer with { Offers = ready }, campaign);
                }

                holder = answer.Offers[0].Holder;
            }

            if (since is null)
            {
                string what = need.At?.ToString() ?? $"{need.Digest}";
                Log.StillHashing(logger, holder, what);
            }

            double waited = time.GetElapsedTime(since ??= time.GetTimestamp()).TotalSeconds;
            need = waited > limitSeconds ? need with { WaitId = 0 } : need;
            await Task.Delay(TimeSpan.FromSeconds(Math.Min(waited / 10, MaxPauseSeconds)), time, stopping);
        }
    }

    private async Task<FetchOutcome> TransferFromAsync(Effect.Fetch answer, string campaign)
    {
        if (answer.Offers.Count == 0)
        {
            return new FetchOutcome(ErrorCode.InputMissing, default, 0, "no reachable agent offers it")
            {
                IsDenied = answer.IsDenied,
            };
        }

        try
        {
            HolderTransfer transfer = new(store, peers, mailbox, time, logger, traffic, campaign, stopping);
            FetchOutcome outcome =
                await traffic.InSlotAsync(isSmall: false, () => transfer.RunAsync(answer.Offers), stopping);
            return outcome with
            {
                OmittedFiles = answer.Offers.FirstOrDefault(offer => offer.Digest == outcome.Digest)?.OmittedFiles ?? 0,
            };
        }
        catch (SwarmException failure)
        {
            return new FetchOutcome(failure.Code, default, 0, failure.Message) { Outage = failure.Outage };
        }
    }
}
