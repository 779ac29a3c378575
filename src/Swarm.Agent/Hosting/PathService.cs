using Swarm.Agent.Peers.Routing;
using Swarm.Agent.Runtime;
using Swarm.Core.Messages;

namespace Swarm.Agent.Hosting;

/// <summary>Tells the core which peers are relayed or have no path, for its timeouts, bids and rings.</summary>
internal sealed class PathService(RouteTable routes, AgentMailbox mailbox, AgentLifetime lifetime)
    : LoopService(lifetime)
{
    /// <summary>The inputs that lead from one report of the paths to the next.</summary>
    internal static IEnumerable<AgentInput.PathChanged> Changes(
        IReadOnlyList<PathReport> before, IReadOnlyList<PathReport> after)
    {
        (var known, var current) = (IndirectIn(before), IndirectIn(after));
        return
            from peer in known.Keys.Union(current.Keys)
            let old = known.GetValueOrDefault(peer, [])
            let via = current.GetValueOrDefault(peer, [])
            where old is null || via is null ? old != via : !old.SequenceEqual(via)
            select new AgentInput.PathChanged(AgentId.Parse(peer), via);
    }

    protected override async Task RunAsync(CancellationToken cancellationToken)
    {
        IReadOnlyList<PathReport> posted = [];
        while (true)
        {
            Task changed = routes.Changed;
            IReadOnlyList<PathReport> paths = routes.Report();
            foreach (AgentInput.PathChanged change in Changes(posted, paths))
            {
                await mailbox.PostAsync(change, cancellationToken);
            }

            posted = paths;
            await changed.WaitAsync(cancellationToken);
        }
    }

    // A peer that is being dialed for the first time counts as direct.
    private static Dictionary<string, AgentId[]?> IndirectIn(IReadOnlyList<PathReport> paths) => paths
        .Where(path => path.Target != RouteTable.LogName
            && path is { Kind: PathKind.Relayed } or { Kind: null, DirectFailure.Length: > 0 })
        .ToDictionary(path => path.Target, path => path.Kind is null ? null : path.Via.Select(AgentId.Parse).ToArray());
}
