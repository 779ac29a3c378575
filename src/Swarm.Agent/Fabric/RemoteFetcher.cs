using Microsoft.Extensions.Logging;
using Swarm.Plugins;

namespace Swarm.Agent.Fabric;

/// <summary>
/// Downloads external files into the content store with the cheapest mover that works. Concurrent requests for one
/// location share a transfer, unless it uses an owner's credentials.
/// </summary>
internal sealed class RemoteFetcher(
    DiskContentStore store, MoverCatalog catalog, ILogger logger, TrafficBook traffic, CancellationToken stopping)
{
    // The file count assumed for ranking movers, before the location has been listed.
    private const int UsualFiles = 100;

    private readonly SharedWork<string, RemoteOutcome> _flights = new();
    private readonly RemoteVersions _versions = new();

    /// <summary>The contents that were downloaded with an owner's credentials.</summary>
    internal ProtectedContent Protected { get; } = new(store);

    /// <summary>Fetches a file or a folder for a campaign's owner.</summary>
    /// <exception cref="SwarmException">A mover cannot act for this owner.</exception>
    internal Task<RemoteOutcome> FetchAsync(
        DataRef.Uri place, string campaign, DataOwner owner, CancellationToken cancellationToken)
    {
        IReadOnlyList<IDataMover> shared = catalog.Fetching(place, UsualFiles);
        IDataMover[] movers = [.. shared.Select(mover => mover.ForOwner(owner))];
        string scope = movers.SequenceEqual(shared) ? ProtectedContent.Public : ProtectedContent.ScopeOf(owner);
        return _flights.GetAsync(scope + place, () => FlyAsync(place, campaign, movers, scope), cancellationToken);
    }

    /// <summary>Waits for all transfers to end. Partial downloads are kept for the next process.</summary>
    internal Task WhenAllAsync() => _flights.WhenAllAsync();

    private async Task<RemoteOutcome> FlyAsync(DataRef.Uri place, string campaign, IDataMover[] movers, string scope)
    {
        using TrafficBook.Flow flow = await traffic.BeginAsync(place, isSent: false, campaign, stopping);
        List<string> reasons = [];
        foreach (IDataMover mover in movers)
        {
            try
            {
                RemoteTransfer transfer = new(mover, place, store, _versions, logger)
                {
                    Flow = flow,
                    Scope = scope,
                    Protected = Protected,
                    MaxBytesPerSecond = traffic.ShareBytesPerSecond,
                };
                return await transfer.RunAsync(stopping);
            }
            catch (SwarmException failure)
            {
                Log.RemoteFailed(logger, place.Redacted, mover.Name, failure.Message);
                reasons.Add(failure.Message);
                if (failure.Code != ErrorCode.CannotStart)
                {
                    return new RemoteOutcome(failure.Code, [], 0, string.Join("; ", reasons));
                }
            }
        }

        return new RemoteOutcome(ErrorCode.TransferFailed, [], 0, string.Join("; ", reasons));
    }
}
