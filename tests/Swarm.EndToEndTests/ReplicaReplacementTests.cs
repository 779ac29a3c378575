using System.Net;
using System.Net.Sockets;
using Xunit;

namespace Swarm.EndToEndTests;

/// <summary>Replacements of a replica that fail.</summary>
[Trait("Tier", "Full")]
[Trait("Waits", "Minutes")]
public sealed class ReplicaReplacementTests(TestPrograms programs, ITestOutputHelper output)
    : IClassFixture<TestPrograms>
{
    // The file of shell commands that run before each start of d's server.
    private const string Fault = "fault";

    [RequiresTool(RequiresToolAttribute.ReplicatingNats)]
    public async Task Each_failure_names_its_remedy_and_leaves_nothing_behind()
    {
        await using TestSwarm swarm = TestSwarm.Empty(programs, output);
        await ReplicateAsync(swarm);

        await WithdrawsTheRequestIfTheNewAgentDiesAfterItsOfferAsync(swarm);
        await FailsUntilThePortOfTheNewServerIsFreeAsync(swarm);
        await NamesTheRemediesForAnEvictedReplicaAndALostMajorityAsync(swarm);
    }

    private static async Task WithdrawsTheRequestIfTheNewAgentDiesAfterItsOfferAsync(TestSwarm swarm)
    {
        swarm.Home.File(Fault, $"kill -9 {swarm["d"].ProcessId}; exit 1");

        (await swarm.PoolAsync("a", "replace", "c", "d")).AssertRefused(78, "d or its server has stopped");

        // It learns of the withdrawal before it would start its server.
        swarm.Home.File(Fault, "exit 1");
        await swarm["d"].StartAsync();
        Assert.Empty(Directory.GetDirectories(swarm["d"].StateFolder, "replica-*"));
        await swarm.WaitForCommonViewAsync("a", "b", "c", "d");
    }

    private static async Task FailsUntilThePortOfTheNewServerIsFreeAsync(TestSwarm swarm)
    {
        using TcpListener taken = new(IPAddress.Loopback, 0);
        taken.Start();
        swarm.Home.File(Fault, $"set -- \"$@\" -p {((IPEndPoint)taken.LocalEndpoint).Port}");

        CommandResult failed = await swarm.PoolAsync("a", "replace", "c", "d");

        failed.AssertRefused(78, "d: its server cannot start", "address already in use", "repeat the command");
        await Until.HoldsAsync(
            () => Directory.GetDirectories(swarm["d"].StateFolder, "replica-*").Length == 0,
            Replicas.Timeout,
            "the unused store is deleted");
        swarm.Home.File(Fault, "");
        (await swarm.PoolAsync("a", "replace", "c", "d")).AssertSuccess();
        await swarm.WaitForCopiesAsync("a", "a", "b", "d");
    }

    private static async Task NamesTheRemediesForAnEvictedReplicaAndALostMajorityAsync(TestSwarm swarm)
    {
        CommandResult evicted = (await swarm.Home.RunAsync("agent", "evict", "d", "--agent", "a")).AssertSuccess();

        Assert.Contains("swarm pool replace d NEW", evicted.Error, StringComparison.Ordinal);

        // Its server stops, so the log may be unavailable until the others have failed over.
        await Until.HoldsAsync(
            async () => (await swarm.PoolAsync("a", "status")).Output.Contains("d is evicted, but"),
            Replicas.Timeout,
            "the status names the evicted replica");

        await Task.WhenAll(swarm["b"].KillHostAsync(), swarm["d"].KillHostAsync());

        (await swarm.PoolAsync("a", "replace", "d", "c")).AssertRefused(3, "swarm pool recover");
        await swarm["a"].KillHostAsync();
        swarm["a"].Launch();
        await swarm["a"].WaitForLogAsync("swarm pool recover");
    }

    private static async Task ReplicateAsync(TestSwarm swarm)
    {
        string server = swarm.Home.File("faulty-nats", $"""
            #!/bin/sh
            if [ "$1" = -c ]; then . '{swarm.Home.File(Fault, "")}'; fi
            exec '{Replicas.Server}' "$@"
            """);
        File.SetUnixFileMode(server, UnixFileMode.UserRead | UnixFileMode.UserExecute);
        await swarm.AddCandidatesAsync("a", "b", "c");
        await swarm.AddAsync("d", new AgentLaunchOptions([], [], ["--set", $"broker.replicaExecutable={server}"]));
        await swarm.WaitForCommonViewAsync("a", "b", "c", "d");
        (await swarm.PoolAsync("a", "replicate", "a", "b", "c")).AssertSuccess();
    }
}
