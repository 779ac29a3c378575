using Microsoft.Extensions.Logging;
using Swarm.Agent.Platform;
using Swarm.Agent.Storage.Content;
using Swarm.Plugins;

namespace Swarm.Agent.Staging.Transfers;

/// <summary>
/// Downloads external files into the content store with the cheapest mover that works. Concurrent requests for one
/// location share a transfer, unless it uses an owner's credentials.
/// </summary>
internal sealed class RemoteFetcher(
    DiskContentStore store,
    MoverCatalog catalog,
    ILogger logger,
    TransferLimiter traffic,
    KnownServers servers,
    CancellationToken stopping)
{
    // The file count assumed for ranking movers, before the location has been listed.
    private const int AssumedFileCount = 100;

    private readonly SingleFlight<string, RemoteOutcome> _inFlight = new();
    private readonly RemoteVersions _versions = new();

    /// <summary>The contents that were downloaded with an owner's credentials.</summary>
    internal ProtectedContent Protected { get; } = new(store);

    /// <summary>Fetches a file or a folder for a campaign's owner.</summary>
    /// <exception cref="SwarmException">A mover cannot act for this owner.</exception>
    internal Task<RemoteOutcome> FetchAsync(
        DataRef.Uri location, string campaign, DataOwner owner, CancellationToken cancellationToken)
    {
        IReadOnlyList<IDataMover> shared = catalog.Fetching(location, AssumedFileCount);
        IDataMover[] movers = [.. shared.Select(mover => mover.ForOwner(owner))];
        string scope = movers.SequenceEqual(shared) ? ProtectedContent.Public : ProtectedContent.ScopeOf(owner);
        return _inFlight.GetAsync(
            scope + location, () => TransferAsync(location, campaign, movers, scope), cancellationToken);
    }

    /// <summary>Waits for all transfers to end. Partial downloads are kept for the next process.</summary>
    internal Task WhenAllAsync() => _inFlight.WhenAllAsync();

    private async Task<RemoteOutcome> TransferAsync(
        DataRef.Uri location, string campaign, IDataMover[] movers, string scope)
    {
        using TransferLimiter.Flow flow = await traffic.BeginAsync(location, isUpload: false, campaign, stopping);
        List<string> reasons = [];
        foreach (IDataMover mover in movers)
        {
            try
            {
                RemoteTransfer transfer = new(mover, location with { Digest = null }, store, _versions, logger)
                {
                    Expected = location.Digest,
                    Flow = flow,
                    Servers = servers,
                    Scope = scope,
                    Protected = Protected,
                    MaxBytesPerSecond = traffic.ShareBytesPerSecond,
                };
                return await transfer.RunAsync(stopping);
            }
            catch (SwarmException failure)
            {
                Log.RemoteFailed(logger, location.Redacted, mover.Name, failure.Message);
                reasons.Add(failure.Message);
                if (failure.Code != ErrorCode.CannotStart)
                {
                    return new RemoteOutcome(failure.Code, [], 0, string.Join("; ", reasons))
                    {
                        Outage = failure.Outage,
                        Facts = failure.Facts,
                    };
                }
            }
        }

        return new RemoteOutcome(ErrorCode.TransferFailed, [], 0, string.Join("; ", reasons));
    }
}
