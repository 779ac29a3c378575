using System.Diagnostics;
using Swarm.Faults.Net;
using Xunit;

namespace Swarm.Faults.Scenarios;

/// <summary>Test 17: the log's leader is cut off. The majority continues, and the leader accepts nothing.</summary>
internal sealed class ReplicaPartition : IFaultTest
{
    public int Number => 17;

    public string Name => "replica-partition";

    public string Description => "the host of the log's leader is cut off from the other replicas; then it heals";

    public string? GetSkipReason() =>
        NamespaceNetwork.GetSkipReason() ?? RequiresToolAttribute.GetSkipReason(RequiresToolAttribute.ReplicatingNats);

    public async Task RunAsync(FaultRun run)
    {
        string[] replicas = ["a", "b", "c"];
        await using NamespaceNetwork network = await NamespaceNetwork.StartAsync(run, replicas, hasOwnBroker: true);
        (await run.Swarm.PoolAsync("a", ["replicate", .. replicas])).AssertSuccess();
        string leader = await run.Swarm.WaitForCopiesAsync("a", replicas);
        string[] majority = [.. replicas.Where(name => name != leader)];
        await run.AddLoadAsync(leader, run.Random.Next(20, 28));

        network.Isolate(leader);
        long cut = Stopwatch.GetTimestamp();
        Task<string> pending = new Submitter(run).SubmitAsync("pending", leader);
        await run.MeasureResumptionAsync("by-majority", cut, majority);
        await run.CompletesAsync(majority[0], Replicas.Timeout);
        Assert.False(pending.IsCompletedSuccessfully, "a minority accepted a campaign");

        network.Heal();
        await pending;
        await run.Swarm.WaitForCommonViewAsync(replicas);
        await run.CompletesAsync(leader, Replicas.Timeout);
        await run.VerifyReplicatedAsync(replicas);
    }
}
