using System.Text.Json;
using Xunit;
using static Swarm.EndToEndTests.Compatibility.CommonFixtureChecks;
using static Swarm.EndToEndTests.Compatibility.ReleasedState;

namespace Swarm.EndToEndTests.Compatibility;

/// <summary>
/// Today's agent continues the swarm that the agent of 0.2.0 left when it was killed. That swarm has everything that
/// the commands of 0.2.0 show, so their JSON fields are listed here too.
/// </summary>
public sealed class SecondReleaseStateTests(TestPrograms programs, ITestOutputHelper output)
    : IClassFixture<TestPrograms>
{
    [RequiresTool("nats-server")]
    [Trait("Tier", "Full")]
    public async Task The_swarm_is_found_as_it_was_and_continues_and_its_backup_restores()
    {
        await using TestSwarm swarm = TestSwarm.Empty(programs, output);
        ReleasedFixture.ExtractTo("v2", swarm.Home.Folder);
        string state = swarm.Home.File("alpha");
        await IssueNewCertificateAsync(state, swarm.Home.File("issuer"));
        await swarm.AddAsync("alpha", "--state", state);
        JsonFields json = new(swarm.Home) { Agent = "alpha" };

        await AssertGrowsToItsEndAsync(swarm);
        await AssertAsReleasedAsync(swarm, "*");
        await AssertTrimmedAsync(swarm);
        await ListReportsAsync(json);
        await ContinueAsync(swarm, json, state);
        await AssertBackupRestoresAsync(swarm, json, state);

        await ListChangesAsync(swarm, json);
        ReleasedFixture.AssertStillOffers("json-services.txt", json.Lines);
    }

    private static async Task ListReportsAsync(JsonFields json)
    {
        string[] commands =
        [
            "campaign list", "campaign show failed", "campaign show review", "campaign analyze failed",
            "campaign stats growing", "campaign logs failed", "campaign graph growing --to graph.dot",
            "campaign report growing --to report.html",
            "activity list growing", "activity show failed/fails", "activity show completed/upper", "data ls completed",
            "data lineage completed/upper/b.txt", "data get completed results", "agent status", "policy show",
            "pool status", "site list", "campaign new starter",
        ];
        foreach (string command in commands)
        {
            await json.RunAsync(command.Split(' '));
        }
    }

    private static async Task ListChangesAsync(TestSwarm swarm, JsonFields json)
    {
        string[] commands =
        [
            "activity cancel review/publish", "activity reject review/sign", "trigger pause frames",
            "trigger resume frames", "trigger remove frames", "policy set bandit", "site set hpc --cores 1",
            "site unlink hpc", "campaign delete completed", "data gc", "pool checkpoint", "pool backup new.tar",
        ];
        foreach (string command in commands)
        {
            await json.RunAsync(command.Split(' '));
        }

        await swarm.AddWithFlagsAsync("other", []);
        JsonElement invitation = await json.RunAsync("site", "invite", "lab", "--as", "far", "--agent", "other");
        await json.RunAsync("site", "link", invitation.GetProperty("token").GetString()!);
    }
}
