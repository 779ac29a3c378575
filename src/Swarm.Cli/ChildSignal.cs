using System.Runtime.InteropServices;

namespace Swarm.Cli;

/// <summary>
/// Resets SIGCHLD to its default. An ignored SIGCHLD is inherited from the parent, and every child would then appear to
/// succeed or never exit.
/// </summary>
internal static partial class ChildSignal
{
    private const int Number = 17;
    private const nint Default = 0;

    /// <summary>Resets the handler. Must be called before the runtime installs its own.</summary>
    internal static void Restore() => _ = Handle(Number, Default);

    [LibraryImport("libc", EntryPoint = "signal")]
    private static partial nint Handle(int signal, nint handler);
}
