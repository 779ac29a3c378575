namespace Swarm.Simulation.Baselines;

/// <summary>
/// An upper-tier agent of SWARM+. It copies the jobs that it wins into the pool of a group that it leads, where a
/// second agreement follows. A group has two co-parents, its own coordinator and the next; each treats the lowest live
/// one as the leader, without coordination.
/// </summary>
/// <param name="machine">Its machine, shared with a worker so that the hierarchy costs no cores.</param>
/// <param name="tier">All coordinators.</param>
/// <param name="children">The worker groups, in the order of their coordinators.</param>
/// <param name="world">The simulated network.</param>
internal sealed class Coordinator(int machine, LiveGroup tier, LiveGroup[] children, LiveMajorityWorld world)
    : LiveMajorityAgent(machine, tier, world)
{
    private const int CoParents = 2;

    /// <summary>The mean load of the workers that it leads.</summary>
    protected override int Load => (int)Math.Round(
        LedBy(this).SelectMany(World.Living).Select(worker => worker.AnnouncedLoad).DefaultIfEmpty().Average());

    /// <inheritdoc/>
    protected override bool CanTake(LiveMajorityAgent member) => LedBy(member).Length > 0;

    /// <inheritdoc/>
    protected override void Take(int job)
    {
        if (LedBy(this) is { Length: > 0 } led)
        {
            World.OneOf(led).Pool.Add(job);
        }

        // The delegation monitor withdraws a job that no worker picked up, unless the monitor has died.
        World.After(2 * LiveMajorityWorld.StuckMicros, () =>
        {
            if (World.IsUp(Machine))
            {
                World.RequeueIfOrphaned(job);
            }
        });
    }

    private LiveGroup[] LedBy(LiveMajorityAgent parent) =>
        [.. children.Where((child, place) => World.Living(child).Any() && LeaderOf(place) == parent)];

    private LiveMajorityAgent? LeaderOf(int child) => Enumerable.Range(child, CoParents)
        .Select(place => Group.Members[place % children.Length]).Where(IsAlive).MinBy(parent => parent.Machine);
}
