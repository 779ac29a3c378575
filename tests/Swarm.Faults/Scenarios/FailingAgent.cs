using System.Text.Json;
using Xunit;

namespace Swarm.Faults.Scenarios;

/// <summary>
/// Test 12: one of four agents fails every activity at once, or claims a thousand times its speed. It must not attract
/// the work, and all work must complete.
/// </summary>
internal sealed class FailingAgent(string name, string[] flags, string fails) : IFaultTest
{
    private const int Activities = 300;
    private const string Bad = "d";
    private const double MostShare = 1.5;

    private static readonly TimeSpan s_limit = TimeSpan.FromSeconds(110);

    public int Number => 12;

    public string Name => name;

    public string Description => flags.Length > 0
        ? "one of four agents says that it is a thousand times as fast; 300 activities"
        : "everything fails at once at one of four agents; 300 activities";

    public string? GetSkipReason() => RequiresToolAttribute.GetSkipReason("nats-server");

    public async Task RunAsync(FaultRun run)
    {
        await run.StartAsync("a", "b", "c");
        await run.Swarm.AddAsync(Bad, flags);
        await run.Swarm.WaitForCommonViewAsync("a", "b", "c", Bad);
        string id = await run.SubmitAsync("a", name, [.. Enumerable.Range(0, Activities).SelectMany(number => (string[])
        [
            "--bash", $"t{number}",
            $"{ExecutionRecord.Shell(run.Swarm.ExecutionLog, "begin")}; {fails} sleep "
            + $"{run.Random.Next(50, 250) / 1000.0:0.000}; "
            + ExecutionRecord.Shell(run.Swarm.ExecutionLog, "end"),
            "--retry", "4",
        ])]);
        await run.CompletesAsync("b", s_limit);

        CampaignJson facts = await run.ShowAsync(id, "a");
        double captured = run.Executions.Count(line => !line.IsEnd && line.Agent == Bad) / (Activities / 4.0);
        run.Measure("captured_of_fair_share", captured);
        run.Measure("most_attempts", facts.Activities.Max(facts.AttemptsOf));
        Assert.True(facts.Activities.Max(facts.AttemptsOf) <= 2, "an activity needed more than one extra attempt");
        Assert.True(captured <= MostShare, $"{Bad} drew {captured:0.00} of its fair share to itself");
        await AssertNamedAsync(run, id);
    }
    // I6: the agent list shows the claimed speed, and the history shows where and why activities failed.
    private async Task AssertNamedAsync(FaultRun run, string id)
    {
        if (flags.Length > 0)
        {
            JsonElement list = await run.Swarm.JsonAsync("agent", "list", "--agent", "a");
            Assert.Equal(Bad, list.EnumerateArray().MaxBy(one => one.GetProperty("speedPermille").GetInt64())
                .GetProperty("agent").GetString());
            return;
        }

        CampaignWatcher watcher = run.Swarm.Watch(id, "a");
        await watcher.WaitForExitAsync(s_limit);
        Assert.Contains(
            watcher.Changes,
            change => change.Agent == Bad && change.Message.Contains("exit code 7", StringComparison.Ordinal));
    }
}
