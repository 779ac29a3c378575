using Swarm.Agent.Configuration;
using Swarm.Core.Local.Pilots;

namespace Swarm.Agent.Workers.Allocations;

/// <summary>
/// The nodes that a group's next job should not get. Only a Slurm job of one node tells a node's name, and a larger job
/// might need them all.
/// </summary>
internal sealed class NodeExclusions
{
    private const int MaxSilent = 8;

    private readonly Dictionary<string, string> _byHost = [];
    private string[] _silent = [];

    /// <summary>Those of some hosts of workers, and those whose workers never connected.</summary>
    internal string[] For(IEnumerable<string> hosts) =>
        [.. hosts.Where(Knows).Select(host => _byHost[host]).Union(_silent)];

    internal bool Knows(string host) => _byHost.ContainsKey(host);

    internal void AddWorker(string worker, Allocation one, WorkerGroupOptions group)
    {
        if (NodeOf(one, group) is { } node)
        {
            _byHost[WorkerNames.HostOf(worker)] = node;
        }
    }

    internal void AddSilent(Allocation one, WorkerGroupOptions group) =>
        _silent = [.. _silent.Append(NodeOf(one, group)).OfType<string>().TakeLast(MaxSilent)];

    /// <returns>Whether there were any, which may then have been all nodes.</returns>
    internal bool ForgetSilent() => Interlocked.Exchange(ref _silent, []).Length > 0;

    private static string? NodeOf(Allocation one, WorkerGroupOptions group) =>
        group is { By: "slurm", Nodes: 1 } && one.Stage != PilotStage.Queued
        && Names.IsToken(one.Note.ToLowerInvariant(), AgentId.MaxLength) ? one.Note : null;
}
