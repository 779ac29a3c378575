namespace Swarm.Cli.Worker;

/// <summary>Hands <c>swarm worker start</c> over to the small native program, if that is installed.</summary>
internal static class NativeWorker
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
            _ = Handover.To(path, [path, .. rest]);
        }
    }

    private static bool IsForCommand(string word) =>
        word.Split('=')[0] is "-h" or "-?" or "--help" or "-a" or "--agent" or "-o" or "--output";
}
