using System.Text.Json;
using Xunit;
using static Swarm.EndToEndTests.Compatibility.CommonFixtureChecks;
using static Swarm.EndToEndTests.Compatibility.ReleasedState;

namespace Swarm.EndToEndTests.Compatibility;

/// <summary>Today's agent continues the swarm that the agent of 0.2.0 left when it was killed.</summary>
[Trait("Run", "CI")]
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

        await AssertGrowsToItsEndAsync(swarm);
        await AssertAsReleasedAsync(swarm, "*");
        await AssertTrimmedAsync(swarm);
        await ReadReportsAsync(swarm);
        await ContinueAsync(swarm, state);
        await AssertBackupRestoresAsync(swarm, state);

        await ChangeEverythingAsync(swarm);
    }

    private static async Task ReadReportsAsync(TestSwarm swarm)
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
            await RunAtAlphaAsync(swarm, command.Split(' '));
        }
    }

    private static async Task ChangeEverythingAsync(TestSwarm swarm)
    {
        string[] commands =
        [
            "activity cancel review/publish", "activity reject review/sign", "trigger pause frames",
            "trigger resume frames", "trigger remove frames", "policy set bandit", "site set hpc --cores 1",
            "site unlink hpc", "campaign delete completed", "data gc", "pool snapshot", "pool backup new.tar",
        ];
        foreach (string command in commands)
        {
            await RunAtAlphaAsync(swarm, command.Split(' '));
        }

        await swarm.AddWithFlagsAsync("other", []);
        JsonElement invitation =
            await RunAtAlphaAsync(swarm, "site", "invite", "lab", "--as", "far", "--agent", "other");
        await RunAtAlphaAsync(swarm, "site", "link", invitation.GetProperty("token").GetString()!);
    }
}
