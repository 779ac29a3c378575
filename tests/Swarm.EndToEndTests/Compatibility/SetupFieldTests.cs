using Xunit;

namespace Swarm.EndToEndTests.Compatibility;

/// <summary>The JSON fields of the commands that set up hosts, users and worker groups.</summary>
[Trait("Tier", "Full")]
public sealed class SetupFieldTests(TestPrograms programs, SlurmFixture slurm, ITestOutputHelper output)
    : IClassFixture<TestPrograms>, IClassFixture<SlurmFixture>
{
    private static string[] Flags => ["--port", "0", "--set", "listen=127.0.0.1", "--accept-data-loss"];

    [RequiresTool("nats-server")]
    public async Task Founding_joining_and_saving_the_CA_keep_their_fields()
    {
        await using TestHome first = new(), second = new(), laptop = new();
        JsonFields json = new(first);

        await json.RunAsync(["init", "--name", "first", .. Flags]);
        await RunAsync(laptop, await InviteAsync("ann", "--user"), ["join"]);
        await RunAsync(second, await InviteAsync("second"), ["join", .. Flags]);
        await json.RunAsync("ca", "save", "--to", "saved.json");
        string key = (await first.RunAsync("ca", "save", "--to", "ca.json", "-o", "quiet")).AssertSuccess().Output;
        await RunAsync(second, key, ["ca", "restore", "--from", first.File("ca.json")]);
        await json.RunAsync("agent", "restart");

        ReleasedFixture.AssertStillOffers("json-setup.txt", json.Lines);

        async Task<string> InviteAsync(params string[] arguments) =>
            (await json.RunAsync(["invite", .. arguments])).GetProperty("invitation").GetString()!;

        async Task RunAsync(TestHome home, string input, string[] arguments) =>
            json.Add(arguments, (await home.RunWithInputAsync(input, [.. arguments, "-o", "json"])).AssertSuccess());
    }

    [RequiresTool("nats-server", "slurmctld", "slurmd", "munged", "sbatch")]
    public async Task Worker_groups_keep_their_fields()
    {
        await using TestSwarm swarm = TestSwarm.Empty(programs, output);
        await swarm.AddAsync("login", new AgentLaunchOptions([], [new("SLURM_CONF", slurm.Cluster.Configuration)], []));
        JsonFields json = new(swarm.Home) { Agent = "login" };

        await json.RunAsync("worker", "add", "cpu", "--by", "slurm", "--walltime", "10m");
        await json.RunAsync("worker", "set", "cpu", "--max", "2", "--exclude", "v1");
        await json.RunAsync("worker", "list");
        await json.RunAsync("worker", "remove", "cpu");

        ReleasedFixture.AssertStillOffers("json-groups.txt", json.Lines);
    }
}
