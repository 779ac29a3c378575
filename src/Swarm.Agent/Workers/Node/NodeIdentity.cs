using System.Text;
using Swarm.Agent.Platform;

namespace Swarm.Agent.Workers.Node;

/// <summary>Names a worker's process, so that the next worker on its host can tell the agent that it is dead.</summary>
internal static class NodeIdentity
{
    private static readonly string s_boot = ProcFile.Read("/proc/sys/kernel/random/boot_id")?.Trim() ?? "";
    private static readonly string s_namespace = new FileInfo("/proc/self/ns/pid").LinkTarget ?? "";

    // Without a machine id, a host that has restarted cannot be told from another of the same name.
    private static readonly string s_host = Digest.Of(Encoding.UTF8.GetBytes(
        Environment.MachineName + (ProcFile.Read("/etc/machine-id") is { Length: > 31 } id ? id : s_boot))).ToString();

    internal static string Own { get; } =
        $"{s_host} {s_boot} {s_namespace} {Environment.ProcessId} {ProcessTable.StartOf(Environment.ProcessId)}";

    /// <summary>Whether another worker's process was on this host, and is there no longer.</summary>
    internal static bool HasEnded(string process) =>
        process.Split(' ') is [var host, var boot, var space, var number, var start] && host == s_host
        && (boot != s_boot
            || (space == s_namespace && int.TryParse(number, out int pid) && $"{ProcessTable.StartOf(pid)}" != start));
}
