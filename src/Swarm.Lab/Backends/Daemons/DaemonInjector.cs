using System.Diagnostics;
using Swarm.Lab.Nodes;

namespace Swarm.Lab.Backends.Daemons;

/// <summary>Plays the timeline of faults on real agents, and collects the evidence that each took effect.</summary>
/// <param name="clock">The time since the first submission.</param>
internal sealed class DaemonInjector(
    RunPlan plan, IReadOnlyList<DeployedAgent> agents, INetwork network, Stopwatch clock)
    : IDisposable
{
    private static readonly TimeSpan s_probeInterval = TimeSpan.FromMilliseconds(250);

    private readonly FaultRecord[] _records =
        [.. plan.Faults.Select(fault => FaultRecord.Of(plan, fault, fault.Setup.At.TotalSeconds, null, null))];

    private readonly bool[] _isActive = new bool[plan.Faults.Count];
    private readonly SemaphoreSlim _settingLinks = new(1);

    internal IReadOnlyList<FaultRecord> Records => _records;

    /// <summary>Whether an active fault separates an agent from the broker.</summary>
    internal bool IsUnreachable(DeployedAgent agent) =>
        plan.Faults.Where((_, i) => _isActive[i]).Any(fault => fault.Unreachable.Contains(agent.Index));

    /// <summary>Completes when each fault has ended, or has been verified if it has no end.</summary>
    internal Task PlayAsync(CancellationToken cancellationToken) =>
        Task.WhenAll(plan.Faults.Select((_, index) => PlayAsync(index, cancellationToken)));

    public void Dispose() => _settingLinks.Dispose();

    // A state must hold at every target; an effect on traffic or on jobs must have occurred.
    private static string? Describe(PlannedFault fault, long count) => fault.Setup.Kind switch
    {
        _ when count <= 0 => null,
        FaultKind.SlowDisk => $"{count} disk operations were delayed",
        FaultKind.FailingJobs => $"{count} attempts failed",
        FaultKind.Delay => $"{count} packets were delayed",
        _ when fault.Setup.IsOfNetwork => $"{count} packets were dropped",
        _ when count < fault.Targets.Count => null,
        FaultKind.Kill or FaultKind.Crash => $"{count} processes ended",
        FaultKind.KillBroker => "the broker's process ended",
        FaultKind.Pause => $"{count} processes were stopped",
        FaultKind.DiskFull => $"{count} disks refused a write",
        _ => $"{count} agents measured the offset to the broker's clock",
    };

    private async Task PlayAsync(int index, CancellationToken cancellationToken)
    {
        PlannedFault fault = plan.Faults[index];
        FaultSetup setup = fault.Setup;
        DeployedAgent[] targets = [.. fault.Targets.Select(agent => agents[agent])];
        try
        {
            // The counters of an agent are lost with it, so they are read just before.
            await clock.WaitUntilAsync(setup.At - s_probeInterval, cancellationToken);
            Task<long> before = setup.IsOfNetwork ? network.CountAsync(fault) : Task.FromResult(0L);
            Task read = Task.WhenAll(targets
                .Where(_ => setup.Kind is FaultKind.Kill or FaultKind.Crash or FaultKind.Pause)
                .Select(agent => agent.Node.CountAsync(agent.Name)));
            await clock.WaitUntilAsync(setup.At, cancellationToken);

            _isActive[index] = true;
            double began = setup.IsOfNetwork ? await SetLinksAsync()
                : (await Task.WhenAll(targets.Select(one => InjectAsync(one, setup)))).Min();
            _records[index] = FaultRecord.Of(plan, fault, began, null, null);

            await read;
            TimeSpan end = setup.At + setup.For ?? TimeSpan.MaxValue;
            do
            {
                TimeSpan next = clock.Elapsed + s_probeInterval;
                await clock.WaitUntilAsync(next < end ? next : end, cancellationToken);
                long count = setup.IsOfNetwork
                    ? await network.CountAsync(fault) - await before
                    : (await Task.WhenAll(targets.Select(one => ObserveAsync(one, setup)))).Sum();
                _records[index] = FaultRecord.Of(plan, fault, began, null, Describe(fault, count));
            }
            while (!_records[index].IsVerified && clock.Elapsed < end);

            if (setup.For is not null)
            {
                await clock.WaitUntilAsync(end, cancellationToken);
                _records[index] = _records[index] with { EndSeconds = clock.Elapsed.TotalSeconds };
                _isActive[index] = !setup.IsOfNetwork;
                await (setup.IsOfNetwork ? SetLinksAsync()
                    : Task.WhenAll(targets.Select(one => one.Node.UndoAsync(one.Name, setup))));
                _isActive[index] = false;

                // A kill ends when the restart begins, because the agent may work before its start is confirmed.
                if (setup.Kind is not (FaultKind.Kill or FaultKind.Crash))
                {
                    _records[index] = _records[index] with { EndSeconds = clock.Elapsed.TotalSeconds };
                }
            }
        }
        catch (NodeException failure)
        {
            _records[index] = _records[index] with { IsVerified = false, Evidence = failure.Message };
        }
    }

    // An agent may be unable to answer because of another fault.
    private static async Task<long> ObserveAsync(DeployedAgent agent, FaultSetup fault)
    {
        try
        {
            return await agent.Node.ObserveAsync(agent.Name, fault);
        }
        catch (NodeException)
        {
            return 0;
        }
    }

    // Returns when the fault took effect.
    private async Task<double> InjectAsync(DeployedAgent agent, FaultSetup fault)
    {
        TimeSpan since = await agent.Node.InjectAsync(agent.Name, fault);
        return (clock.Elapsed - since).TotalSeconds;
    }

    // Returns when the change took effect.
    private async Task<double> SetLinksAsync()
    {
        await _settingLinks.WaitAsync();
        try
        {
            await network.SetAsync(
                Impairment.Of(plan.Faults.Where((fault, i) => _isActive[i] && fault.Setup.IsOfNetwork)));
            return clock.Elapsed.TotalSeconds;
        }
        finally
        {
            _settingLinks.Release();
        }
    }
}
