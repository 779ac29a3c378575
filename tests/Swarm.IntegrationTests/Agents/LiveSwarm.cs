using Swarm.Agent.Configuration;
using Swarm.Agent.Platform;
using Swarm.IntegrationTests.Execution;
using Swarm.IntegrationTests.Support;

namespace Swarm.IntegrationTests.Agents;

/// <summary>In-process agents that share an external broker, so that any of them can fail.</summary>
internal sealed class LiveSwarm : IAsyncDisposable
{
    private readonly TempFolder _folder = new();
    private readonly Dictionary<string, LiveAgent> _agents = [];
    private readonly NatsServer _broker;
    private readonly PoolOptions _pool;

    private LiveSwarm(NatsServer broker, PoolOptions pool) => (_broker, _pool) = (broker, pool);

    internal LiveAgent this[string name] => _agents[name];

    internal IEnumerable<LiveAgent> Agents => _agents.Values;

    internal NatsServer Broker => _broker;

    /// <summary>Adjusts the options of the agents that are started from now on.</summary>
    internal Func<AgentOptions, AgentOptions> Configure { get; set; } = options => options;

    /// <summary>Starts agents and waits until they share a view.</summary>
    internal static Task<LiveSwarm> StartAsync(params string[] names) => StartAsync(new PoolOptions(), names);

    /// <summary>The same with other settings for the log.</summary>
    internal static async Task<LiveSwarm> StartAsync(PoolOptions pool, params string[] names)
    {
        LiveSwarm swarm = new(await NatsServer.StartAsync(), pool);
        try
        {
            foreach (string name in names)
            {
                await swarm.AddAsync(name);
            }

            return swarm;
        }
        catch
        {
            await swarm.DisposeAsync();
            throw;
        }
    }

    /// <summary>Starts a new agent, or restarts a failed one on its existing state.</summary>
    /// <param name="name">The agent name.</param>
    /// <param name="change">Adjusts the data plane options.</param>
    /// <param name="proxy">Puts a proxy in front of the agent's port and returns the port to advertise.</param>
    internal async Task<LiveAgent> AddAsync(
        string name, Func<FabricOptions, FabricOptions>? change = null, Func<int, int>? proxy = null)
    {
        LiveAgent added = await StartAgentAsync(name, change, proxy);
        await WaitForViewAsync();
        return added;
    }

    /// <summary>The same without waiting until it is a member.</summary>
    internal async Task<LiveAgent> StartAgentAsync(
        string name, Func<FabricOptions, FabricOptions>? change = null, Func<int, int>? proxy = null)
    {
        int port = FreePort.Find();
        string state = _folder.Below(name);
        FabricOptions fabric = new() { Root = Path.Combine(state, "data") };
        _agents[name] = await LiveAgent.StartAsync(Configure(new AgentOptions
        {
            Name = name,
            State = state,
            Socket = _folder.Below($"{name}.sock"),
            Port = port,
            Advertise = proxy is null ? null : $"127.0.0.1:{proxy(port)}",
            SecretFile = _folder.Below("secret"),
            Join = [.. _agents.Values.Take(1).Select(other => $"127.0.0.1:{other.Options.Port}")],
            AcceptDataLoss = true,
            Cores = 2,

            // Looking for Dask starts Python twice, and no test here needs it.
            Plugins = [.. Swarm.Plugins.BuiltInPlugins.All().Select(plugin => plugin.Name).Except(["dask"])],
            Pool = _pool with { Url = _broker.Url },
            Fabric = change?.Invoke(fabric) ?? fabric,
            Execution = new ExecutionOptions { KillGrace = TimeSpan.FromMilliseconds(200) },
        }));
        return _agents[name];
    }

    /// <summary>Stops an agent as a crash would.</summary>
    internal async Task CrashAsync(string name)
    {
        if (_agents.Remove(name, out LiveAgent? agent))
        {
            await agent.DisposeAsync();
        }
    }

    /// <summary>Waits until the failed agents are removed from every view.</summary>
    internal async Task WaitForViewAsync()
    {
        foreach (LiveAgent agent in _agents.Values)
        {
            await agent.WaitForViewAsync([.. _agents.Keys]);
        }
    }

    public async ValueTask DisposeAsync()
    {
        foreach (LiveAgent agent in _agents.Values)
        {
            await agent.DisposeAsync();
        }

        await _broker.DisposeAsync();
        _folder.Dispose();
    }
}
