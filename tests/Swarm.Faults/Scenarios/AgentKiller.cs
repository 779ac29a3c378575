using Xunit;

namespace Swarm.Faults.Scenarios;

/// <summary>Test 15, second part: an activity that kills its agent is failed before it kills them all.</summary>
internal sealed class AgentKiller : IFaultTest
{
    private const int MostKilled = 3;

    private static readonly TimeSpan s_limit = TimeSpan.FromSeconds(90);

    public int Number => 15;

    public string Name => "agent-killer";

    public string Description => "an activity sends SIGKILL to the agent that runs it";

    public string? GetSkipReason() => RequiresToolAttribute.GetSkipReason("nats-server");

    public async Task RunAsync(FaultRun run)
    {
        await run.StartAsync("a", "b", "c", "d");
        await run.SubmitLoadAsync("a");
        await run.DoneAsync(run.Random.Next(2, 10), s_limit);

        // Its parent is the keeper, whose parent is the agent.
        const string Kill = "kill -9 $(cut -d' ' -f4 /proc/$PPID/stat); sleep 60";
        string killer = await run.SubmitAsync("a", "killer", "--bash", "killer", run.Body(Kill));
        await Until.HoldsAsync(
            async () => run.Swarm.Agents.All(agent => agent.HasExited) || await IsOverAsync(run, killer),
            s_limit,
            "the killer of agents is given up");
        TestAgent[] killed = [.. run.Swarm.Agents.Where(agent => agent.HasExited)];
        run.Measure("agents_killed", killed.Length);
        Assert.True(killed.Length <= MostKilled, $"one activity killed {killed.Length} of 4 agents");
        foreach (TestAgent agent in killed)
        {
            await agent.StartAsync();
        }

        await run.Swarm.WaitForCommonViewAsync("a", "b", "c", "d");
        CampaignJson facts = await run.ShowAsync(killer, "a");
        Assert.Equal("Failed", facts.State);
        Assert.Contains($"{MostKilled} agents were lost while they held it", facts.RootCause, StringComparison.Ordinal);
        Assert.Equal("Completed", (await run.ShowAsync(run.Accepted[0], "a")).State);
    }

    private static async Task<bool> IsOverAsync(FaultRun run, string id)
    {
        IReadOnlyList<TestAgent> living = run.Others("");
        string names = string.Join(',', living.Select(agent => agent.Name));
        CommandResult shown =
            await run.Swarm.Home.RunAsync("campaign", "show", id, "--agent", names, "--output", "json");
        return shown.ExitCode == 0 && new CampaignJson(shown.Json).State == "Failed";
    }
}
