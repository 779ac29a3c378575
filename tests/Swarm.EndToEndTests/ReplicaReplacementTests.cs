using System.Net;
using System.Net.Sockets;
using Xunit;

namespace Swarm.EndToEndTests;

/// <summary>Replacements of a replica that fail.</summary>
[Trait("Tier", "Full")]
public sealed class ReplicaReplacementTests(TestPrograms programs, ITestOutputHelper output)
    : IClassFixture<TestPrograms>
{
    [RequiresTool(RequiresToolAttribute.ReplicatingNats)]
    public async Task A_new_server_whose_port_is_taken_fails_the_command_and_leaves_nothing_behind()
    {
        await using TestSwarm swarm = TestSwarm.Empty(programs, output);
        using TcpListener taken = new(IPAddress.Loopback, 0);
        taken.Start();
        await ReplicateAsync(swarm, $"set -- \"$@\" -p {((IPEndPoint)taken.LocalEndpoint).Port}");

        CommandResult failed = await swarm.PoolAsync("a", "replace", "c", "d");

        failed.AssertRefused(78, "d: its server cannot start", "address already in use", "repeat the command");
        await Until.HoldsAsync(
            () => Directory.GetDirectories(swarm["d"].StateFolder, "replica-*").Length == 0,
            Replicas.Timeout,
            "the unused store is deleted");
        swarm.Open("repaired");
        (await swarm.PoolAsync("a", "replace", "c", "d")).AssertSuccess();
        await swarm.WaitForCopiesAsync("a", "a", "b", "d");
    }

    [RequiresTool(RequiresToolAttribute.ReplicatingNats)]
    public async Task The_request_is_withdrawn_if_the_new_agent_dies_after_its_offer()
    {
        await using TestSwarm swarm = TestSwarm.Empty(programs, output);
        await ReplicateAsync(swarm, $"kill -9 $(cat '{swarm.Home.File("pid")}'); exit 1");
        swarm.Home.File("pid", $"{swarm["d"].ProcessId}");

        (await swarm.PoolAsync("a", "replace", "c", "d")).AssertRefused(78, "d or its server has stopped");

        // It learns of the withdrawal before it would start its server.
        swarm.Home.File("pid", "");
        await swarm["d"].StartAsync();
        Assert.Empty(Directory.GetDirectories(swarm["d"].StateFolder, "replica-*"));
    }

    [RequiresTool(RequiresToolAttribute.ReplicatingNats)]
    public async Task An_evicted_replica_and_a_lost_majority_name_their_remedies()
    {
        await using TestSwarm swarm = TestSwarm.Empty(programs, output);
        await ReplicateAsync(swarm, "true");

        CommandResult evicted = (await swarm.Home.RunAsync("agent", "evict", "c", "--agent", "a")).AssertSuccess();

        Assert.Contains("swarm pool replace c NEW", evicted.Error, StringComparison.Ordinal);

        // Its server stops, so the log may be unavailable until the others have failed over.
        await Until.HoldsAsync(
            async () => (await swarm.PoolAsync("a", "status")).Output.Contains("c is evicted, but"),
            Replicas.Timeout,
            "the status names the evicted replica");

        await Task.WhenAll(swarm["b"].KillHostAsync(), swarm["c"].KillHostAsync());

        (await swarm.PoolAsync("a", "replace", "c", "d")).AssertRefused(3, "swarm pool recover");
        await swarm["a"].KillHostAsync();
        swarm["a"].Launch();
        await swarm["a"].WaitForLogAsync("swarm pool recover");
    }

    // The shell command runs before each start of d's server, until the gate "repaired" is open.
    private static async Task ReplicateAsync(TestSwarm swarm, string fault)
    {
        string server = swarm.Home.File("faulty-nats", $"""
            #!/bin/sh
            if [ "$1" = -c ] && [ ! -e '{swarm.Home.File("repaired")}' ]; then {fault}; fi
            exec '{Replicas.Server}' "$@"
            """);
        File.SetUnixFileMode(server, UnixFileMode.UserRead | UnixFileMode.UserExecute);
        await swarm.AddCandidatesAsync("a", "b", "c");
        await swarm.AddAsync("d", new AgentLaunchOptions([], [], ["--set", $"broker.replicaExecutable={server}"]));
        await swarm.WaitForCommonViewAsync("a", "b", "c", "d");
        (await swarm.PoolAsync("a", "replicate", "a", "b", "c")).AssertSuccess();
    }
}
