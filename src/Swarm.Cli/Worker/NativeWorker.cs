using System.Runtime.InteropServices;

namespace Swarm.Cli.Worker;

/// <summary>Hands <c>swarm worker start</c> over to the small native program, if that is installed.</summary>
internal static partial class NativeWorker
{
    /// <summary>Replaces this process. It returns if there is no such program, or help is asked for.</summary>
    internal static void ReplaceThisProcess(string[] args)
    {
        if (args is not ["worker", "start", .. var rest] || Array.Exists(rest, IsForCommand))
        {
            return;
        }

        string path = Path.Combine(AppContext.BaseDirectory, "swarm-worker");
        if (File.Exists(path))
        {
            RemoveDiagnosticFiles();
            _ = Execute(path, [path, .. rest, null]);
        }
    }

    private static bool IsForCommand(string word) =>
        word.Split('=')[0] is "-h" or "-?" or "--help" or "-a" or "--agent" or "-o" or "--output";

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

    [LibraryImport("libc", EntryPoint = "execv", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Execute(string path, string?[] arguments);
}
