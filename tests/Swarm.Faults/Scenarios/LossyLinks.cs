using System.Diagnostics;
using Swarm.Faults.Net;
using Xunit;

namespace Swarm.Faults.Scenarios;

/// <summary>Test 5: loss and delay on every link, then heavy outbound loss for one agent.</summary>
internal sealed class LossyLinks : IFaultTest
{
    private const int Steps = 5;

    private static readonly TimeSpan s_limit = TimeSpan.FromSeconds(120);
    private static readonly LinkQuality s_lossy =
        new(TimeSpan.FromMilliseconds(50), TimeSpan.FromMilliseconds(20), 0.3);
    private static readonly LinkQuality s_heavyLoss = new(TimeSpan.Zero, TimeSpan.Zero, 0.8);

    public int Number => 5;

    public string Name => "lossy-links";

    public string Description => "30 % loss and 50 ± 20 ms on every link; then 80 % outbound loss for one agent";

    public string? GetSkipReason() => NamespaceNetwork.GetSkipReason();

    public async Task RunAsync(FaultRun run)
    {
        string[] names = ["a", "b", "c", "d"];
        await using NamespaceNetwork network = await NamespaceNetwork.StartAsync(run, names);
        long epoch = await run.EpochAsync("a");
        run.Measure("slowest_clean_step_ms", (await run.StepsAsync("a", Steps, s_limit))[^1]);
        network.SetAll(s_lossy);
        run.Measure("slowest_lossy_step_ms", (await run.StepsAsync("a", Steps, s_limit))[^1]);
        await run.SubmitLoadAsync(run.OneOf(names));
        await run.CompletesAsync("a", s_limit);
        run.Measure("views_at_30_percent", await run.EpochAsync("a") - epoch);
        run.Measure("frames_lost", network.Frames.Lost);
        Assert.Equal(epoch, await run.EpochAsync("a"));

        network.Heal();
        string victim = run.OneOf(names);
        string[] others = [.. names.Where(name => name != victim)];
        foreach (string host in (string[])[NamespaceNetwork.Pool, .. others])
        {
            network.Set(victim, host, s_heavyLoss);
        }

        run.Log.Write($"{victim} has 80 % outbound loss");
        long begun = Stopwatch.GetTimestamp();
        await run.SubmitLoadAsync(others[0], "second");
        await Until.HoldsAsync(
            async () => !(await run.Swarm.GetMembersAsync(others[0])).Contains(victim), s_limit,
            $"{victim} is left out");
        run.Measure("left_out_after_s", Stopwatch.GetElapsedTime(begun).TotalSeconds);
        await run.WaitUntilSuspectedAsync(others[0], victim);
        Assert.True((await run.Swarm.GetMembersAsync(others[1])).IsSupersetOf(others), "a healthy agent was left out");
        network.Heal();
        long healed = Stopwatch.GetTimestamp();
        await run.Swarm.WaitForCommonViewAsync(names);
        run.Measure("back_after_s", Stopwatch.GetElapsedTime(healed).TotalSeconds);
        await run.CompletesAsync(others[0], s_limit);
        await run.VerifyAsync();
    }
}
