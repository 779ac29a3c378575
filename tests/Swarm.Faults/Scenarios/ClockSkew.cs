using System.Text.Json;
using Xunit;

namespace Swarm.Faults.Scenarios;

/// <summary>Test 10: one agent's clock is an hour off, jumps back, or runs at 1.5 times the speed.</summary>
internal sealed class ClockSkew : IFaultTest
{
    private const string Skewed = "d";
    private const int HostConfiguration = 78;

    private static readonly TimeSpan s_limit = TimeSpan.FromSeconds(60);

    public int Number => 10;

    public string Name => "clock-skew";

    public string Description =>
        "one agent's clock is an hour ahead or behind, steps back 30 s in the middle, or runs at 1.5";

    public string? GetSkipReason() => RequiresToolAttribute.GetSkipReason("nats-server")
        ?? (FakeClock.Library is null ? "not installed: faketime (scripts/install.sh faults)" : null);

    public async Task RunAsync(FaultRun run)
    {
        (string before, string after) = run.OneOf<(string, string)>(
            [("+3600", "+3600"), ("+0", "-3600"), ("+0", "-30"), ("+0 x1.5", "+0 x1.5")]);
        run.Log.Write($"the clock of {Skewed} is at {before}, then at {after}");
        await run.StartAsync("a", "b", "c");
        await RefuseAsync(run);
        string clock = run.Swarm.Home.File("clock", before);
        await run.Swarm.AddAsync(Skewed, new AgentLaunchOptions([], FakeClock.Variables(clock), []));
        await run.Swarm.WaitForCommonViewAsync("a", "b", "c", Skewed);
        long epoch = await run.EpochAsync("a");
        string id = await run.SubmitLoadAsync(run.OneOf<string>(["a", Skewed]));
        await run.DoneAsync(run.Random.Next(2, 20), s_limit);
        File.WriteAllText(clock, after);
        await run.CompletesAsync(run.OneOf<string>(["b", Skewed]), s_limit);

        Assert.Equal(epoch, await run.EpochAsync("a"));
        await AssertNothingLostAsync(run, id);
        Assert.Contains(run.Executions, line => line.Agent == Skewed);
        await AssertNamedAsync(run, after);
    }

    // No attempt may be revoked for lateness. Attempts whose inputs cannot be fetched because of the skew are released
    // with that reason.
    private static async Task AssertNothingLostAsync(FaultRun run, string id)
    {
        CampaignWatcher watcher = run.Swarm.Watch(id, "a");
        await watcher.WaitForExitAsync(s_limit);
        ChangeJson[] troubles = [.. watcher.Changes.Where(change => change.Code != 0)];
        run.Measure("handed_back", troubles.Length);
        Assert.All(
            troubles, change => Assert.Contains("synchronize the clocks", change.Message, StringComparison.Ordinal));
    }

    // A joiner refuses a certificate that is valid only in an hour, and names the remedy.
    private static async Task RefuseAsync(FaultRun run)
    {
        string clock = run.Swarm.Home.File("late-clock", "-3600");
        await using ChildProgram late = run.Swarm.Home.Start(
            ["agent", "start", "--name", "late", "--port", "0", .. run.Swarm.JoinFlags], FakeClock.Variables(clock));
        (await late.WaitAsync(s_limit)).AssertRefused(HostConfiguration, "synchronize the clocks");
    }

    // I6: the agent's status shows the skew.
    private static async Task AssertNamedAsync(FaultRun run, string skew)
    {
        JsonElement status = await run.StatusAsync(Skewed);
        double ahead = status.GetProperty("brokerAheadMicros").GetInt64() / 1e6;
        run.Measure("broker_ahead_s", ahead);
        if (double.TryParse(skew, out double seconds))
        {
            Assert.InRange(ahead, -seconds - 5, -seconds + 5);
            CommandResult shown = await run.Swarm.Home.RunAsync("agent", "status", Skewed);
            Assert.Contains("clock", shown.AssertSuccess().Output, StringComparison.Ordinal);
            Assert.Contains("time service", shown.Output, StringComparison.Ordinal);
        }
    }
}
