using System.Diagnostics;
using Xunit;

namespace Swarm.Faults.Scenarios;

/// <summary>Test 15, first part: misbehaving activities.</summary>
internal sealed class Poison : IFaultTest
{
    private static readonly TimeSpan s_limit = TimeSpan.FromSeconds(90);

    public int Number => 15;

    public string Name => "poison";

    public string Description =>
        "activities that fail by the hundred, ignore SIGTERM and fork, flood their log, or exhaust memory";

    public string? GetSkipReason() => RequiresToolAttribute.GetSkipReason("nats-server");

    public async Task RunAsync(FaultRun run)
    {
        await run.StartAsync("a", "b", "c", "d");
        string good = await run.SubmitLoadAsync("a");
        string[] failures = [.. Enumerable.Range(0, 100).SelectMany(number => (string[])
            ["--bash", $"f{number}", $"{run.Body("true")}; exit 7", "--retry", "2"])];
        string failing = await run.SubmitAsync("b", "failing", failures);
        string loud = await run.SubmitAsync(
            "c", "loud", "--bash", "loud", run.Body("timeout 2 yes 'a line that is said again and again'; true"));
        string greedy = await run.SubmitAsync(
            "a", "greedy", "--bash", "greedy", run.Body("head -c 2G /dev/zero | tail -c 2G > /dev/null"),
            "--memory", "64 MiB");
        string deaf = await run.SubmitAsync("d", "deaf", "--bash", "deaf",
            $"{ExecutionRecord.Shell(run.Swarm.ExecutionLog, "begin")}; trap '' TERM INT; "
            + "for i in 1 2 3 4 5 6 7 8; do (trap '' TERM; sleep 300) & done; wait; sleep 300");
        await run.RunningAsync(deaf, "deaf");
        long asked = Stopwatch.GetTimestamp();
        (await run.Swarm.Home.RunAsync("campaign", "cancel", deaf, "--agent", "b")).AssertSuccess();
        await Until.HoldsAsync(
            () => Processes.Naming(deaf).Count == 0, s_limit, "all that a deaf activity started is ended");
        run.Measure("deaf_ended_after_s", Stopwatch.GetElapsedTime(asked).TotalSeconds);

        await run.Swarm.WaitForCommonViewAsync("a", "b", "c", "d");
        foreach (string id in run.Accepted)
        {
            await run.EndsAsync(id, "a", s_limit);
        }

        Assert.Equal("Completed", (await run.ShowAsync(good, "a")).State);
        Assert.Equal("Completed", (await run.ShowAsync(loud, "a")).State);
        Assert.Contains("exit code 7", (await run.ShowAsync(failing, "a")).RootCause, StringComparison.Ordinal);
        Assert.Contains("memory", (await run.ShowAsync(greedy, "a")).RootCause, StringComparison.Ordinal);
        Assert.Equal("Canceled", (await run.ShowAsync(deaf, "a")).State);
    }
}
