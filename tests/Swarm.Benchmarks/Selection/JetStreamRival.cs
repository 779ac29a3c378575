using NATS.Client.Core;
using NATS.Client.JetStream;
using NATS.Client.KeyValueStore;
using Swarm.Tests;

namespace Swarm.Benchmarks.Selection;

/// <summary>A JetStream key-value store with three replicas, on servers that outlive it.</summary>
internal sealed class JetStreamRival(BrokerCluster servers) : Rival
{
    private static readonly TimeSpan s_limit = TimeSpan.FromSeconds(30);

    private readonly NatsConnection _connection = new(new NatsOpts { Url = servers.Url });
    private INatsKVStore? _store;

    public override ValueTask DisposeAsync() => _connection.DisposeAsync();

    protected override async Task FormAsync(CancellationToken cancellationToken)
    {
        await _connection.ConnectAsync();
        await Until.HoldsAsync(
            async () => (_store = await TryOpenAsync(cancellationToken)) is not null,
            s_limit,
            "three servers keep a store");
    }

    protected override async Task CreateAsync(string key, CancellationToken cancellationToken) =>
        await _store!.CreateAsync(key, "taken", cancellationToken: cancellationToken);

    // A new cluster refuses three replicas until all its servers have joined.
    private async Task<INatsKVStore?> TryOpenAsync(CancellationToken cancellationToken)
    {
        try
        {
            return await new NatsKVContext(new NatsJSContext(_connection)).CreateStoreAsync(
                new NatsKVConfig("slots") { NumberOfReplicas = BrokerCluster.Count }, cancellationToken);
        }
        catch (NatsException)
        {
            return null;
        }
    }
}
