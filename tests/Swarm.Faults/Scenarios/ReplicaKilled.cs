using System.Diagnostics;

namespace Swarm.Faults.Scenarios;

/// <summary>Test 17: the host of each replica is lost in turn, the log's leader first.</summary>
internal sealed class ReplicaKilled : IFaultTest
{
    public int Number => 17;

    public string Name => "replica-killed";

    public string Description => "kill -9 of each replica's agent and server in turn, during campaigns";

    public string? GetSkipReason() => RequiresToolAttribute.GetSkipReason(RequiresToolAttribute.ReplicatingNats);

    public async Task RunAsync(FaultRun run)
    {
        string[] replicas = ["a", "b", "c"];
        await run.Swarm.AddCandidatesAsync("a", "b", "c", "d");
        (await run.Swarm.PoolAsync("d", ["replicate", .. replicas])).AssertSuccess();
        string leader = await run.Swarm.WaitForCopiesAsync("d", replicas);
        foreach (string lost in replicas.OrderBy(name => name != leader))
        {
            await run.AddLoadAsync("d", run.Random.Next(20, 28));
            run.Log.Write($"kill the host of {lost}");
            long killed = Stopwatch.GetTimestamp();
            await run.Swarm[lost].KillHostAsync();
            await run.MeasureResumptionAsync($"without-{lost}", killed, "d");
            await run.CompletesAsync("d", Replicas.Timeout);
            await run.Swarm[lost].StartAsync();
            await run.Swarm.WaitForCopiesAsync("d", replicas);
        }

        await run.VerifyReplicatedAsync(replicas);
    }
}
