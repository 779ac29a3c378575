using Swarm.Lab.Nodes;

namespace Swarm.Lab.Backends.Daemons;

/// <summary>The backends <c>local</c> and <c>netns</c>: all agents run on this machine.</summary>
/// <param name="hasNamespaces">Whether each agent gets a network namespace.</param>
internal sealed class ThisHost(bool hasNamespaces) : IHosts
{
    private const int MaxAgents = 200;
    private const string Host = "this machine";

    private NodeProcess? _process;

    public string Name => hasNamespaces ? "netns" : "local";

    public bool EmulatesFaults => !hasNamespaces;

    public bool EmulatesLatencies => !hasNamespaces;

    public IEnumerable<string> GetRefusalReasons(Setup setup)
    {
        if (setup.Agents.Count > MaxAgents)
        {
            yield return $"one machine runs at most {MaxAgents} agents; use the backend sim or ssh";
        }

        if (hasNamespaces && NamespaceHosts.GetRefusalReason() is { } refusal)
        {
            yield return $"{refusal}; use the backend local";
        }
    }

    public async Task ConnectAsync(IReadOnlyList<Setup> setups, CancellationToken cancellationToken) =>
        _process ??= await NodeProcess.StartAsync(
            Host, [.. ThisProgram.Command, "lab", "node"], null, cancellationToken);

    public (INode Node, string Host) Find(Setup setup, int agent) => (_process!.Node, Host);

    public async Task<INetwork> CreateNetworkAsync(RunPlan plan)
    {
        try
        {
            return hasNamespaces
                ? new PacketNetwork(
                    plan, await NamespaceHosts.CreateAsync(plan.Setup.Agents.Select(one => one.Name), plan.Seed))
                : new EmulatedNetwork(plan, plan.Setup.Sites, _ => _process!.Node, _ => "127.0.0.1");
        }
        catch (Exception refused) when (refused is InvalidOperationException or System.ComponentModel.Win32Exception)
        {
            throw new NodeException(
                $"Network namespaces cannot be created ({refused.Message}). Use the backend local.");
        }
    }

    public ValueTask DisposeAsync() => _process?.DisposeAsync() ?? ValueTask.CompletedTask;
}
