using System.Diagnostics;
using Xunit;

namespace Swarm.Faults.Scenarios;

/// <summary>Test 1: agents are repeatedly killed while they run activities, and restarted.</summary>
internal sealed class OwnerKilled : IFaultTest
{
    private const int Kills = 4;

    private static readonly TimeSpan s_limit = TimeSpan.FromSeconds(60);

    public int Number => 1;

    public string Name => "owner-killed";

    public string Description =>
        "kill -9 of agents in the middle of their work, founder included; their children live on";

    public string? GetSkipReason() => RequiresToolAttribute.GetSkipReason("nats-server");

    public async Task RunAsync(FaultRun run)
    {
        await run.StartAsync("a", "b", "c", "d");
        await run.SubmitLoadAsync("a");
        for (int kill = 0; kill < Kills; kill++)
        {
            await run.AddLoadAsync(run.OneOf<string>(["a", "b", "c", "d"]), run.Random.Next(1, 9));
            ExecutionRecord hit = await run.SomeRunAsync();
            TestAgent victim = run.Swarm[hit.Agent];
            run.Log.Write($"kill {hit.Agent}, which runs {hit.Activity}.{hit.Attempt}");
            await victim.KillAsync();
            await TakenOverAsync(run, hit);
            await victim.StartAsync();
        }

        await run.Swarm.WaitForCommonViewAsync("a", "b", "c", "d");
        await run.CompletesAsync("a", s_limit);
    }

    // Unless its result was already in flight, the activity runs again on another agent.
    private static async Task TakenOverAsync(FaultRun run, ExecutionRecord hit)
    {
        long killed = Stopwatch.GetTimestamp();
        string campaign = hit.Campaign;
        string asked = run.Others(hit.Agent)[0].Name;
        ExecutionRecord? successor = null;
        await Until.HoldsAsync(
            async () =>
            {
                successor = run.Executions.FirstOrDefault(
                    line => (line.Campaign, line.Activity) == (hit.Campaign, hit.Activity)
                        && line.Attempt > hit.Attempt);
                return successor is not null
                    || (await run.ShowAsync(campaign, asked)).StateOf(hit.Activity) == "Completed";
            },
            s_limit,
            $"{hit.Activity} is run again");
        if (successor is not null)
        {
            run.Measure("run_again_after_s", Stopwatch.GetElapsedTime(killed).TotalSeconds);
            Assert.NotEqual(hit.Agent, successor.Agent);
            await run.WaitUntilSuspectedAsync(asked, hit.Agent);
        }
    }
}
