using Swarm.Core;
using Swarm.Plugins;

namespace Swarm.Agent.Fabric;

/// <summary>The movers of this agent, and which of them is tried first for a place outside the swarm.</summary>
internal sealed class MoverCatalog(IReadOnlyList<IDataMover> movers, TimeProvider? time = null)
{
    /// <summary>An agent that reaches nothing outside the swarm.</summary>
    internal static MoverCatalog None { get; } = new([]);

    /// <summary>All of them, each behind its boundary.</summary>
    internal IReadOnlyList<IDataMover> Movers { get; } =
        [.. movers.Select(mover => GuardedMover.Of(mover, time ?? TimeProvider.System))];

    /// <summary>The owner for whom movers act in an attempt; anonymous if this agent distrusts the claim.</summary>
    internal static DataOwner OwnerOf(RunOrder order) =>
        order.Owner is { Doubt: null } owner ? new DataOwner(owner.Name, owner.Groups) : DataOwner.Anonymous;

    /// <summary>Those that fetch from a place, the cheapest for so many files first.</summary>
    internal IReadOnlyList<IDataMover> Fetching(DataRef.Uri remote, int files) =>
        [.. Movers.Where(mover => mover.Schemes.Contains(remote.Scheme)).OrderBy(mover => mover.CostOf(files))];

    /// <summary>Those that send to a place, the cheapest for so many files first.</summary>
    internal IReadOnlyList<IDataMover> Sending(DataRef.Uri remote, int files) =>
        [.. Fetching(remote, files).Where(mover => mover.CanSend)];
}
