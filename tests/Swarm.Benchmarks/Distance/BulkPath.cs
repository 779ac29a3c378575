using Swarm.Benchmarks.Activities;
using Swarm.Sdk;

namespace Swarm.Benchmarks.Distance;

/// <summary>A way on which files cross the distance between two hosts of a <see cref="DistantSwarm"/>.</summary>
internal sealed record BulkPath(string Name, string From, string To, int Files = 1, int FileBytes = 192 << 20)
{
    private const int Many = 6000;
    private const int Small = 16 << 10;

    internal static BulkPath Tcp { get; } = new("tcp", "hub", "user");

    internal static BulkPath[] All { get; } =
    [
        Tcp,
        new("put", "user", "hub"),
        new("get", "peer", "user"),
        new("get.small", "peer", "user", Many, Small),
        new("worker.to", "hub", "worker"),
        new("worker.to.small", "hub", "worker", Many, Small),
        new("worker.from", "worker", "hub"),
        new("worker.from.small", "worker", "hub", Many, Small),
        new("site.to", "hub", "site"),
        new("site.to.small", "hub", "site", Many, Small),
        new("site.from", "site", "hub"),
        new("agents", "peer", "far"),
        new("agents.striped", "peer", "far"),
        new("agents.small", "peer", "far", Many, Small),
        new("agents.medium", "peer", "far", 600, 256 << 10),
        new("broker", "far", "hub", 1, 60 << 20),
        new("through", "behind", "peer"),
        new("relayed", "peer", "cut"),
    ];

    internal long Bytes => (long)Files * FileBytes;

    internal string DistantHost => From is "hub" or "peer" ? To : From;

    /// <summary>Makes new random files, and moves them.</summary>
    internal async Task MoveAsync(DistantSwarm swarm, CancellationToken ct)
    {
        string fill = $"mkdir -p d; head -c {Bytes} /dev/urandom | split -b {FileBytes} -a 4 - d/";
        if (this == Tcp)
        {
            await StreamAsync(swarm);
        }
        else if (Name is "put" or "broker")
        {
            await SystemTool.RunAsync("sh", "-c", $"cd '{swarm.Folder}'; {fill}");
            string agent = Name == "put" ? swarm.EndpointOf(To) : From;
            await swarm.RunAsync(From, ["data", "put", "d/aaaa", "--agent", agent]);
        }
        else if (await RunCampaignAsync(swarm, fill, ct) is var id && To == "user")
        {
            await swarm.RunAsync(To, ["data", "get", $"{id}/make/d", Name, "--agent", swarm.EndpointOf(From)]);
        }
    }

    // Hub leaves all programs to its worker.
    private static string PlaceOf(string host) =>
        host switch { "hub" or "user" => "peer", "worker" => "hub", "site" => "site:centre", _ => host };

    private async Task<string> RunCampaignAsync(DistantSwarm swarm, string fill, CancellationToken ct)
    {
        Campaign campaign = new("distance");
        Activity make = campaign.Step("make").Bash(fill).Writes("d").On(PlaceOf(From));
        Activity use = campaign.Step("use").Run("true").Reads(make.Output).On(PlaceOf(To));
        if (From == "hub" || Name == "agents.striped")
        {
            use.After(campaign.Noop("hold").Reads(make.Output).On("hub"));
        }

        using SwarmClient client = swarm.Connect();
        using CampaignRun run = await campaign.DispatchAsync(client, ct);
        await BenchSwarm.RequireSuccessAsync(run, ct).WaitAsync(DistantSwarm.Limit, ct);
        return run.Id;
    }

    private async Task StreamAsync(DistantSwarm swarm)
    {
        string[] socat = ["socat", "-u", "-b", "262144"];
        await using ChildProgram sender = ChildProgram.Start(
            [.. swarm.Hosts.Prefix(From), .. socat, $"OPEN:/dev/zero,readbytes={Bytes}", "TCP4-LISTEN:7000"], []);
        string source = $"TCP4:{swarm.Hosts.Address(From)}:7000,retry=10";
        await SystemTool.RunAsync("ip", [.. swarm.Hosts.Prefix(To)[1..], .. socat, source, "OPEN:/dev/null"]);
    }
}
