using System.Collections.Concurrent;
using System.Text.Json;
using Swarm.Lab.Nodes;

namespace Swarm.Lab.Backends.Daemons;

/// <summary>The backend <c>ssh</c>: one connection to each host of an inventory, which lasts for all runs.</summary>
internal sealed class SshHosts(Inventory inventory) : IHosts
{
    private const int ConnectionsAtOnce = 8;

    private readonly ConcurrentDictionary<InventoryHost, NodeProcess> _nodes = [];

    public string Name => "ssh";

    public string Environment => JsonSerializer.Serialize<object[]>([inventory.Hosts, inventory.EmulatesLatencies]);

    public bool EmulatesLatencies => inventory.EmulatesLatencies;

    public IEnumerable<string> GetRefusalReasons(Setup setup) =>
    [
        .. SystemTool.Find("ssh") is null ? ["ssh is not installed; install an OpenSSH client"] : (string[])[],
        .. setup.Agents.Select(agent => setup.Sites.Names[agent.Site]).Distinct()
            .Where(site => inventory.Hosts[0].Site is not null && !inventory.Hosts.Any(host => host.Site == site))
            .Select(
                site => $"the inventory has no host at the site '{site}'; add one, or remove 'site' from all hosts"),
    ];

    public async Task ConnectAsync(IReadOnlyList<Setup> setups, CancellationToken cancellationToken)
    {
        await using FileStream? package =
            inventory.Program is null ? await SshCommand.PackAsync(cancellationToken) : null;
        await Parallel.ForEachAsync(
            setups.SelectMany(setup => setup.Agents.Select((_, agent) => HostOf(setup, agent))).Except(_nodes.Keys),
            new ParallelOptions { MaxDegreeOfParallelism = ConnectionsAtOnce, CancellationToken = cancellationToken },
            async (host, token) => _nodes[host] = await NodeProcess.StartAsync(
                host.Ssh, SshCommand.Of(inventory, host, package?.Length ?? 0), package?.Name, token));
    }

    public Task<IEnumerable<string>> CheckNetworkAsync() => AddressCheck.GetRefusalReasonsAsync(
        [.. inventory.Hosts.Where(_nodes.ContainsKey).Select(host => (host, _nodes[host].Node))]);

    public (INode Node, string Host) Find(Setup setup, int agent) =>
        (_nodes[HostOf(setup, agent)].Node, HostOf(setup, agent).Ssh);

    public Task<INetwork> CreateNetworkAsync(RunPlan plan) => Task.FromResult<INetwork>(new EmulatedNetwork(
        plan,
        inventory.EmulatesLatencies ? plan.Setup.Sites : SiteMap.Of(plan.Setup.Sites.Names, (_, _) => 0),
        agent => Find(plan.Setup, agent).Node,
        agent => HostOf(plan.Setup, agent).Address));

    public async ValueTask DisposeAsync() =>
        await Task.WhenAll(_nodes.Values.Select(node => node.DisposeAsync().AsTask()));

    /// <summary>The host of an agent: those of its site in turn, or else all in turn.</summary>
    internal InventoryHost HostOf(Setup setup, int agent)
    {
        int site = setup.Agents[agent].Site;
        InventoryHost[] there = [.. inventory.Hosts.Where(host => host.Site == setup.Sites.Names[site])];
        return there.Length == 0
            ? inventory.Hosts[agent % inventory.Hosts.Count]
            : there[setup.Agents.Take(agent).Count(earlier => earlier.Site == site) % there.Length];
    }
}
