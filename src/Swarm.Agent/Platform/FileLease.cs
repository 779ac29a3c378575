using System.Runtime.InteropServices;

namespace Swarm.Agent.Platform;

/// <summary>
/// A read lease. A process of this host that opens the file for writing, through any hard link, waits until the lease
/// is released or <c>fs.lease-break-time</c> has passed.
/// </summary>
internal sealed class FileLease : IDisposable
{
    private const int SetOwner = 8;
    private const int SetLease = 1024;
    private const int GetLease = 1025;
    private const int ReadLock = 0;
    private const int Unlock = 2;
    private const int SignalIo = 29;

    // Each lease holds a descriptor, and each start of a program copies the table of descriptors.
    private static readonly int s_maxLeases = Math.Min(16_384, Libc.MaxDescriptors() / 4);
    private static readonly HashSet<FileLease> s_leases = [];

    // It is never disposed of, because an unhandled SIGIO ends the process.
    private static PosixSignalRegistration? s_signal;

    private readonly int _descriptor;
    private TaskCompletionSource<bool> _break = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private bool _isEnding;

    private FileLease(int descriptor) => _descriptor = descriptor;

    /// <summary>Completes with true when a writer waits, or with false if the waiting ends first.</summary>
    internal Task<bool> Break => _break.Task;

    /// <summary>A path to the file until disposal, even if the file is renamed or deleted.</summary>
    internal string Path => $"/proc/self/fd/{_descriptor}";

    /// <returns>Null if the file system grants none, the file is open for writing, or too many are held.</returns>
    internal static FileLease? TryTake(string path)
    {
        lock (s_leases)
        {
            s_signal ??= PosixSignalRegistration.Create((PosixSignal)SignalIo, OnSignal);
            int descriptor = s_leases.Count < s_maxLeases ? Libc.Open(path, Libc.ReadOnly | Libc.CloseOnExec) : -1;
            if (descriptor < 0)
            {
                return null;
            }

            if (!TrySet(descriptor))
            {
                _ = Libc.Close(descriptor);
                return null;
            }

            FileLease lease = new(descriptor);
            s_leases.Add(lease);
            return lease;
        }
    }

    /// <summary>Completes <see cref="Break"/> now, without letting a writer continue.</summary>
    internal void StopWaiting()
    {
        lock (s_leases)
        {
            _isEnding = true;
            _break.TrySetResult(IsBreaking);
        }
    }

    /// <summary>Lets writers continue.</summary>
    internal void Release() => _ = Libc.Fcntl(_descriptor, SetLease, Unlock);

    /// <summary>Takes it again after its release, with a new <see cref="Break"/>.</summary>
    /// <returns>False while the file has a writer, or another lease that is being broken.</returns>
    internal bool TryRenew()
    {
        lock (s_leases)
        {
            _break = new(TaskCreationOptions.RunContinuationsAsynchronously);
            return _isEnding ? _break.TrySetResult(false) : TrySet(_descriptor);
        }
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        lock (s_leases)
        {
            if (s_leases.Remove(this))
            {
                _isEnding = true;
                _break.TrySetResult(false);
                _ = Libc.Close(_descriptor);
            }
        }
    }

    private bool IsBreaking => Libc.Fcntl(_descriptor, GetLease, 0) != ReadLock;

    // By default the signal is addressed to this thread, and is lost once the pool has retired it.
    private static bool TrySet(int descriptor) => Libc.Fcntl(descriptor, SetOwner, Environment.ProcessId) == 0
        && Libc.Fcntl(descriptor, SetLease, ReadLock) == 0;

    // The runtime does not say which descriptor a signal is about.
    private static void OnSignal(PosixSignalContext context)
    {
        context.Cancel = true;
        lock (s_leases)
        {
            foreach (FileLease lease in s_leases.Where(lease => !lease.Break.IsCompleted && lease.IsBreaking))
            {
                lease._break.TrySetResult(true);
            }
        }
    }
}
