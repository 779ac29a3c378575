using Xunit;

namespace Swarm.Faults.Scenarios;

/// <summary>Test 17: the log is recovered from one replica, and the lost ones return.</summary>
internal sealed class MajorityLost : IFaultTest
{
    public int Number => 17;

    public string Name => "majority-lost";

    public string Description => "two of three replicas are killed; swarm pool recover; they start again";

    public string? GetSkipReason() => RequiresToolAttribute.GetSkipReason(RequiresToolAttribute.ReplicatingNats);

    public async Task RunAsync(FaultRun run)
    {
        TestSwarm swarm = run.Swarm;
        await swarm.AddCandidatesAsync("a", "b", "c", "d");
        (await swarm.PoolAsync("a", "replicate", "a", "b", "c")).AssertSuccess();
        await new Submitter(run).SubmitAsync("before", "b");
        await run.CompletesAsync("b", Replicas.Timeout);
        (await swarm.PoolAsync("b", "snapshot")).AssertSuccess();
        await swarm.WaitForCopiesAsync("b", "a", "b", "c");
        string[] recover = ["pool", "recover", "--name", "b", .. Replicas.Launch.Flags];
        await swarm["b"].KillAsync();
        (await swarm.Home.RunAsync([.. recover, "--force"])).AssertRefused(2, "still has a majority");
        await swarm["b"].StartAsync();

        await Task.WhenAll(swarm["a"].KillHostAsync(), swarm["c"].KillHostAsync());
        await Until.HoldsAsync(
            async () => (await swarm.PoolAsync("b", "status")).ExitCode != 0, Replicas.Timeout, "there is no leader");
        CommandResult saved = (await swarm.PoolAsync("b", "backup", swarm.Home.File("last.tar"))).AssertSuccess();
        Assert.Contains("may lack the newest entries", saved.Error, StringComparison.Ordinal);
        (await swarm.Home.RunAsync("agent", "stop", "b")).AssertSuccess();
        (await swarm.Home.RunAsync(recover)).AssertRefused(2, "ends at entry", "a, c", "--force");
        (await swarm.Home.RunAsync([.. recover, "--force"])).AssertSuccess();
        await swarm["b"].StartAsync();
        await swarm["d"].WaitForExitAsync(Replicas.Timeout);
        await swarm["d"].StartAsync();
        await new Submitter(run).SubmitAsync("recovered", "d");
        await run.CompletesAsync("d", Replicas.Timeout);

        // Together they would be a majority of the old cluster.
        await Task.WhenAll(swarm["a"].StartAsync(), swarm["c"].StartAsync());
        await swarm.WaitForCommonViewAsync("a", "b", "c", "d");
        await swarm["a"].WaitForLogAsync("no longer a replica");
        await swarm["c"].WaitForLogAsync("no longer a replica");
        (await swarm.PoolAsync("d", "replicate", "a", "b", "d")).AssertSuccess();
        await new Submitter(run).SubmitAsync("again", "c");
        await run.CompletesAsync("c", Replicas.Timeout);
        await run.VerifyReplicatedAsync("a", "b", "d");
    }
}
