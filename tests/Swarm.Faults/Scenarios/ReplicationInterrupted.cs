namespace Swarm.Faults.Scenarios;

/// <summary>Test 18: hosts are killed at one step of <c>swarm pool replicate</c>, during a campaign.</summary>
internal sealed class ReplicationInterrupted(string name, string step) : IFaultTest
{
    public int Number => 18;

    public string Name => name;

    public string Description => $"kill -9 of the founder's host, another replica's or all three at '{step}'";

    public string? GetSkipReason() => RequiresToolAttribute.GetSkipReason(RequiresToolAttribute.ReplicatingNats);

    public async Task RunAsync(FaultRun run)
    {
        string[] replicas = ["a", "b", "c"];

        // Three consecutive seeds cover the three choices.
        string[] lost = ((string[][])[replicas, ["a"], ["b"]])[run.Seed % 3];
        await run.Swarm.AddCandidatesAsync("a", "b", "c", "d");
        await run.SubmitLoadAsync("d");
        await run.DoneAsync(run.Random.Next(1, 10), Replicas.Timeout);
        await using (run.Swarm.Home.Start(["pool", "replicate", .. replicas, "--agent", "d"]))
        {
            await run.Swarm.Founder.WaitForLogAsync($"replication: {step}");
            run.Log.Write($"kill the hosts of {string.Join(", ", lost)}");
            await Task.WhenAll(lost.Select(agent => run.Swarm[agent].KillHostAsync()));
        }

        await Task.WhenAll(lost.Select(agent => run.Swarm[agent].StartAsync()));
        await Until.HoldsAsync(
            async () => (await run.Swarm.PoolAsync("d", ["replicate", .. replicas])).ExitCode == 0,
            Replicas.Timeout,
            "the repeated command succeeds");
        await run.AddLoadAsync("b", 1);
        await run.CompletesAsync("d", Replicas.Timeout);
        await run.VerifyReplicatedAsync(replicas);
    }
}
