using System.Text;

namespace Swarm.Testbed;

/// <summary>Finds and kills the processes that refer to a run's own folder.</summary>
internal static class Processes
{
    private static readonly TimeSpan s_endLimit = TimeSpan.FromSeconds(10);

    /// <summary>Returns the processes whose command line or environment contains the text.</summary>
    internal static IReadOnlyList<int> Naming(string text) =>
    [
        .. Directory.EnumerateDirectories("/proc")
            .Select(folder => int.TryParse(Path.GetFileName(folder), out int processId) ? processId : 0)
            .Where(processId => processId > 1 && processId != Environment.ProcessId && Names(processId, text)),
    ];

    /// <summary>
    /// Kills the matching processes, including any that they start meanwhile, and waits until all their threads exit.
    /// </summary>
    internal static async Task EndAsync(string text)
    {
        HashSet<int> killed = [];
        await Until.HoldsAsync(
            () =>
            {
                IReadOnlyList<int> found = Naming(text);
                foreach (int processId in found)
                {
                    Signals.Kill(processId);
                    killed.Add(processId);
                }

                return found.Count == 0 && !killed.Any(IsAlive);
            },
            s_endLimit,
            $"the processes that name {text} end");
    }

    /// <summary>Whether any thread of the process is running. A zombie does not count.</summary>
    internal static bool IsAlive(int processId)
    {
        try
        {
            string stat = File.ReadAllText($"/proc/{processId}/stat");
            string[] fields = stat[(stat.LastIndexOf(')') + 2)..].Split(' ');
            return fields[0] != "Z" || int.Parse(fields[17]) > 1;
        }
        catch (IOException)
        {
            return false;
        }
    }

    /// <summary>Whether a signal or a tracer has stopped the process.</summary>
    internal static bool IsStopped(int processId)
    {
        try
        {
            string stat = File.ReadAllText($"/proc/{processId}/stat");
            return stat[stat.LastIndexOf(')') + 2] is 'T' or 't';
        }
        catch (IOException)
        {
            return false;
        }
    }

    private static bool Names(int processId, string text)
    {
        try
        {
            // The kernel's threads have no command line, and asking each for its environment would throw.
            string command = Read($"/proc/{processId}/cmdline");
            return command.Length > 0 && IsAlive(processId)
                && (command.Contains(text, StringComparison.Ordinal)
                    || Read($"/proc/{processId}/environ").Contains(text, StringComparison.Ordinal));
        }
        catch (Exception gone) when (gone is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }

    private static string Read(string file) => Encoding.UTF8.GetString(File.ReadAllBytes(file));
}
