using Swarm.Agent.Configuration;
using Swarm.Plugins;
using V1 = Swarm.Protocol.V1;

namespace Swarm.Agent.Workers.Allocations;

/// <summary>Compares a group with the queues that its jobs go to.</summary>
internal sealed class QueueFit(WorkerGroupOptions group, PluginReport site)
{
    private string[] Named =>
        [.. group.With.SelectMany(one => one.Split('=', 2) is ["partition" or "queue", var all] ? all.Split(',') : [])];

    private QueueSize[] Queues => [.. site.Queues.Where(one => Named is [] ? one.IsDefault : Named.Contains(one.Name))];

    /// <summary>The group with a whole node, or the memory that goes with its cores, unless it is given.</summary>
    internal WorkerGroupOptions WithDefaults(V1.WorkerGroupSettings given)
    {
        if (Queues.MinBy(one => (one.Cores, one.MemoryMib)) is not { } node)
        {
            return group;
        }

        // A tenth of the memory may be the system's.
        int cores = given.HasCores ? group.Cores : node.Cores;
        long share = node.MemoryMib * Math.Min(cores, node.Cores) / node.Cores * 9 / 10;
        return group with
        {
            Cores = cores,
            MemoryMib = given.HasMemoryMib ? group.MemoryMib : Math.Max(0, share - BatchAllocator.OverheadMib),
            Walltime = !given.HasWalltimeMicros && node.MaxMinutes < group.Walltime.TotalMinutes
                ? TimeSpan.FromMinutes(node.MaxMinutes.Value) : group.Walltime,
        };
    }

    /// <summary>The flags and values that would bring a refused group within the limits; empty if it is.</summary>
    internal string FindLimits()
    {
        if (Queues is not [_, ..] all)
        {
            return "";
        }

        (string Flag, double Asked, double Most, string Unit)[] limits =
        [
            ("walltime", group.Walltime.TotalMinutes, all.Max(one => one.MaxMinutes ?? double.MaxValue), "m"),
            ("nodes", group.Nodes, all.Sum(one => one.Nodes), ""),
            ("cores", group.Cores, all.Max(one => one.Cores), ""),
            ("memory", group.MemoryMib, Math.Max(0, all.Max(one => one.MemoryMib) - BatchAllocator.OverheadMib), "MiB"),
        ];
        return string.Join(' ', from one in limits
                                where one.Asked > one.Most
                                select $"--{one.Flag} {(long)one.Most}{one.Unit}");
    }
}
