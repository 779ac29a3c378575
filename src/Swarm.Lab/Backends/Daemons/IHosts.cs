using Swarm.Lab.Nodes;

namespace Swarm.Lab.Backends.Daemons;

/// <summary>The hosts on which real agents run. Disposal ends their nodes, which clean up.</summary>
internal interface IHosts : IAsyncDisposable
{
    /// <summary>The backend's name.</summary>
    string Name { get; }

    /// <summary>What distinguishes these hosts from others of the same backend.</summary>
    string Environment => "";

    /// <summary>Whether the agents themselves emulate network faults.</summary>
    bool EmulatesFaults => true;

    /// <summary>Whether the agents themselves emulate the latencies between sites.</summary>
    bool EmulatesLatencies { get; }

    /// <summary>Why they cannot run a set-up, as far as is known without connecting.</summary>
    IEnumerable<string> GetRefusalReasons(Setup setup);

    /// <summary>Starts the nodes that these set-ups need.</summary>
    Task ConnectAsync(IReadOnlyList<Setup> setups, CancellationToken cancellationToken);

    /// <summary>Why the connected hosts cannot reach each other.</summary>
    Task<IEnumerable<string>> CheckNetworkAsync() => Task.FromResult<IEnumerable<string>>([]);

    /// <summary>The node of an agent, and its host's name.</summary>
    (INode Node, string Host) Find(Setup setup, int agent);

    /// <summary>Creates the network of one run.</summary>
    Task<INetwork> CreateNetworkAsync(RunPlan plan);
}
