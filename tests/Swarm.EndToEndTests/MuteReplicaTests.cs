using Xunit;

namespace Swarm.EndToEndTests;

/// <summary>Replicas whose Raft messages do not leave their process.</summary>
[Trait("Tier", "Full")]
public sealed class MuteReplicaTests(TestPrograms programs, ITestOutputHelper output) : IClassFixture<TestPrograms>
{
    private static readonly string[] s_replicas = ["a", "b", "c"];

    [RequiresTool(RequiresToolAttribute.ReplicatingNats)]
    public Task A_replica_that_the_leader_does_not_hear_is_restarted() => ReplicateWithMuteServersAsync(1);

    [RequiresTool(RequiresToolAttribute.ReplicatingNats)]
    public Task Mute_replicas_that_prevent_an_election_are_restarted() => ReplicateWithMuteServersAsync(2);

    // The race in nats-server cannot be provoked, so the first process of these replicas may not export Raft messages.
    private async Task ReplicateWithMuteServersAsync(int mute)
    {
        await using TestSwarm swarm = TestSwarm.Empty(programs, output);
        string server = swarm.Home.File("mute-once");
        File.WriteAllText(server, $$"""
            #!/bin/sh
            if [ "$1" = -c ] && [ ! -e "$2.mute" ]; then
              sed 's/^cluster {/&\n  permissions { export { deny: "$NRG.>" } }/' "$2" >"$2.mute"
              exec '{{Replicas.Server}}' -c "$2.mute"
            fi
            exec '{{Replicas.Server}}' "$@"
            """);
        File.SetUnixFileMode(server, UnixFileMode.UserRead | UnixFileMode.UserExecute);
        await swarm.AddCandidatesAsync(s_replicas[..^mute]);
        foreach (string name in s_replicas[^mute..])
        {
            await swarm.AddAsync(name, new AgentLaunchOptions([], [], ["--set", $"broker.replicaExecutable={server}"]));
        }

        await swarm.WaitForCommonViewAsync(s_replicas);

        (await swarm.PoolAsync("a", ["replicate", .. s_replicas])).AssertSuccess();

        await swarm["c"].WaitForLogAsync("do not hear this agent's replica");
        await swarm.WaitForCopiesAsync("c", s_replicas);
    }
}
