using System.Text.RegularExpressions;

namespace Swarm.Tests;

/// <summary>
/// Drops the packets from a local server to a process on their existing connections, until disposed. Requires root.
/// </summary>
internal sealed class InboundPacketDrop : IAsyncDisposable
{
    private static readonly TimeSpan s_timeout = TimeSpan.FromSeconds(10);

    private readonly List<string[]> _rules = [];

    private InboundPacketDrop()
    {
    }

    /// <summary>Drops only data. Bare ACKs pass, so the process can still send to the server.</summary>
    internal static Task<InboundPacketDrop> DropDataAsync(int processId, int serverPort) =>
        DropAsync(processId, serverPort, "--tcp-flags", "PSH", "PSH");

    /// <summary>Drops ACKs too, so the process retransmits its first segments and the rest stays queued.</summary>
    internal static Task<InboundPacketDrop> DropAllAsync(int processId, int serverPort) =>
        DropAsync(processId, serverPort);

    public async ValueTask DisposeAsync()
    {
        foreach (string[] rule in _rules)
        {
            await RunAsync("iptables", ["-w", "-D", .. rule]);
        }
    }

    private static async Task<InboundPacketDrop> DropAsync(int processId, int serverPort, params string[] which)
    {
        string table = await RunAsync("ss", "-Htnp", "state", "established", $"dport = :{serverPort}");
        MatchCollection connections = Regex.Matches(table, $@":(\d+) +\S+:{serverPort} .*pid={processId},");
        if (connections.Count == 0)
        {
            throw new InvalidOperationException(
                $"process {processId} has no connection to port {serverPort}:\n{table}");
        }

        InboundPacketDrop drop = new();
        foreach (Match connection in connections)
        {
            string[] rule =
            [
                "INPUT", "-i", "lo", "-p", "tcp", "--sport", $"{serverPort}", "--dport", connection.Groups[1].Value,
                .. which, "-j", "DROP",
            ];
            await RunAsync("iptables", ["-w", "-I", .. rule]);
            drop._rules.Add(rule);
        }

        return drop;
    }

    private static async Task<string> RunAsync(string tool, params string[] arguments)
    {
        await using ChildProgram program = ChildProgram.Start([RequiresToolAttribute.Find(tool)!, .. arguments], []);
        return (await program.WaitAsync(s_timeout)).AssertSuccess().Output;
    }
}
