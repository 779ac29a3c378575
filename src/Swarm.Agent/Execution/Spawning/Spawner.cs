using System.Runtime.InteropServices;
using Swarm.Agent.Platform;
using Swarm.Plugins;

namespace Swarm.Agent.Execution.Spawning;

/// <summary>
/// Starts programs with <c>posix_spawn</c>, which does not copy our memory. Before its first instruction, each gets its
/// own session (so that its group can be signaled and no terminal reaches it), its working directory, three streams and
/// no other descriptors, and default signal handling (the runtime ignores SIGPIPE, which it would inherit).
/// </summary>
internal sealed class Spawner : IDisposable
{
    private const int ActionsSizeBytes = 256;
    private const int AttributesSizeBytes = 1024;
    private const int SignalSetSizeBytes = 128;
    private const short SetSignalDefaults = 0x04;
    private const short SetSignalMask = 0x08;
    private const short SetSession = 0x80;
    private const int OwnWorkingDirectory = 0x200;
    private const int FirstOtherDescriptor = 3;

    // They came with glibc 2.29 and 2.34.
    private static readonly bool s_canChangeFolder = Libc.Has("posix_spawn_file_actions_addchdir_np");
    private static readonly bool s_canCloseFrom = Libc.Has("posix_spawn_file_actions_addclosefrom_np");

    private readonly nint _attributes = Marshal.AllocHGlobal(AttributesSizeBytes);
    private readonly string _ownFolder = new FileInfo("/proc/self/cwd").LinkTarget ?? "/";

    internal Spawner()
    {
        byte[] none = new byte[SignalSetSizeBytes];
        byte[] all = new byte[SignalSetSizeBytes];
        Array.Fill(all, (byte)0xff);
        _ = Libc.AttributesInit(_attributes);
        _ = Libc.AttributesSetFlags(_attributes, SetSession | SetSignalMask | SetSignalDefaults);
        _ = Libc.AttributesSetMask(_attributes, none);
        _ = Libc.AttributesSetDefault(_attributes, all);
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _ = Libc.AttributesDestroy(_attributes);
        Marshal.FreeHGlobal(_attributes);
    }

    /// <summary>Starts a program.</summary>
    /// <param name="path">The file to execute.</param>
    /// <param name="process">Its arguments, environment and working directory.</param>
    /// <param name="descriptors">Its output descriptors and cgroup.</param>
    /// <param name="pid">Its process id, which is also its group and session id.</param>
    /// <returns>0, or the errno.</returns>
    internal int Start(string path, ProcessSpec process, SpawnDescriptors descriptors, out int pid)
    {
        AmbientCapabilities.Suspend();
        try
        {
            return SpawnInFolder(path, process, descriptors, out pid);
        }
        finally
        {
            AmbientCapabilities.Resume();
        }
    }

    private int SpawnInFolder(string path, ProcessSpec process, SpawnDescriptors descriptors, out int pid)
    {
        if (s_canChangeFolder || descriptors.Cgroup != SpawnDescriptors.InheritCgroup)
        {
            return Spawn(path, process, descriptors, out pid);
        }

        // The program inherits the working directory of this thread, which no longer shares it with the others.
        if (Libc.Unshare(OwnWorkingDirectory) == 0)
        {
            pid = 0;
            try
            {
                return Libc.ChangeFolder(process.WorkingDirectory) == 0
                    ? Spawn(path, process, descriptors, out pid) : Marshal.GetLastPInvokeError();
            }
            finally
            {
                _ = Libc.ChangeFolder(_ownFolder);
            }
        }

        // The seccomp filter of a container may forbid that. A shell reports a failed start only by its exit code.
        string[] line = ["-c", "cd -P \"$0\" && exec \"$@\"", process.WorkingDirectory, path, .. process.Arguments];
        return Spawn("/bin/sh", process with { FileName = "sh", Arguments = line }, descriptors, out pid);
    }

    private static void CloseOthers(nint actions)
    {
        if (s_canCloseFrom)
        {
            _ = Libc.ActionsCloseFrom(actions, FirstOtherDescriptor);
            return;
        }

        foreach (int descriptor in Directory.GetFileSystemEntries("/proc/self/fd")
            .Select(entry => int.Parse(Path.GetFileName(entry)))
            .Where(descriptor => descriptor >= FirstOtherDescriptor && Libc.IsInherited(descriptor)))
        {
            _ = Libc.ActionsClose(actions, descriptor);
        }
    }

    private int Spawn(string path, ProcessSpec process, SpawnDescriptors descriptors, out int pid)
    {
        using NativeStrings arguments = new([process.FileName, .. process.Arguments]);
        using NativeStrings environment = new([.. process.Environment.Select(pair => $"{pair.Key}={pair.Value}")]);
        using NativeStrings file = new([path]);
        if (descriptors.Cgroup != SpawnDescriptors.InheritCgroup)
        {
            return CgroupSpawner.Start(
                (file.First, arguments.Address, environment.Address), process, descriptors, out pid);
        }

        nint actions = Marshal.AllocHGlobal(ActionsSizeBytes);
        _ = Libc.ActionsInit(actions);
        try
        {
            _ = s_canChangeFolder ? Libc.ActionsChangeFolder(actions, process.WorkingDirectory) : 0;
            _ = descriptors.Input is { } input ? Libc.ActionsDuplicate(actions, input, 0)
                : Libc.ActionsOpen(actions, 0, process.InputPath ?? "/dev/null", 0, 0);
            _ = Libc.ActionsDuplicate(actions, descriptors.Output, 1);
            _ = Libc.ActionsDuplicate(actions, descriptors.Error, 2);
            CloseOthers(actions);
            return Libc.Spawn(out pid, file.First, actions, _attributes, arguments.Address, environment.Address);
        }
        finally
        {
            _ = Libc.ActionsDestroy(actions);
            Marshal.FreeHGlobal(actions);
        }
    }
}
