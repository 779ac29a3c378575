using Microsoft.Extensions.Logging;
using NATS.Client.Core;
using Swarm.Agent.Platform;

namespace Swarm.Agent.EventLog;

/// <summary>Blocks appends while the broker's disk is nearly full, and unblocks them when space is freed.</summary>
/// <remarks>
/// On a completely full disk, nats-server 2.9.10 deadlocks while holding the stream's lock. A blocked stream rejects
/// appends immediately and for all agents.
/// </remarks>
internal sealed class DiskSpaceGuard(LogStreams streams, string storeFolder, ILogger log, TimeProvider time)
{
    private static readonly TimeSpan CheckInterval = TimeSpan.FromMilliseconds(500);

    // Initially unknown: a previous process may have left the streams in either state.
    private bool? _closed;

    /// <summary>Monitors the disk until canceled.</summary>
    internal async Task RunAsync(CancellationToken cancellationToken)
    {
        using PeriodicTimer timer = new(CheckInterval, time);
        while (await timer.WaitForNextTickAsync(cancellationToken))
        {
            try
            {
                await CheckAsync(cancellationToken);
            }
            catch (Exception e) when (e is NatsException or SwarmException or IOException)
            {
                Log.LimitsNotSet(log, e.Message);
            }
        }
    }

    /// <summary>Refuses a copy of the log that would fill a disk far enough to stop a server on it.</summary>
    /// <exception cref="SwarmException">There is too little space.</exception>
    internal static void RequireRoom(string folder, long sizeBytes)
    {
        DriveInfo disk = new(folder);
        long missingBytes = sizeBytes + (2 * LogReserve.FloorOf(disk.TotalSize)) - disk.AvailableFreeSpace;
        if (missingBytes > 0)
        {
            throw new SwarmException(
                ErrorCode.DiskFull,
                $"'{folder}' has no room for a copy of the log: free {(missingBytes >> 20) + 1} MiB on its disk");
        }
    }

    // Unblocks at twice the floor, for hysteresis.
    private async Task CheckAsync(CancellationToken cancellationToken)
    {
        long floorBytes = LogReserve.FloorOf(new DriveInfo(storeFolder).TotalSize);
        long freeBytes = LogReserve.ProvideFor(storeFolder);
        if (_closed != true && freeBytes < floorBytes)
        {
            await streams.SetWritableAsync(false, cancellationToken);
            _closed = true;
            Log.DiskNearlyFull(log, freeBytes >> 20);
        }
        else if (_closed != false && freeBytes >= 2 * floorBytes)
        {
            await streams.SetWritableAsync(true, cancellationToken);
            if (_closed == true)
            {
                Log.SpaceReturned(log);
            }

            _closed = false;
        }
    }
}
