using Swarm.Core.Messages;
using Swarm.Plugins;

namespace Swarm.Agent.Staging.Transfers;

/// <summary>This agent's movers, ordered by cost for each external location.</summary>
internal sealed class MoverCatalog(IReadOnlyList<IDataMover> movers, TimeProvider? time = null)
{
    /// <summary>An empty catalog.</summary>
    internal static MoverCatalog None { get; } = new([]);

    /// <summary>All movers, each wrapped in a <see cref="GuardedMover"/>.</summary>
    internal IReadOnlyList<IDataMover> Movers { get; } =
        [.. movers.Select(mover => GuardedMover.Of(mover, time ?? TimeProvider.System))];

    /// <summary>The schemes that are not built in, as the agent lists them among its plugins.</summary>
    internal IEnumerable<string> Offers =>
        from mover in Movers
        from scheme in mover.Schemes.Where(StorageSchemes.CanBe)
        group mover.CanSend by scheme into same
        select StorageSchemes.OfferOf(same.Key, canSend: same.Contains(true));

    /// <summary>The owner for whom movers act in an attempt; anonymous if this agent distrusts the claim.</summary>
    internal static DataOwner OwnerOf(RunOrder order) =>
        order.Owner is { VerificationError: null } owner
            ? new DataOwner(owner.Name, owner.Groups) : DataOwner.Anonymous;

    /// <summary>The movers that can fetch from a location, cheapest first for that number of files.</summary>
    internal IReadOnlyList<IDataMover> Fetching(DataRef.Uri remote, int files) =>
        [.. Movers.Where(mover => mover.Schemes.Contains(remote.Scheme)).OrderBy(mover => mover.CostOf(files))];

    /// <summary>The movers that can send to a location, cheapest first for that number of files.</summary>
    internal IReadOnlyList<IDataMover> Sending(DataRef.Uri remote, int files) =>
        [.. Fetching(remote, files).Where(mover => mover.CanSend)];
}
