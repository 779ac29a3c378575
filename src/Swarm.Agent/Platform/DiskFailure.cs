using System.Runtime.InteropServices;

namespace Swarm.Agent.Platform;

/// <summary>Translates disk errors into user-facing exceptions.</summary>
internal static class DiskFailure
{
    /// <summary>ENOSPC.</summary>
    internal const int NoSpace = 28;

    private const int OverQuota = 122;
    private const long MinFreeBytes = 1 << 20;

    private static readonly EnumerationOptions s_all =
        new() { RecurseSubdirectories = true, AttributesToSkip = FileAttributes.ReparsePoint };

    /// <summary>Whether the error is ENOSPC or EDQUOT.</summary>
    internal static bool IsFull(IOException failure) => failure.HResult is NoSpace or OverQuota;

    /// <summary>Fails as the write would, but before it has filled the disk for all other work.</summary>
    /// <exception cref="IOException">Less is free. A file system that reports nothing is tried.</exception>
    internal static void RequireRoom(string path, long sizeBytes)
    {
        LogReserve.RequireRoom(path, sizeBytes);
        if (AvailableBytes(path) is > 0 and long free && free < sizeBytes)
        {
            throw new IOException(Marshal.GetPInvokeErrorMessage(NoSpace), NoSpace);
        }
    }

    /// <summary>Whether the disk of a path has less than 1 MiB free.</summary>
    internal static bool IsNearlyFull(string path) => FreeBytes(path) < MinFreeBytes;

    /// <summary>Whether a program's output contains the C library's message for ENOSPC or EDQUOT.</summary>
    internal static bool IsMentionedIn(string output) =>
        output.Contains(Marshal.GetPInvokeErrorMessage(NoSpace), StringComparison.OrdinalIgnoreCase)
        || output.Contains(Marshal.GetPInvokeErrorMessage(OverQuota), StringComparison.OrdinalIgnoreCase);

    /// <summary>
    /// What a program that ran out of space waits for. If its own folder takes nine tenths of the disk, nothing can be
    /// freed for it. If the disk is not full, the program may have meant another.
    /// </summary>
    internal static Outage OutageOf(string folder)
    {
        try
        {
            return !IsNearlyFull(folder) ? Outage.FullDisk with { IsConfirmed = false }
                : new DirectoryInfo(folder).EnumerateFiles("*", s_all).Sum(file => (double)file.Length)
                    > 0.9 * (new DriveInfo(folder).TotalSize - LogReserve.SizeAt(folder))
                    ? Outage.Permanent : Outage.FullDisk;
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            return Outage.FullDisk;
        }
    }

    /// <summary>The size of the files below a folder that have no other link.</summary>
    internal static long OwnBytesOf(string folder) => Directory.EnumerateFiles(folder, "*", s_all)
        .Sum(path => FileCalls.Stat(path, follow: false) is { Links: 1 } facts ? facts.SizeBytes : 0);

    /// <summary>Creates an exception that names the path and the remedy.</summary>
    internal static SwarmException Of(IOException failure, string path) =>
        IsFull(failure)
            ? new SwarmException(
                ErrorCode.DiskFull,
                $"the disk of '{Printable.Of(path)}' is full (errno {failure.HResult}, {FreeBytes(path)} bytes free"
                + (LogReserve.SizeAt(path) > 0 ? " beside the log's reserve" : "")
                + "); free some, or move fabric.root to another disk",
                failure)
            : new SwarmException(
                ErrorCode.TransferFailed,
                $"'{Printable.Of(path)}' cannot be written: {Printable.Of(failure.Message)}",
                failure);

    /// <summary>How many bytes are free for work on the disk of a path, which excludes the log's reserve.</summary>
    internal static long FreeBytes(string path) => Math.Max(0, LogReserve.RoomAt(path) ?? AvailableBytes(path));

    /// <summary>How many bytes the file system of a path has free.</summary>
    internal static long AvailableBytes(string path)
    {
        try
        {
            string? folder = path;
            while (folder is not null && !Directory.Exists(folder))
            {
                folder = Path.GetDirectoryName(folder);
            }

            return new DriveInfo(folder ?? "/").AvailableFreeSpace;
        }
        catch (IOException)
        {
            return 0;
        }
    }
}
