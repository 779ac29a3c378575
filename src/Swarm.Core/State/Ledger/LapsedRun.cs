using Swarm.Core.Primitives;

namespace Swarm.Core.State.Ledger;

/// <summary>A run whose attempt was closed while its agent or worker was away, and which may still go on.</summary>
/// <param name="Run">The attempt that has started it.</param>
/// <param name="Holder">The process that last held it.</param>
/// <param name="Change">The number of the change that made its activity ready again.</param>
/// <param name="Lease">Its lease, in which all that would have been lost counts as earlier.</param>
internal readonly record struct LapsedRun(Attempt Run, MemberKey Holder, long Change, AttemptLease Lease)
{
    /// <summary>Whether its worker is away, so that only the holder's next report shows a return.</summary>
    internal bool AwaitsWorker { get; init; }

    internal static LapsedRun Load(SnapshotReader from) =>
        new(new Attempt(from.Int32()), from.Key(), from.Int64(), Lease: default)
        {
            AwaitsWorker = from.Flag(),
            Lease = AttemptLease.Load(from),
        };

    internal void Save(SnapshotWriter to) => Lease.Save(to.Add(Run.Number).Add(Holder).Add(Change).Add(AwaitsWorker));
}
