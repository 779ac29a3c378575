using System.Diagnostics;
using Swarm.Faults.Net;
using Xunit;

namespace Swarm.Faults.Scenarios;

/// <summary>
/// Test 3: four agents are partitioned. The side with the broker continues, even if it is the smaller. The other side
/// appends nothing, and its results after the cut are ignored. After healing they form one swarm again.
/// </summary>
internal sealed class Partition(string name, int withBroker) : IFaultTest
{
    private static readonly TimeSpan s_limit = TimeSpan.FromSeconds(60);

    public int Number => 3;

    public string Name => name;

    public string Description =>
        $"{withBroker} of four agents stay with the broker, the others are cut off; then it heals";

    public string? GetSkipReason() => NamespaceNetwork.GetSkipReason();

    public async Task RunAsync(FaultRun run)
    {
        string[] names = ["a", "b", "c", "d"];
        await using NamespaceNetwork network = await NamespaceNetwork.StartAsync(run, names);
        string[] drawn = [.. names.OrderBy(_ => run.Random.Next())];
        string[] withLog = drawn[..withBroker];
        string[] isolated = drawn[withBroker..];
        string id = await run.SubmitLoadAsync("a");
        await run.DoneAsync(run.Random.Next(2, 15), s_limit);
        long epoch = await run.EpochAsync(withLog[0]);
        network.Isolate(isolated);
        long cut = Stopwatch.GetTimestamp();
        int begun = BegunBy(run, withLog);
        Task<string> pending = new Submitter(run).SubmitAsync($"pending-{isolated[0]}", isolated[0]);
        await Until.HoldsAsync(
            async () => await run.EpochAsync(withLog[0]) > epoch
                && (await run.Swarm.GetMembersAsync(withLog[0])).SetEquals(withLog),
            s_limit,
            $"{string.Join(", ", withLog)} go on by themselves");
        run.Measure("view_after_s", Stopwatch.GetElapsedTime(cut).TotalSeconds);
        long applied = await run.AppliedEntriesAsync(isolated[0]);
        await Until.HoldsAsync(
            () => BegunBy(run, withLog) > begun, s_limit, "the side with the broker begins something");
        run.Measure("new_work_after_s", Stopwatch.GetElapsedTime(cut).TotalSeconds);
        await run.WaitUntilDisconnectedAsync(isolated);
        await run.EndsAsync(id, withLog[0], s_limit);
        CampaignJson facts = await run.ShowAsync(id, withLog[0]);
        Assert.True(facts.State == "Completed", $"{id} is {facts.State}: {facts.RootCause}");
        Assert.Equal(applied, await run.AppliedEntriesAsync(isolated[0]));
        Assert.False(pending.IsCompletedSuccessfully, "a side without the broker accepted a campaign");

        network.Heal();
        long healed = Stopwatch.GetTimestamp();
        await run.Swarm.WaitForCommonViewAsync(names);
        run.Measure("one_swarm_after_s", Stopwatch.GetElapsedTime(healed).TotalSeconds);
        await pending;
        await run.SubmitAsync(isolated[0], "after", Load.Shape(run, activities: 24));
        await run.CompletesAsync(isolated[0], s_limit);
        await run.VerifyAsync();
    }

    private static int BegunBy(FaultRun run, string[] agents) =>
        run.Executions.Count(line => !line.IsEnd && agents.Contains(line.Agent));
}
