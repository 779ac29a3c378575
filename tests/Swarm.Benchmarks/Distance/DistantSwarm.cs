using Swarm.Benchmarks.Activities;
using Swarm.Sdk;

namespace Swarm.Benchmarks.Distance;

/// <summary>
/// Real daemons in network namespaces. The agents hub and peer are close together, and all other hosts are a given
/// round trip away: three agents, a worker of hub, a linked site and a user's computer.
/// </summary>
internal sealed class DistantSwarm(NamespaceHosts hosts) : IAsyncDisposable
{
    internal static readonly TimeSpan Limit = TimeSpan.FromMinutes(5);

    private static readonly string[] s_near = ["hub", "peer"];
    private static readonly string[] s_distant = ["far", "cut", "behind", "worker", "site", "user"];

    private readonly Dictionary<string, ChildProgram> _daemons = [];
    private int _command;

    internal static IEnumerable<string> Names => s_near.Concat(s_distant);

    internal string Folder { get; } = Directory.CreateTempSubdirectory("swb-").FullName;

    internal NamespaceHosts Hosts => hosts;

    internal string EndpointOf(string agent) => $"{hosts.Address(agent)}:7411";

    internal SwarmClient Connect() => SwarmClient.Connect(
        [AgentAddress.OfSocket("hub", $"{Folder}/swarm/hub.sock") with { UserFolder = $"{Folder}/lab/swarm/user" }]);

    /// <summary>Sets the round trip, and starts the two agents that every path needs.</summary>
    internal async Task StartAsync(TimeSpan roundTrip)
    {
        foreach (string from in Names)
        {
            // With jumbo frames the switch takes less of the CPU.
            await SystemTool.RunAsync("ip", [.. hosts.Prefix(from)[1..], "ip", "link", "set", "eth0", "mtu", "9000"]);
            foreach (string to in Names.Where(to => !s_near.Contains(from) || !s_near.Contains(to)))
            {
                bool isCut = (from, to) is ("cut", not "hub") or (not "hub", "cut");
                hosts.Set(from, to, isCut ? LinkQuality.Cut : new LinkQuality(roundTrip / 2, TimeSpan.Zero, 0));
            }
        }

        await StartAgentAsync("hub", "workers.only=true", "relays.0=behind:7412");
        await StartAgentAsync("peer");
    }

    /// <summary>Starts what runs on a distant host, unless it runs already.</summary>
    internal Task RequireAsync(string host) => _daemons.ContainsKey(host) ? Task.CompletedTask : host switch
    {
        "user" => Task.CompletedTask,
        "worker" => StartWorkerAsync(),
        "site" => LinkSiteAsync(),
        "behind" => StartAgentAsync(host, $"through={EndpointOf("hub")}", $"advertise={hosts.Address("hub")}:7412"),
        _ => StartAgentAsync(host),
    };

    /// <summary>The bytes that have crossed the distance to a host, or from it.</summary>
    internal long BytesOf(string host, bool isReceiver) => Enumerable.Range(0, s_near.Length).Sum(near =>
        s_near.Length + Array.IndexOf(s_distant, host) is var far && isReceiver
            ? hosts.Switch.TotalsOf(near, far).Bytes : hosts.Switch.TotalsOf(far, near).Bytes);

    /// <summary>The resident memory of a host's daemon or command; 0 if it has none.</summary>
    internal long ResidentBytesOf(string host) => host == "user" ? ResidentBytesOf(Volatile.Read(ref _command))
        : ResidentBytesOf(_daemons[host].ProcessId);

    /// <summary>Runs <c>swarm</c> on a host, and returns its output.</summary>
    internal async Task<string> RunAsync(string host, string[] arguments, string? input = null)
    {
        await using ChildProgram program = Start(host, arguments, input);
        Volatile.Write(ref _command, program.ProcessId);
        CommandResult result = await program.WaitAsync(Limit);
        return result.ExitCode == 0 ? result.Output
            : throw new InvalidOperationException($"swarm {arguments[0]} ended with {result.ExitCode}: {result.Error}");
    }

    public async ValueTask DisposeAsync()
    {
        await Processes.EndAsync(Folder);
        foreach (ChildProgram daemon in _daemons.Values)
        {
            await daemon.DisposeAsync();
        }

        Directory.Delete(Folder, recursive: true);
    }

    private static long ResidentBytesOf(int process) =>
        Agent.Platform.ProcFile.Read($"/proc/{process}/statm")?.Split() is [_, var pages, ..]
            ? long.Parse(pages) * Environment.SystemPageSize : 0;

    private ChildProgram Start(string host, string[] arguments, string? input = null)
    {
        string home = Path.Combine(Folder, host == "site" ? "site" : "lab");
        string program = BenchSwarm.Program();
        return ChildProgram.Start(
            [.. hosts.Prefix(host), program, .. arguments],
            [new("XDG_STATE_HOME", $"{home}/state"), new("XDG_DATA_HOME", home), new("XDG_RUNTIME_DIR", Folder)],
            Folder,
            input);
    }

    private async Task StartDaemonAsync(string host, string[] arguments, string readyText)
    {
        ChildProgram daemon = _daemons[host] = Start(host, arguments);
        await Until.HoldsAsync(
            () => daemon.HasExited ? throw new InvalidOperationException(string.Join('\n', daemon.Error))
                : daemon.Error.Any(line => line.Contains(readyText, StringComparison.Ordinal)),
            Limit,
            $"{host} is ready");
    }

    private async Task StartAgentAsync(string name, params string[] settings)
    {
        bool founds = name is "hub" or "site";
        await (founds ? RunAsync(name, ["ca", "init"]) : Task.CompletedTask);
        string[] issue = ["ca", "token", "-o", "quiet", "--for", name];
        await RunAsync(name, ["ca", "join", "-"], await RunAsync(name, founds ? [.. issue, "--issuer"] : issue));
        settings = [.. settings, $"listen={hosts.Address(name)}", "fabric.keepCopies=false"];
        await StartDaemonAsync(
            name,
            ["agent", "start", "--name", name, .. settings.SelectMany(setting => new[] { "--set", setting })],
            "is ready at");
    }

    private async Task StartWorkerAsync()
    {
        await RunAsync("hub", ["worker", "token", "--to", "token", "--agent", "hub"]);
        await StartDaemonAsync(
            "worker", ["worker", "start", "--token-file", "token", "--copy", "--scratch", Folder], "lends");
    }

    private async Task LinkSiteAsync()
    {
        await StartAgentAsync("site", "allow.0.owners=@founder,*@lab");
        string token = await RunAsync(
            "hub", ["site", "invite", "centre", "--as", "lab", "--address", EndpointOf("hub"), "--agent", "hub"]);
        await RunAsync("site", ["site", "link", "-", "--cores", "2", "--agent", "site"], token);
        await Until.HoldsAsync(
            async () => (await RunAsync("hub", ["site", "list", "--agent", "hub"])).Contains("connected"),
            Limit,
            "the sites are linked");
    }
}
