using System.Runtime.InteropServices;
using Swarm.Agent.Configuration;
using Swarm.Plugins;
using Swarm.Sdk;

namespace Swarm.Cli;

/// <summary>
/// Replaces this process by another program. That keeps the process id, the standard streams, and the
/// environment with which this one was started.
/// </summary>
internal static partial class Handover
{
    private const int BrokenPipeSignal = 13;

    /// <summary>Returns only if the program cannot be started, with the reason.</summary>
    internal static string To(string path, string[] commandLine)
    {
        RemoveDiagnosticFiles();
        _ = Execute(path, [.. commandLine, null]);
        return Marshal.GetLastPInvokeErrorMessage();
    }

    /// <summary>Starts the native program's command line again on .NET. Returns only if that fails.</summary>
    internal static HostConfigurationException ToManaged()
    {
        string path = Path.Combine(AppContext.BaseDirectory, SelfExecutable.ManagedName);
        string reason = To(path, Environment.GetCommandLineArgs());
        return new HostConfigurationException($"'{path}' cannot be started: {reason}. Install Swarm again.");
    }

    /// <summary>Starts a program of the user's, by its full path. Returns only if that fails.</summary>
    internal static HostConfigurationException ToUserProgram(string[] commandLine)
    {
        // .NET ignores SIGPIPE. A program would inherit that, and 'yes | head' would fail differently.
        _ = SetSignalHandler(BrokenPipeSignal, 0);
        return new HostConfigurationException(
            $"'{commandLine[0]}' cannot be started: {To(commandLine[0], commandLine)}. Install it.");
    }

    /// <summary>Hands over an agent that will load assemblies. It must not have begun any work.</summary>
    /// <exception cref="HostConfigurationException">The installation is incomplete.</exception>
    internal static void IfNeededBy(AgentOptions agent, CancellationToken cancellationToken)
    {
        if (!ManagedRuntime.IsPresent
            && (agent.Plugins.Concat(agent.Movers.Programs).Any(PluginFile.IsAssembly)
                || agent.Movers.S3.Count > 0 || agent.Adviser.Endpoint is not null))
        {
            cancellationToken.ThrowIfCancellationRequested();
            throw ToManaged();
        }
    }

    // The runtime would remove them at its exit, which does not come. They are named by the process's id and start.
    private static void RemoveDiagnosticFiles()
    {
        try
        {
            string status = File.ReadAllText("/proc/self/stat");
            string key = $"{Environment.ProcessId}-{status[(status.LastIndexOf(')') + 2)..].Split(' ')[19]}";
            File.Delete($"{Path.GetTempPath()}dotnet-diagnostic-{key}-socket");
            File.Delete($"{Path.GetTempPath()}clr-debug-pipe-{key}-in");
            File.Delete($"{Path.GetTempPath()}clr-debug-pipe-{key}-out");
        }
        catch (Exception refused) when (refused is IOException or UnauthorizedAccessException)
        {
            // Then the runtime could not make them either.
        }
    }

    [LibraryImport("libc", EntryPoint = "execv", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Execute(string path, string?[] arguments);

    [LibraryImport("libc", EntryPoint = "signal")]
    private static partial nint SetSignalHandler(int signal, nint handler);
}
