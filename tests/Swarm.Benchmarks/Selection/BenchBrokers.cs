using Swarm.Tests;

namespace Swarm.Benchmarks.Selection;

/// <summary>A three-node nats-server cluster on loopback, in a temporary folder.</summary>
internal sealed class BenchBrokers : IAsyncDisposable
{
    private readonly string _folder;

    private BenchBrokers(string folder, BrokerCluster servers)
    {
        _folder = folder;
        Servers = servers;
    }

    internal BrokerCluster Servers { get; }

    /// <summary>The variables that make agents keep their log there, with three replicas.</summary>
    internal (string Name, string Value)[] Settings =>
    [
        ("SWARM_POOL__URL", Servers.Url), ("SWARM_POOL__REPLICAS", $"{BrokerCluster.Count}"),
        ("SWARM_POOL__DURABLE", "true"),
    ];

    /// <summary>
    /// Starts the cluster. This server version does not sync writes by default; a durable cluster sets the same file
    /// attribute as the managed broker's store.
    /// </summary>
    internal static async Task<BenchBrokers> StartAsync(bool isDurable)
    {
        string folder = Directory.CreateTempSubdirectory("swr-").FullName;
        try
        {
            return new BenchBrokers(folder, await BrokerCluster.StartAsync(folder, isDurable));
        }
        catch
        {
            Directory.Delete(folder, recursive: true);
            throw;
        }
    }

    public async ValueTask DisposeAsync()
    {
        await Servers.DisposeAsync();
        Directory.Delete(_folder, recursive: true);
    }
}
