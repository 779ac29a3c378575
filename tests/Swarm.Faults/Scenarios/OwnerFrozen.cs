using System.Diagnostics;
using Swarm.Model;
using Xunit;

namespace Swarm.Faults.Scenarios;

/// <summary>Test 2: an agent is frozen until another has done its work, and wakes up as a zombie.</summary>
internal sealed class OwnerFrozen : IFaultTest
{
    private const int Freezes = 2;

    private static readonly TimeSpan s_limit = TimeSpan.FromSeconds(60);

    public int Number => 2;

    public string Name => "owner-frozen";

    public string Description =>
        "SIGSTOP of an agent whose programs run on, SIGCONT after another has committed its work";

    public string? GetSkipReason() => RequiresToolAttribute.GetSkipReason("nats-server");

    public async Task RunAsync(FaultRun run)
    {
        await run.StartAsync("a", "b", "c", "d");
        await run.SubmitLoadAsync("a");
        for (int freeze = 0; freeze < Freezes; freeze++)
        {
            await run.AddLoadAsync(run.OneOf<string>(["a", "b", "c", "d"]), run.Random.Next(1, 12));
            ExecutionRecord hit = await run.SomeRunAsync();
            TestAgent zombie = run.Swarm[hit.Agent];
            string asked = run.Others(hit.Agent)[0].Name;
            run.Log.Write($"freeze {hit.Agent}, which runs {hit.Activity}.{hit.Attempt}");
            Signals.Stop(zombie.ProcessId);
            await run.Observer.HistoryAsync(
                hit.Campaign, asked, s_limit,
                change => change.Activity == hit.Activity && change.State == ActivityState.Completed);
            await run.WaitUntilSuspectedAsync(asked, hit.Agent);
            Signals.Continue(zombie.ProcessId);
            run.Log.Write($"wake {hit.Agent}");
            await run.Swarm.WaitForCommonViewAsync("a", "b", "c", "d");
            await AssertNothingIsShownAsync(run, hit.Campaign, hit);
        }

        await EndsItsProgramAsync(run);
        await run.CompletesAsync("a", s_limit);
    }

    // Unless it is killed, the first attempt would run for minutes after its agent resumes.
    private static async Task EndsItsProgramAsync(FaultRun run)
    {
        string id = await run.SubmitAsync(
            "a", "long", "--bash", "long", run.Body("{ [ $SWARM_ATTEMPT != 1 ] || sleep 300; }"));
        TestAgent zombie = run.Swarm[(await run.RunningAsync(id, "long")).Agent];
        Signals.Stop(zombie.ProcessId);
        await run.EndsAsync(id, run.Others(zombie.Name)[0].Name, s_limit);
        Assert.NotEmpty(Processes.Naming(id));
        Signals.Continue(zombie.ProcessId);
        long woke = Stopwatch.GetTimestamp();
        await Until.HoldsAsync(() => Processes.Naming(id).Count == 0, s_limit, "the zombie ends its program");
        run.Measure("program_ended_after_s", Stopwatch.GetElapsedTime(woke).TotalSeconds);
        await run.Swarm.WaitForCommonViewAsync("a", "b", "c", "d");
    }

    // The zombie's outputs are neither published nor kept, unless its attempt was committed before the freeze.
    private static async Task AssertNothingIsShownAsync(FaultRun run, string id, ExecutionRecord hit)
    {
        TestAgent zombie = run.Swarm[hit.Agent];
        CampaignJson facts = await run.ShowAsync(id, zombie.Name);
        if (facts.AgentOf(hit.Activity) == zombie.Name)
        {
            run.Measure("committed_before_the_freeze", 1);
            return;
        }

        string place = Path.Combine(zombie.StateFolder, "data", ".swarm", "runs", id);
        await Until.HoldsAsync(
            () => !Directory.Exists(place)
                || !Directory.EnumerateDirectories(place, $"{facts.IndexOf(hit.Activity)}.{hit.Attempt}*").Any(),
            s_limit,
            $"what {hit.Activity}.{hit.Attempt} left at {zombie.Name} is removed");
        string shown = Path.Combine(zombie.StateFolder, "data", "campaigns", id);
        Assert.False(
            Directory.Exists(shown) && Directory.EnumerateFileSystemEntries(shown, "*", SearchOption.AllDirectories)
                .Any(path => path.Contains(hit.Activity, StringComparison.Ordinal)),
            $"the zombie {zombie.Name} shows what {hit.Activity} made");
        run.Measure("zombies", run.Figures.GetValueOrDefault("zombies") + 1);
    }
}
