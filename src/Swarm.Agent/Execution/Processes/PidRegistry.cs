using System.Buffers.Binary;
using Microsoft.Win32.SafeHandles;
using Swarm.Agent.Platform;

namespace Swarm.Agent.Execution.Processes;

/// <summary>
/// Records running programs so that they can be found after a kill -9: a small file of slots, each with a process id
/// and start time. Its lock keeps two agents from sharing a root.
/// </summary>
internal sealed class PidRegistry : IDisposable
{
    private const int SlotSizeBytes = 16;
    private const int PreallocatedSlots = 256;

    private readonly SafeFileHandle _file;
    private readonly Stack<int> _free = new();
    private readonly Lock _gate = new();
    private int _slots;

    /// <summary>Opens the records below an agent's root.</summary>
    /// <exception cref="SwarmException">Another process is using this root.</exception>
    internal PidRegistry(AgentFolders folders)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(folders.RunRecords)!);
        try
        {
            _file = File.OpenHandle(folders.RunRecords, FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.None);
        }
        catch (IOException locked) when (!DiskFailure.IsFull(locked))
        {
            throw new SwarmException(
                ErrorCode.NotReady,
                $"another agent is using '{Printable.Of(folders.Root)}' ({locked.Message}); "
                + "give each its own fabric.root",
                locked);
        }
    }

    /// <summary>Opens the records of a keeper.</summary>
    /// <exception cref="IOException">Another process has them open.</exception>
    internal PidRegistry(string path) =>
        _file = File.OpenHandle(path, FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.None);

    /// <inheritdoc/>
    public void Dispose() => _file.Dispose();

    /// <summary>The process ids and start times that a previous agent process left in the file.</summary>
    internal IReadOnlyList<(int Pid, long Start)> ReadLeftovers()
    {
        byte[] all = new byte[RandomAccess.GetLength(_file) / SlotSizeBytes * SlotSizeBytes];
        int length = RandomAccess.Read(_file, all, 0);
        List<(int, long)> left = [];
        for (int at = 0; at + SlotSizeBytes <= length; at += SlotSizeBytes)
        {
            int pid = (int)BinaryPrimitives.ReadInt64LittleEndian(all.AsSpan(at));
            if (pid > 1)
            {
                left.Add((pid, BinaryPrimitives.ReadInt64LittleEndian(all.AsSpan(at + 8))));
            }
        }

        return left;
    }

    /// <summary>Kills the recorded groups whose leader is still the same process, and returns them.</summary>
    internal List<int> KillLeftovers()
    {
        List<int> groups =
        [
            .. ReadLeftovers().Where(left => left.Start != 0 && ProcessTable.StartOf(left.Pid) == left.Start)
                .Select(left => left.Pid),
        ];
        groups.ForEach(group => Libc.SignalGroup(group, Libc.SignalKill));
        return groups;
    }

    /// <summary>Clears the records and preallocates the usual number of slots.</summary>
    internal void Clear()
    {
        RandomAccess.SetLength(_file, 0);
        RandomAccess.Write(_file, new byte[PreallocatedSlots * SlotSizeBytes], 0);
    }

    /// <summary>
    /// Allocates a slot before its program starts, so that even a program that fills the disk is recorded.
    /// </summary>
    /// <returns>The slot, to be freed when the program exits.</returns>
    internal int Reserve()
    {
        int slot;
        lock (_gate)
        {
            if (_free.TryPop(out slot))
            {
                return slot;
            }

            slot = _slots++;
        }

        if (slot >= PreallocatedSlots)
        {
            Write(slot, 0, 0);
        }

        return slot;
    }

    /// <summary>Records the program of a slot.</summary>
    /// <param name="before">The <see cref="StartClock"/> before it was started; 0 if that is unknown.</param>
    internal void Set(int slot, int pid, long before = 0) => Write(slot, pid, StartClock.StartOf(pid, before));

    /// <summary>Frees the slot of a program that has exited.</summary>
    internal void Free(int slot)
    {
        try
        {
            Write(slot, 0, 0);
        }
        catch (IOException)
        {
            // A stale record is harmless, because its start time matches no process.
        }

        lock (_gate)
        {
            _free.Push(slot);
        }
    }

    private void Write(int slot, long pid, long start)
    {
        Span<byte> bytes = stackalloc byte[SlotSizeBytes];
        BinaryPrimitives.WriteInt64LittleEndian(bytes, pid);
        BinaryPrimitives.WriteInt64LittleEndian(bytes[8..], start);
        RandomAccess.Write(_file, bytes, (long)slot * SlotSizeBytes);
    }
}
