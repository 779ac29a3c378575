using System.Diagnostics;

namespace Swarm.Simulation.Runs;

/// <summary>Runs consecutive seeds on several threads until a count or time limit.</summary>
/// <param name="options">The options of each run.</param>
/// <param name="totals">The totals so far.</param>
/// <param name="write">Receives each failure at once.</param>
internal sealed class SeedRunner(SimOptions options, SimulationTotals totals, Action<string> write)
{
    /// <summary>Every nth seed uses real signatures; 0 for none.</summary>
    internal ulong RealEvery { get; init; }

    private readonly Lock _lock = new();

    /// <summary>Runs seeds until one of the limits.</summary>
    /// <param name="end">The first seed not to run.</param>
    /// <param name="limit">The time limit.</param>
    /// <param name="jobs">The number of threads.</param>
    /// <param name="stopsAtFailure">Whether to stop at the first failure.</param>
    internal void Run(ulong end, TimeSpan limit, int jobs, bool stopsAtFailure)
    {
        Stopwatch watch = Stopwatch.StartNew();
        bool GoesOn() => totals.Next < end && watch.Elapsed < limit && !(stopsAtFailure && totals.Failures.Count > 0);
        Thread[] threads = [.. Enumerable.Range(0, jobs).Select(_ => new Thread(() => Work(GoesOn)))];
        Array.ForEach(threads, thread => thread.Start());
        Array.ForEach(threads, thread => thread.Join());
        totals.Seconds += watch.Elapsed.TotalSeconds;
        using Process self = Process.GetCurrentProcess();
        totals.PeakMemoryBytes = Math.Max(totals.PeakMemoryBytes, self.PeakWorkingSet64);
    }

    private void Work(Func<bool> goesOn)
    {
        while (true)
        {
            ulong seed;
            lock (_lock)
            {
                if (!goesOn())
                {
                    return;
                }

                seed = totals.Next++;
            }

            bool isReal = options.HasRealSignatures || (RealEvery > 0 && seed % RealEvery == 0);
            Simulator run = new(seed, options with { HasRealSignatures = isReal });
            string? failure = Try(run);
            lock (_lock)
            {
                if (failure is null)
                {
                    totals.Add(run, isReal);
                }
                else
                {
                    totals.Failures[seed] = failure;
                    write(failure);
                }
            }
        }
    }

    private static string? Try(Simulator run)
    {
        try
        {
            run.Run();
            return null;
        }
        catch (SimulationException failure)
        {
            return failure.Message;
        }
    }
}
