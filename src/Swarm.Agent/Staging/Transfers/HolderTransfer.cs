using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using Swarm.Agent.Runtime;
using Swarm.Agent.Storage.Content;
using Swarm.Core.Messages;

namespace Swarm.Agent.Staging.Transfers;

/// <summary>
/// Downloads one blob from the agents that offer it. A large blob is striped across several holders; otherwise they are
/// tried in order, best first.
/// </summary>
internal sealed class HolderTransfer(
    DiskContentStore store,
    IBlobSource peers,
    AgentMailbox mailbox,
    TimeProvider time,
    ILogger logger,
    TransferLimiter traffic,
    string campaign,
    CancellationToken stopping)
{
    private const int MaxTransfersOfOneOffer = 3;
    private const int MaxHolders = 4;

    // A smaller transfer finishes before a second holder has started.
    private const long MinStripedBytes = 32L << 20;

    // A transfer that broke after this much is resumed without being counted.
    private const long MinProgressBytes = 1 << 20;

    private readonly MovedBytes _moved = new();
    private readonly ConcurrentDictionary<AgentId, long> _stripedBytes = [];
    private long _reachedBytes;
    private long _resumedBytes;

    internal async Task<FetchOutcome> RunAsync(IReadOnlyList<DataOffer> offers)
    {
        DataOffer best = offers[0];
        DataOffer[] same =
            [.. offers.Where(one => (one.Digest, one.SizeBytes) == (best.Digest, best.SizeBytes)).Take(MaxHolders)];
        if (same.Length > 1 && best.SizeBytes >= MinStripedBytes && await TryStripedAsync(same))
        {
            return Success(best);
        }

        List<string> reasons = [];
        ErrorCode code = ErrorCode.TransferFailed;
        bool isLost = false;
        foreach (DataOffer offer in offers)
        {
            SwarmException? failure = await TransferAsync(offer);
            if (failure is null)
            {
                return Success(offer);
            }

            code = failure.Code == ErrorCode.ChecksumMismatch ? failure.Code : code;
            isLost |= failure.Code is ErrorCode.TransferFailed or ErrorCode.PeerUnreachable;
            reasons.Add($"{offer.Holder}: {failure.Message}");
        }

        return new FetchOutcome(code, default, 0, string.Join("; ", reasons))
        {
            ReceivedBytes = isLost ? Math.Max(_resumedBytes, _reachedBytes) : null,
        };

        // Only some holders of a blob may have it marked executable.
        FetchOutcome Success(DataOffer source) => new(ErrorCode.None, source.Digest, source.SizeBytes, "")
        {
            Executable = offers.Any(offer => offer.Executable && offer.Digest == source.Digest),
            Moved = _moved,
        };
    }

    // On any failure, including a digest mismatch, the holders are tried one by one. That identifies a faulty holder
    // and reuses the received bytes.
    private async Task<bool> TryStripedAsync(DataOffer[] offers)
    {
        long start = time.GetTimestamp();
        try
        {
            await store.ReceiveAsync(
                offers[0].Digest,
                offers[0].SizeBytes,
                (offset, _) => ValueTask.FromResult<Stream>(new StripedStream(offers, offset, OpenPartAsync)),
                () => offers.Aggregate(0, (mask, offer) => mask | offer.ModeMask),
                stopping);

            // A holder's segments share its link, so only their sum shows its rate.
            foreach ((AgentId holder, long bytes) in _stripedBytes)
            {
                ReportRate(holder, bytes, start);
            }

            return true;
        }
        catch (SwarmException failure) when (failure.Code != ErrorCode.DiskFull)
        {
            Log.TransferFailed(logger, offers[0].Digest.ToString(), offers[0].Holder, failure.Message);
            return false;
        }
    }

    private async ValueTask<Stream> OpenPartAsync(
        DataOffer offer, long offsetBytes, long lengthBytes, CancellationToken cancellationToken)
    {
        TransferLimiter.Flow flow = await traffic.BeginAsync(offer.Holder.Text, campaign, cancellationToken);
        try
        {
            return await OpenAsync(offer, offsetBytes, lengthBytes, flow, cancellationToken);
        }
        catch
        {
            flow.Dispose();
            throw;
        }
    }

    private async ValueTask<Stream> OpenAsync(
        DataOffer offer,
        long offsetBytes,
        long lengthBytes,
        TransferLimiter.Flow flow,
        CancellationToken cancellationToken)
    {
        long start = time.GetTimestamp();
        Stream part = await peers.OpenAsync(offer, offsetBytes, lengthBytes, cancellationToken);
        return new MeteredStream(part, flow, () =>
        {
            flow.Dispose();
            _moved.Add(flow.Bytes);
            if (lengthBytes > 0)
            {
                _stripedBytes.AddOrUpdate(offer.Holder, flow.Bytes, (_, bytes) => bytes + flow.Bytes);
                return;
            }

            _reachedBytes = Math.Max(_reachedBytes, offsetBytes + flow.Bytes);
            ReportRate(offer.Holder, flow.Bytes, start);
        });
    }

    private void ReportRate(AgentId holder, long bytes, long start) => mailbox.PostOrDrop(
        new AgentInput.TransferMeasured(holder, bytes, (long)time.GetElapsedTime(start).TotalMicroseconds));

    // Acquire the link first, so that waiting for a busy link does not count towards the stall timeout.
    private async ValueTask ReceiveAsync(DataOffer offer)
    {
        using TransferLimiter.Flow flow = await traffic.BeginAsync(offer.Holder.Text, campaign, stopping);
        await store.ReceiveAsync(
            offer.Digest,
            offer.SizeBytes,
            (offset, token) => OpenAsync(offer, _resumedBytes = offset, 0, flow, token),
            () => offer.ModeMask,
            stopping);
    }

    private async Task<SwarmException?> TransferAsync(DataOffer offer)
    {
        SwarmException? last = null;
        for (int transfer = 0; transfer < MaxTransfersOfOneOffer; transfer++)
        {
            long before = _reachedBytes;
            try
            {
                await ReceiveAsync(offer);
                return null;
            }
            catch (OperationCanceledException) when (!stopping.IsCancellationRequested)
            {
                last = new SwarmException(ErrorCode.TransferFailed, "the transfer was aborted by its source");
            }
            catch (SwarmException failure) when (failure.Code != ErrorCode.DiskFull)
            {
                Log.TransferFailed(logger, offer.Digest.ToString(), offer.Holder, failure.Message);
                last = failure;
                if (failure.Code is not (ErrorCode.ChecksumMismatch or ErrorCode.TransferFailed))
                {
                    break;
                }
            }

            transfer -= last.Code == ErrorCode.TransferFailed && _reachedBytes - before >= MinProgressBytes ? 1 : 0;
        }

        return last;
    }
}
