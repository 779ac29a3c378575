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

    private readonly nint _attributes = Marshal.AllocHGlobal(AttributesSizeBytes);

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
            _ = Libc.ActionsChangeFolder(actions, process.WorkingDirectory);
            _ = Libc.ActionsOpen(actions, 0, process.InputPath ?? "/dev/null", 0, 0);
            _ = Libc.ActionsDuplicate(actions, descriptors.Output, 1);
            _ = Libc.ActionsDuplicate(actions, descriptors.Error, 2);
            _ = Libc.ActionsCloseFrom(actions, 3);
            return Libc.Spawn(out pid, file.First, actions, _attributes, arguments.Address, environment.Address);
        }
        finally
        {
            _ = Libc.ActionsDestroy(actions);
            Marshal.FreeHGlobal(actions);
        }
    }
}
