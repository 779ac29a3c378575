using System.Collections.Concurrent;
using Xunit.v3;

namespace Swarm.Tests;

/// <summary>Runs the classes of an assembly through a <see cref="ClassGate"/>.</summary>
/// <param name="maxClasses">The limit on an idle machine; negative for none.</param>
internal sealed class OverlappingRunner(int maxClasses) : XunitTestAssemblyRunner
{
    private const double TicksPerSecond = 100;
    private const int SlowTestLength = 10;
    private const int SlowClassLength = 20;
    private const int LongWaitLength = 100;

    private static readonly TimeSpan s_interval = TimeSpan.FromSeconds(4);
    private static readonly ConcurrentStack<IAsyncDisposable> s_shared = [];

    private readonly ClassGate _gate = new(maxClasses > 0 ? maxClasses : int.MaxValue);

    /// <summary>Takes over a server that several classes use.</summary>
    internal static void DisposeAfterRun(IAsyncDisposable server) => s_shared.Push(server);

    protected override async ValueTask<RunSummary> RunTestCollections(
        XunitTestAssemblyRunnerContext ctxt, Exception? exception)
    {
        PeriodicTimer timer = new(s_interval);
        Task observing = ObserveAsync(timer);
        try
        {
            return await base.RunTestCollections(ctxt, exception);
        }
        finally
        {
            timer.Dispose();
            await observing;
        }
    }

    protected override async ValueTask<RunSummary> RunTestCollection(
        XunitTestAssemblyRunnerContext ctxt, IXunitTestCollection testCollection,
        IReadOnlyCollection<IXunitTestCase> testCases)
    {
        await _gate.EnterAsync(testCases.Sum(LengthOf) + (testCases.All(IsSlow) ? SlowClassLength : 0));
        try
        {
            return await base.RunTestCollection(ctxt, testCollection, testCases);
        }
        finally
        {
            _gate.Leave();
        }
    }

    protected override async ValueTask<bool> OnTestAssemblyFinished(
        XunitTestAssemblyRunnerContext ctxt, RunSummary summary)
    {
        while (s_shared.TryPop(out IAsyncDisposable? server))
        {
            await ctxt.Aggregator.RunAsync(server.DisposeAsync);
        }

        return await base.OnTestAssemblyFinished(ctxt, summary);
    }

    private static bool IsSlow(IXunitTestCase test) => test.Traits.GetValueOrDefault("Tier")?.Contains("Full") == true;

    private static int LengthOf(IXunitTestCase test) =>
        test.Traits.ContainsKey("Waits") ? LongWaitLength : IsSlow(test) ? SlowTestLength : 1;

    // The columns nice and idle: work of a low priority gives way to a test.
    private static double ReadFreeSeconds()
    {
        string[] ticks = File.ReadLines("/proc/stat").First().Split(' ', StringSplitOptions.RemoveEmptyEntries);
        return (long.Parse(ticks[2]) + long.Parse(ticks[4])) / TicksPerSecond;
    }

    private async Task ObserveAsync(PeriodicTimer timer)
    {
        double before = ReadFreeSeconds();
        while (await timer.WaitForNextTickAsync())
        {
            double now = ReadFreeSeconds();
            _gate.Observe((now - before) / s_interval.TotalSeconds);
            before = now;
        }
    }
}
