using System.Text;
using Swarm.Model;
using Swarm.Plugins.Batch;
using Swarm.Sdk;

namespace Swarm.Cli.Agent;

/// <summary>Reserves a folder on a shared file system for one process among all hosts.</summary>
/// <remarks>
/// File locks are not enough: they cover only one host on GPFS, and with <c>nolock</c> or <c>localflock</c>. So the
/// holder creates a file exclusively and keeps rewriting it. Another host takes over once it has seen no change for a
/// while, which needs no common clock.
/// </remarks>
/// <param name="folder">The folder, which must exist.</param>
/// <param name="own">This process.</param>
/// <param name="time">The clock.</param>
internal sealed class FolderLease(string folder, LeaseRecord own, TimeProvider time) : IDisposable
{
    /// <summary>How often the holder renews it.</summary>
    internal static readonly TimeSpan Interval = TimeSpan.FromSeconds(3);

    /// <summary>How long it must be unchanged before another host takes it.</summary>
    internal static readonly TimeSpan Expiry = TimeSpan.FromSeconds(30);

    private static readonly TimeSpan s_poll = TimeSpan.FromMilliseconds(500);

    private readonly string _path = Path.Combine(folder, LeaseRecord.FileName);
    private readonly Lock _gate = new();
    private bool _isHeld;
    private long _renewals;

    internal string Folder => folder;

    /// <summary>Takes the lease.</summary>
    /// <param name="note">Receives a message for the user before a long wait.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <exception cref="HostConfigurationException">A running process holds it.</exception>
    /// <exception cref="IOException">The folder cannot be written.</exception>
    internal async Task AcquireAsync(Action<string> note, CancellationToken cancellationToken)
    {
        bool isTakeover = false;
        if (ReadText() is { } seen)
        {
            LeaseRecord? holder = LeaseRecord.Read(folder);
            isTakeover = holder is null || (holder.Host, holder.ProcessSpace) != (own.Host, own.ProcessSpace);

            // A restart keeps the process id, and finds its own record.
            if (isTakeover ? await IsRenewedAsync(seen, holder, note, cancellationToken)
                : holder != own && new PidFile(holder!.ProcessId, holder.StartTicks).IsAlive())
            {
                throw InUse();
            }

            File.Delete(_path);
        }

        try
        {
            using FileStream file = Open(FileMode.CreateNew);
            Write(file);
            _isHeld = true;
        }
        catch (IOException) when (SharedFiles.Revalidate(_path) && LeaseRecord.Read(folder) is not null)
        {
            throw InUse();
        }

        // Of two hosts that take over at once, one deletes the other's file.
        await Task.Delay(isTakeover ? Interval : TimeSpan.Zero, time, cancellationToken);
        if (!TryRenew())
        {
            throw InUse();
        }
    }

    /// <summary>Shows that this process is alive; false if the lease was taken from it.</summary>
    internal bool TryRenew()
    {
        lock (_gate)
        {
            try
            {
                if (_isHeld)
                {
                    using FileStream file = Open(FileMode.Open);
                    if (!IsOwn(file))
                    {
                        return false;
                    }

                    Write(file);
                }
            }
            catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
            {
                // A full or unreachable file system says nothing about the holder.
                return failure is not FileNotFoundException;
            }

            return true;
        }
    }

    public void Dispose()
    {
        lock (_gate)
        {
            try
            {
                if (_isHeld && LeaseRecord.Read(folder) == own)
                {
                    File.Delete(_path);
                }
            }
            catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
            {
                // It expires.
            }

            _isHeld = false;
        }
    }

    private async Task<bool> IsRenewedAsync(
        string seen, LeaseRecord? holder, Action<string> note, CancellationToken cancellationToken)
    {
        note($"Checking for up to {Expiry.TotalSeconds} s whether {Describe(holder)} still uses '{folder}'.");
        for (long began = time.GetTimestamp(); time.GetElapsedTime(began) < Expiry;)
        {
            await Task.Delay(s_poll, time, cancellationToken);
            if (ReadText() is var now && now != seen)
            {
                return now is not null;
            }
        }

        return false;
    }

    private static string Describe(LeaseRecord? holder) => holder is null ? "another agent"
        : $"agent '{Printable.Of(holder.Agent)}' on the host {Printable.Of(holder.Host)} (process {holder.ProcessId})";

    private HostConfigurationException InUse() => new(
        $"'{folder}' is in use by {Describe(LeaseRecord.Read(folder))}. Log in there to use that agent or to stop it, "
        + "or give this one its own --name, state folder and fabric.root.");

    private FileStream Open(FileMode mode) =>
        new(_path, mode, FileAccess.ReadWrite, FileShare.ReadWrite | FileShare.Delete, bufferSize: 0);

    private string? ReadText()
    {
        try
        {
            return SharedFiles.Revalidate(_path) ? File.ReadAllText(_path) : null;
        }
        catch (FileNotFoundException)
        {
            return null;
        }
    }

    private bool IsOwn(FileStream file)
    {
        using StreamReader text = new(file, leaveOpen: true);
        return text.ReadToEnd().StartsWith(own.Text, StringComparison.Ordinal);
    }

    // The length never changes, so a renewal needs no new space.
    private void Write(FileStream file)
    {
        file.Position = 0;
        file.Write(Encoding.UTF8.GetBytes($"{own.Text}{_renewals++:x16}\n"));
        file.Flush(flushToDisk: true);
    }
}
