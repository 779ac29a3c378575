using System.Diagnostics;

namespace Swarm.Benchmarks.Selection;

/// <summary>A baseline: a three-node store on loopback that acknowledges a new key once a majority has it.</summary>
internal abstract class Rival : IAsyncDisposable
{
    private int _created;

    /// <summary>Starts the store and waits until it accepts writes.</summary>
    internal static async Task<Rival> StartAsync(Rival rival, CancellationToken cancellationToken)
    {
        try
        {
            await rival.FormAsync(cancellationToken);
            return rival;
        }
        catch
        {
            await rival.DisposeAsync();
            throw;
        }
    }

    /// <summary>Creates keys sequentially.</summary>
    /// <returns>The latency of each, in milliseconds.</returns>
    internal async Task<List<double>> CreateAsync(int count, CancellationToken cancellationToken)
    {
        List<double> all = [];
        for (int i = 0; i < count; i++)
        {
            string key = $"slot-{_created++}";
            long began = Stopwatch.GetTimestamp();
            await CreateAsync(key, cancellationToken);
            all.Add(Stopwatch.GetElapsedTime(began).TotalMilliseconds);
        }

        return all;
    }

    public abstract ValueTask DisposeAsync();

    /// <summary>Starts the nodes and waits until they accept writes.</summary>
    protected abstract Task FormAsync(CancellationToken cancellationToken);

    /// <summary>Creates a key that must not exist yet.</summary>
    protected abstract Task CreateAsync(string key, CancellationToken cancellationToken);
}
