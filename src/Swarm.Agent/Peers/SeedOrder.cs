using Microsoft.Extensions.Logging;

namespace Swarm.Agent.Peers;

/// <summary>Finds a seed that answers. Behind a firewall, each of the others would cost a timeout.</summary>
internal static class SeedOrder
{
    private static readonly TimeSpan s_headStart = TimeSpan.FromMilliseconds(250);

    /// <summary>Asks the seeds, each a moment after the last, and puts the first that answers in front.</summary>
    internal static async Task<IReadOnlyList<string>> AnsweringFirstAsync(
        IReadOnlyList<string> seeds,
        Func<string, CancellationToken, Task> ask,
        ILogger log,
        TimeProvider time,
        CancellationToken cancellationToken)
    {
        using CancellationTokenSource found = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        string? first = null;
        await Task.WhenAll(seeds.Count > 1 ? seeds.Select(AskAsync) : [])
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        cancellationToken.ThrowIfCancellationRequested();
        if (seeds.Count > 1 && first is null)
        {
            Log.SeedsSilent(log, string.Join(", ", seeds));
        }

        return [.. seeds.OrderBy(seed => seed != first)];

        async Task AskAsync(string seed, int place)
        {
            await Task.Delay(place * s_headStart, time, found.Token);
            await ask(seed, found.Token);
            Interlocked.CompareExchange(ref first, seed, null);
            await found.CancelAsync();
        }
    }
}
