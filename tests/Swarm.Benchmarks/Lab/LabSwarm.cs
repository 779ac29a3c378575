using System.Diagnostics;
using System.Globalization;
using System.Text.RegularExpressions;
using Swarm.Benchmarks.Activities;
using Swarm.Sdk;

namespace Swarm.Benchmarks.Lab;

/// <summary>A <c>swarm lab</c> of the built command, in a temporary folder.</summary>
internal sealed partial class LabSwarm : IAsyncDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("swl-").FullName;
    private readonly Dictionary<string, SwarmClient> _clients = [];

    /// <summary>The agents, the one with the broker first.</summary>
    internal IReadOnlyList<string> Agents { get; private set; } = [];

    /// <summary>Starts a lab and waits until each agent is in the swarm.</summary>
    internal static async Task<LabSwarm> StartAsync(string sites, int agents, CancellationToken ct)
    {
        LabSwarm lab = new();
        try
        {
            string names = await lab.RunAsync(
                ct, "lab", "start", sites, "--agents", $"{agents}", "--set", "logLevel=Debug", "--output", "quiet");
            lab.Agents = names.Split('\n', StringSplitOptions.RemoveEmptyEntries);
            return lab;
        }
        catch
        {
            await lab.DisposeAsync();
            throw;
        }
    }

    /// <summary>Returns a client of an agent.</summary>
    internal SwarmClient ClientOf(string agent)
    {
        if (!_clients.TryGetValue(agent, out SwarmClient? client))
        {
            string socket = Path.Combine(_folder, "run", "swarm", $"{agent}.sock");
            _clients[agent] = client = SwarmClient.Connect([AgentAddress.OfSocket(agent, socket)]);
        }

        return client;
    }

    /// <summary>An agent's process.</summary>
    internal int PidOf(string agent) => int.Parse(
        File.ReadAllText(Path.Combine(StateOf(agent), "agent.pid")).Split(' ')[0], CultureInfo.InvariantCulture);

    /// <summary>An agent's log messages with one event id, with millisecond timestamps.</summary>
    internal IEnumerable<(DateTime At, string Text)> LogOf(string agent, int kind)
    {
        string mark = $"[{kind}] ";
        foreach (string line in File.ReadLines(Path.Combine(StateOf(agent), "agent.log")))
        {
            int at = line.IndexOf(mark, StringComparison.Ordinal);
            if (at > 0)
            {
                yield return (
                    DateTime.Parse(line.Split(' ')[0], CultureInfo.InvariantCulture, DateTimeStyles.AdjustToUniversal),
                    line[(at + mark.Length)..]);
            }
        }
    }

    /// <summary>Replaces the loss rules (docs/reference/experiments.md).</summary>
    internal void SetLossRules(params IReadOnlyList<string> rules) =>
        File.WriteAllLines(Path.Combine(_folder, "state", "swarm", ".lab", "losses"), rules);

    /// <summary>The bytes that each agent has sent to others over TCP; those to itself do not count.</summary>
    internal static async Task<IReadOnlyDictionary<int, long>> SentAsync(CancellationToken ct)
    {
        string sockets = await OutputOfAsync(new ProcessStartInfo("ss", ["-tinpHO", "state", "established"]), ct);
        // IPv4 and IPv6 sockets print the same address differently.
        sockets = sockets.Replace("[::ffff:", "").Replace("]:", ":");
        var all = Socket().Matches(sockets).Select(one => (
            Here: one.Groups["here"].Value,
            There: one.Groups["there"].Value,
            Pid: int.Parse(one.Groups["pid"].Value, CultureInfo.InvariantCulture),
            Bytes: long.Parse(one.Groups["sent"].Value, CultureInfo.InvariantCulture))).ToArray();
        HashSet<(string, string, int)> ends = [.. all.Select(one => (one.There, one.Here, one.Pid))];
        return all.Where(one => !ends.Contains((one.Here, one.There, one.Pid)))
            .GroupBy(one => one.Pid)
            .ToDictionary(same => same.Key, same => same.Sum(one => one.Bytes));
    }

    public async ValueTask DisposeAsync()
    {
        foreach (SwarmClient client in _clients.Values)
        {
            client.Dispose();
        }

        await RunAsync(CancellationToken.None, "lab", "stop");
        Directory.Delete(_folder, recursive: true);
    }

    private string StateOf(string agent) => Path.Combine(_folder, "state", "swarm", agent);

    private Task<string> RunAsync(CancellationToken ct, params string[] args) => OutputOfAsync(
        new ProcessStartInfo(BenchSwarm.Program(), args)
        {
            Environment =
            {
                ["XDG_STATE_HOME"] = Path.Combine(_folder, "state"), ["XDG_RUNTIME_DIR"] = Path.Combine(_folder, "run"),
            },
        },
        ct);

    private static async Task<string> OutputOfAsync(ProcessStartInfo start, CancellationToken ct)
    {
        start.RedirectStandardOutput = true;
        using Process process = Process.Start(start)!;
        string output = await process.StandardOutput.ReadToEndAsync(ct);
        await process.WaitForExitAsync(ct);
        return process.ExitCode == 0
            ? output : throw new InvalidOperationException(
                $"'{start.FileName} {string.Join(' ', start.ArgumentList)}' ended with {process.ExitCode}");
    }

    [GeneratedRegex(@"(?<here>\S+:\d+)\s+(?<there>\S+:\d+)\s.*?pid=(?<pid>\d+),.*?bytes_sent:(?<sent>\d+)")]
    private static partial Regex Socket();
}
