using System.Collections.Immutable;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Swarm.Agent.Platform;

/// <summary>
/// The end of a disk that belongs to a copy of the log. To all other work of this process, the disk is full when only
/// the reserve is left.
/// </summary>
/// <remarks>
/// Half of the reserve is a ballast: an allocated file without a name, which no other program can take. It is released
/// just before the log would stop, so that the commands that free space still work.
/// </remarks>
internal sealed class LogReserve : IDisposable
{
    private const long MaxFloorBytes = 64L << 20;
    private const int FloorShare = 8;

    // Disks belong to the host, so every writer of the process sees the same reserves.
    private static ImmutableArray<LogReserve> s_held = [];

    // A result is stored by many writers that do not know its step.
    private static readonly AsyncLocal<bool> s_isLent = new();

    private readonly Lock _gate = new();
    private readonly string _folder;
    private readonly ulong? _device;
    private readonly long _floorBytes;
    private volatile SafeFileHandle? _ballast;
    private bool _mayAllocate;

    /// <summary>Holds a reserve on the disk of a server's folder until it is disposed.</summary>
    internal LogReserve(string folder)
    {
        _folder = folder;
        _device = FileCalls.DeviceOf(folder);
        _floorBytes = FloorOf(new DriveInfo(folder).TotalSize);
        _mayAllocate = !FileSystemKind.Of(folder).MayBeShared;
        ImmutableInterlocked.Update(ref s_held, held => held.Add(this));
        AdjustBallast();
    }

    private long BallastBytes => 2 * _floorBytes;

    /// <summary>The free space below which a server stops writing. It goes on at twice as much.</summary>
    internal static long FloorOf(long totalBytes) => Math.Min(MaxFloorBytes, totalBytes / FloorShare);

    /// <summary>The size of the reserve on the disk of a path, with its ballast; 0 if it has none.</summary>
    internal static long SizeAt(string path) => At(path) is { } reserve ? 2 * reserve.BallastBytes : 0;

    /// <summary>The bytes that work may still write at a path; negative in the reserve, and null without one.</summary>
    internal static long? RoomAt(string path) => At(path)?.MeasureRoom();

    /// <summary>Whether so much of the reserve is gone that the ballast could not keep the log running again.</summary>
    internal static bool IsSpentAt(string path) => At(path) is { } reserve
        && reserve.MeasureRoom() < -reserve.BallastBytes;

    /// <summary>
    /// Lets the rest of the calling async method write until the reserve <see cref="IsSpentAt">is spent</see>. It is
    /// for storing what cannot be made again.
    /// </summary>
    internal static void Lend() => s_isLent.Value = true;

    /// <summary>Fails as a write to a full disk does, if the write would take from the reserve.</summary>
    /// <exception cref="IOException">It would.</exception>
    internal static void RequireRoom(string path, long sizeBytes)
    {
        if (At(path) is { } reserve && reserve.MeasureRoom() + (s_isLent.Value ? reserve.BallastBytes : 0) < sizeBytes)
        {
            throw new IOException(Marshal.GetPInvokeErrorMessage(DiskFailure.NoSpace), DiskFailure.NoSpace);
        }
    }

    /// <summary>The free space for a server in a folder, after the ballast was released or renewed as needed.</summary>
    /// <exception cref="IOException">The disk cannot be read.</exception>
    internal static long ProvideFor(string folder)
    {
        foreach (LogReserve reserve in s_held)
        {
            reserve.AdjustBallast();
        }

        return new DriveInfo(folder).AvailableFreeSpace;
    }

    public void Dispose()
    {
        ImmutableInterlocked.Update(ref s_held, held => held.Remove(this));
        lock (_gate)
        {
            _mayAllocate = false;
            Interlocked.Exchange(ref _ballast, null)?.Dispose();
        }
    }

    private static LogReserve? At(string path)
    {
        ImmutableArray<LogReserve> held = s_held;
        for (string? folder = path; folder is not null && !held.IsEmpty; folder = Path.GetDirectoryName(folder))
        {
            if (FileCalls.DeviceOf(folder) is { } device)
            {
                return held.FirstOrDefault(reserve => reserve._device == device && Directory.Exists(reserve._folder));
            }
        }

        return null;
    }

    private long MeasureRoom() => DiskFailure.AvailableBytes(_folder) - ((_ballast is null ? 2 : 1) * BallastBytes);

    private void AdjustBallast()
    {
        lock (_gate)
        {
            long freeBytes = DiskFailure.AvailableBytes(_folder);
            if (freeBytes < _floorBytes)
            {
                Interlocked.Exchange(ref _ballast, null)?.Dispose();
            }
            else if (_ballast is null && _mayAllocate && freeBytes >= 2 * BallastBytes)
            {
                _ballast = TryAllocate();
            }
        }
    }

    private SafeFileHandle? TryAllocate()
    {
        string path = Path.Combine(_folder, "ballast");
        try
        {
            return File.OpenHandle(path, FileMode.Create, FileAccess.Write, preallocationSize: BallastBytes);
        }
        catch (Exception refused) when (refused is IOException or UnauthorizedAccessException)
        {
            // A quota may be lower than the free space. Work then keeps the whole reserve free.
            return null;
        }
        finally
        {
            FileCalls.TryDelete(path);
        }
    }
}
