using System.Collections.Concurrent;
using System.Threading.Channels;
using Swarm.Agent.Platform;
using Swarm.Agent.Staging;
using Swarm.Agent.Staging.Inputs;
using Swarm.Agent.Staging.Transfers;
using Swarm.Agent.Storage;
using Swarm.Core.Messages;

namespace Swarm.Agent.Execution.Attempts;

/// <summary>
/// Fetches other activities' outputs and bundled files into the store while their reader waits for a core. Inputs that
/// are named by a path or URL can still change, so they are left to the attempt, as is every failure.
/// </summary>
internal sealed class InputPrefetcher(DataFabric fabric, TaskSet tasks, CancellationToken stopping)
{
    private readonly ConcurrentDictionary<(ActivityId, Attempt), Task<long>> _started = new();

    internal void Start(RunOrder order)
    {
        TaskCompletionSource<long> fetched = new(TaskCreationOptions.RunContinuationsAsynchronously);
        if (_started.TryAdd((order.Activity, order.Attempt), fetched.Task))
        {
            tasks.Start(async () => fetched.SetResult(await FetchAsync(order)));
        }
    }

    /// <summary>Hands over an attempt's prefetch, which gives the bytes that it moved; null for none.</summary>
    internal Task<long>? Take(ActivityId activity, Attempt attempt) =>
        _started.TryRemove((activity, attempt), out Task<long>? fetched) ? fetched : null;

    private async Task<long> FetchAsync(RunOrder order)
    {
        using ContentPins.Scope pins = fabric.BeginPinScope();
        TransferTracker transfers = TransferTracker.Silent();
        InputPlanner planner = fabric.PlannerFor(order, pins, transfers);
        try
        {
            await planner.PlanAllAsync(
                [.. order.Spec.Inputs.Where(one => one is { Ref: DataRef.Output or DataRef.Relative, Mirrors: [] })],
                stopping);
        }
        catch (Exception failure) when (failure is StagingEndedException or SwarmException or IOException
            or UnauthorizedAccessException or OperationCanceledException or ChannelClosedException)
        {
            // The attempt tries again, and reports what it finds.
        }

        return transfers.Bytes;
    }
}
