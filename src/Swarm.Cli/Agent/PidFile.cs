using System.Globalization;
using Swarm.Agent.Platform;

namespace Swarm.Cli.Agent;

/// <summary>Identifies an agent's process by its id and start time, because the kernel reuses ids.</summary>
/// <param name="ProcessId">The process id.</param>
/// <param name="StartTicks">The start time in kernel ticks.</param>
internal sealed record PidFile(int ProcessId, long StartTicks)
{
    private const string FileName = Sdk.AgentProcess.FileName;

    internal static PidFile OfThisProcess => new(Environment.ProcessId, StartTicksOf(Environment.ProcessId) ?? 0);

    /// <summary>The process that listens at a Unix socket, according to the kernel; null if there is none.</summary>
    internal static PidFile? OfListener(string path) =>
        SocketPeer.OfListener(path) is { } peer && StartTicksOf(peer.ProcessId) is { } ticks
            ? new PidFile(peer.ProcessId, ticks) : null;

    /// <summary>Reads the file in a state folder; null when there is none that can be read.</summary>
    internal static PidFile? Read(string folder)
    {
        try
        {
            string[] words = File.ReadAllText(Path.Combine(folder, FileName)).Split(' ', '\n');
            return words.Length >= 2
                && int.TryParse(words[0], CultureInfo.InvariantCulture, out int pid)
                && long.TryParse(words[1], CultureInfo.InvariantCulture, out long ticks)
                ? new PidFile(pid, ticks)
                : null;
        }
        catch (Exception missing) when (missing is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    /// <summary>Writes the file into a state folder.</summary>
    internal void Write(string folder) =>
        File.WriteAllText(
            Path.Combine(folder, FileName), string.Create(CultureInfo.InvariantCulture, $"{ProcessId} {StartTicks}\n"));

    /// <summary>Removes the file from a state folder.</summary>
    internal static void Remove(string folder) => File.Delete(Path.Combine(folder, FileName));

    /// <summary>Whether this process is still running. A zombie is not.</summary>
    internal bool IsAlive() => StartTicksOf(ProcessId) == StartTicks;

    /// <summary>Whether it has a TCP socket at a local port; null if that cannot be seen.</summary>
    internal bool? HoldsPort(int port)
    {
        try
        {
            HashSet<string?> open = [.. Directory.GetFiles($"/proc/{ProcessId}/fd").Select(TargetOf)];
            return Directory.GetFiles($"/proc/{ProcessId}/net", "tcp*").SelectMany(File.ReadLines)
                .Select(line => line.Split(' ', StringSplitOptions.RemoveEmptyEntries))
                .Any(row => row is [_, var local, _, _, _, _, _, _, _, var inode, ..]
                    && local.EndsWith($":{port:X4}", StringComparison.Ordinal) && open.Contains($"socket:[{inode}]"));
        }
        catch (Exception hidden) when (hidden is IOException or UnauthorizedAccessException)
        {
            return null;
        }

        static string? TargetOf(string descriptor) => new FileInfo(descriptor).LinkTarget;
    }

    private static long? StartTicksOf(int processId) =>
        ProcessStat.Read(processId) is { IsGone: false } seen ? seen.Start : null;
}
