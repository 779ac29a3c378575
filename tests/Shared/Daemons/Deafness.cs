using System.Text.RegularExpressions;

namespace Swarm.Tests;

/// <summary>
/// A process that hears nothing of a server of this host on the connections it has now: the packets of one direction
/// are dropped, until this is disposed of. Only root can make it.
/// </summary>
internal sealed class Deafness : IAsyncDisposable
{
    private static readonly TimeSpan s_limit = TimeSpan.FromSeconds(10);

    private readonly List<string[]> _rules = [];

    private Deafness()
    {
    }

    /// <summary>
    /// It can still tell the server everything, for what only confirms that something came in is let through.
    /// </summary>
    internal static Task<Deafness> OfAsync(int processId, int serverPort) =>
        DropAsync(processId, serverPort, "--tcp-flags", "PSH", "PSH");

    /// <summary>Nothing is confirmed either: it says its first words again and again, and the rest waits.</summary>
    internal static Task<Deafness> TotalAsync(int processId, int serverPort) => DropAsync(processId, serverPort);

    public async ValueTask DisposeAsync()
    {
        foreach (string[] rule in _rules)
        {
            await RunAsync("iptables", ["-w", "-D", .. rule]);
        }
    }

    private static async Task<Deafness> DropAsync(int processId, int serverPort, params string[] which)
    {
        string table = await RunAsync("ss", "-Htnp", "state", "established", $"dport = :{serverPort}");
        MatchCollection connections = Regex.Matches(table, $@":(\d+) +\S+:{serverPort} .*pid={processId},");
        if (connections.Count == 0)
        {
            throw new InvalidOperationException(
                $"process {processId} has no connection to port {serverPort}:\n{table}");
        }

        Deafness deafness = new();
        foreach (Match connection in connections)
        {
            string[] rule =
            [
                "INPUT", "-i", "lo", "-p", "tcp", "--sport", $"{serverPort}", "--dport", connection.Groups[1].Value,
                .. which, "-j", "DROP",
            ];
            await RunAsync("iptables", ["-w", "-I", .. rule]);
            deafness._rules.Add(rule);
        }

        return deafness;
    }

    private static async Task<string> RunAsync(string tool, params string[] arguments)
    {
        await using ChildProgram program = ChildProgram.Start([RequiresToolAttribute.Find(tool)!, .. arguments], []);
        return (await program.WaitAsync(s_limit)).Well().Output;
    }
}
