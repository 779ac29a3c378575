namespace Swarm.Faults.Net;

/// <summary>
/// A swarm with a CA in network namespaces: one for the broker, named <c>pool</c>, and one for each agent. Disposal
/// deletes them.
/// </summary>
internal sealed class NamespaceNetwork : IAsyncDisposable
{
    internal const string Pool = "pool";

    private const int PoolPort = 4222;

    private static readonly TimeSpan s_limit = TimeSpan.FromSeconds(30);

    private readonly FaultRun _run;
    private readonly SiteMatrix? _sites;
    private readonly NamespaceHosts _hosts;

    private ChildProgram? _broker;

    private NamespaceNetwork(FaultRun run, SiteMatrix? sites, NamespaceHosts hosts) =>
        (_run, _sites, _hosts) = (run, sites, hosts);

    private string Store => Path.Combine(_run.Swarm.Home.Folder, "pool", "js");

    /// <summary>The numbers of frames forwarded and dropped so far.</summary>
    internal (long Carried, long Lost) Frames => _hosts.Switch.Frames;

    /// <summary>Why this machine cannot create the network, or null if it can.</summary>
    internal static string? GetSkipReason() => RequiresToolAttribute.GetSkipReason("nats-server", "ip")
        ?? NamespaceHosts.GetRefusalReason();

    /// <summary>Creates the hosts and starts the broker and the agents.</summary>
    /// <param name="run">The test run.</param>
    /// <param name="names">The agent names.</param>
    /// <param name="sites">
    /// The latency matrix. Each agent is at the site of its name, and the broker is with the first.
    /// </param>
    /// <param name="hasOwnBroker">Whether the first agent runs the broker, so that the log can be replicated.</param>
    internal static async Task<NamespaceNetwork> StartAsync(
        FaultRun run, string[] names, SiteMatrix? sites = null, bool hasOwnBroker = false)
    {
        NamespaceNetwork network = new(run, sites, await NamespaceHosts.CreateAsync([Pool, .. names], run.Seed));
        try
        {
            network.SetAll(LinkQuality.Clean);
            await (hasOwnBroker ? Task.CompletedTask : network.StartBrokerAsync());
            await Swarm(run, "ca", "init", "--folder", network.Authority);
            foreach (string name in names)
            {
                await network.StartAgentAsync(name, isFirst: name == names[0]);
            }

            await run.Swarm.WaitForCommonViewAsync(names);
            run.Store = network.Store;
            return network;
        }
        catch
        {
            await network.DisposeAsync();
            throw;
        }
    }

    /// <summary>Sets the quality of one direction, on top of the latency between the sites.</summary>
    internal void Set(string from, string to, LinkQuality quality)
    {
        TimeSpan latency = _sites?.Between(SiteOf(from), SiteOf(to)) ?? TimeSpan.Zero;
        _hosts.Set(from, to, quality with { Delay = quality.Delay + latency });
    }

    /// <summary>Sets the quality of every link.</summary>
    internal void SetAll(LinkQuality quality)
    {
        foreach (string from in _hosts.Names)
        {
            foreach (string to in _hosts.Names.Where(to => to != from))
            {
                Set(from, to, quality);
            }
        }
    }

    /// <summary>Cuts every link between one group of hosts and all others.</summary>
    internal void Isolate(params string[] group)
    {
        foreach (string inside in group)
        {
            foreach (string outside in _hosts.Names.Except(group))
            {
                Set(inside, outside, LinkQuality.Cut);
                Set(outside, inside, LinkQuality.Cut);
            }
        }

        _run.Log.Write($"cut off: {string.Join(", ", group)}");
    }

    /// <summary>Restores all links.</summary>
    internal void Heal()
    {
        SetAll(LinkQuality.Clean);
        _run.Log.Write("all links are restored");
    }

    public async ValueTask DisposeAsync()
    {
        if (_broker is not null)
        {
            await _broker.DisposeAsync();
        }

        await Processes.EndAsync(_run.Swarm.Home.Folder);
        await _hosts.DisposeAsync();
    }

    private string Authority => Path.Combine(_run.Swarm.Home.Folder, "authority");

    private string SiteOf(string host) => host == Pool ? _hosts.Names[1] : host;

    private string Address(string host) => _hosts.Address(host);

    private AgentLaunchOptions Place(string host) => new(_hosts.Prefix(host), [], []);

    private async Task StartBrokerAsync()
    {
        Directory.CreateDirectory(Store);
        await SystemTool.RunAsync("chattr", "+S", Store);
        string config = _run.Swarm.Home.File(
            "pool.conf",
            $$"""
            listen: "{{Address(Pool)}}:{{PoolPort}}"
            jetstream { store_dir: "{{Store}}" }
            """);
        _broker = ChildProgram.Start(
            [.. Place(Pool).Prefix, RequiresToolAttribute.Find("nats-server")!, "-c", config],
            AmbientEnvironment.Variables);
        await Until.HoldsAsync(
            () => _broker.Error.Any(line => line.Contains("Server is ready", StringComparison.Ordinal)),
            s_limit,
            "the broker is ready");
    }

    private async Task StartAgentAsync(string name, bool isFirst)
    {
        string[] order = ["--for", name, "--folder", Authority, .. isFirst ? (string[])["--issuer"] : []];
        string token = (await Swarm(_run, ["ca", "token", "-o", "quiet", .. order])).Output.Trim();
        await Swarm(_run, "ca", "join", token, "--state", _run.Swarm.Home.StateOf(name));
        string[] pool = _broker is null ? [.. Replicas.Launch.Flags] : isFirst
            ? [
                "--set", $"pool.url=nats://{Address(Pool)}:{PoolPort}", "--set", "pool.allowPlaintext=true",
                "--set", "pool.durable=true",
            ]
            : [];
        await _run.Swarm.AddAsync(name, Place(name), ["--set", $"listen={Address(name)}", .. pool]);
    }

    private static async Task<CommandResult> Swarm(FaultRun run, params string[] arguments) =>
        (await run.Swarm.Home.RunAsync(arguments)).AssertSuccess();
}
