using System.Collections.Concurrent;
using Swarm.Agent.Platform;
using Swarm.Agent.Storage.Workspaces;

namespace Swarm.Agent.Execution.Context;

/// <summary>Remembers the programs that ran out of space, so that they do not compute again to fail alike.</summary>
internal sealed class DiskNeeds(TimeProvider time)
{
    private const long MarginBytes = 1 << 20;

    // Holes, reflinks and compression make a need seem larger than it is.
    private static readonly TimeSpan s_maxAge = TimeSpan.FromHours(6);

    private readonly ConcurrentDictionary<ActivityId, (long Bytes, long At, string Message)> _needs = [];

    /// <summary>Notes that a workspace could not grow, and returns what its activity waits for.</summary>
    internal Outage Add(Workspace workspace, string message)
    {
        Outage outage = DiskFailure.OutageOf(workspace.Root);
        if (outage == Outage.FullDisk)
        {
            _needs[workspace.Order.Activity] = (DiskFailure.OwnBytesOf(workspace.Root), time.GetTimestamp(), message);
        }

        return outage;
    }

    /// <exception cref="SwarmException">The disk is too full for this attempt.</exception>
    internal void RequireRoom(Workspace workspace)
    {
        if (_needs.IsEmpty && !(workspace.HasOutputs && LogReserve.RoomAt(workspace.Root) < MarginBytes))
        {
            return;
        }

        foreach (var old in _needs.Where(one => time.GetElapsedTime(one.Value.At) > s_maxAge))
        {
            _needs.TryRemove(old);
        }

        // An activity without outputs may be the one that frees the space.
        bool hasFailed = _needs.TryGetValue(workspace.Order.Activity, out var need);
        long free = DiskFailure.FreeBytes(workspace.Root);
        if ((hasFailed || workspace.HasOutputs) && free < need.Bytes + MarginBytes)
        {
            throw new SwarmException(
                ErrorCode.DiskFull,
                $"it needs over {(need.Bytes + MarginBytes) >> 20} MiB, and {free >> 20} MiB are free"
                + (LogReserve.SizeAt(workspace.Root) > 0 ? " beside the log's reserve" : "")
                + (hasFailed ? $"; its last run: {need.Message}" : ""));
        }

        _needs.TryRemove(workspace.Order.Activity, out _);
    }
}
