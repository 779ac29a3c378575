using System.Diagnostics;

namespace Swarm.Faults.Scenarios;

/// <summary>Test 11: a Byzantine member signs and broadcasts two different votes for one slot.</summary>
internal sealed class Equivocation : IFaultTest
{
    private const int SlotsAhead = 20;
    private const string Evil = "evil";

    private static readonly TimeSpan s_limit = TimeSpan.FromSeconds(60);

    public int Number => 11;

    public string Name => "equivocation";

    public string Description => "a member signs two votes, both valid, for every slot, in the middle of the work";

    public string? GetSkipReason() => RequiresToolAttribute.GetSkipReason("nats-server");

    public async Task RunAsync(FaultRun run)
    {
        await run.StartAsync("a", "b", "c", "d", Evil);
        run.Dead.Add(Evil);
        await run.SubmitLoadAsync("a");
        await run.DoneAsync(run.Random.Next(1, 10), s_limit);
        using HostileMember evil = await HostileMember.TakeOverAsync(run.Swarm, run.Swarm[Evil], run.Random);
        using CancellationTokenSource limit = new(s_limit);
        long begun = Stopwatch.GetTimestamp();
        while (!run.Others(Evil).All(IsNamed))
        {
            // Votes for slots that are already in the log are ignored.
            long decided = (await run.Observer.StatusAsync("a")).Counters.Decisions;
            await evil.EquivocateAsync((int)decided + SlotsAhead, limit.Token);
            await run.Swarm.DispatchAsync("b", "more", "--noop", "one");
        }

        run.Measure("named_after_s", Stopwatch.GetElapsedTime(begun).TotalSeconds);
        run.Measure("messages", evil.Sent);
        await run.CompletesAsync("c", s_limit);
    }

    // I6: every correct agent logs the member's name.
    private static bool IsNamed(TestAgent agent) => agent.Log.Any(line =>
        line.Contains(Evil, StringComparison.Ordinal)
        && line.Contains("signed two different votes", StringComparison.Ordinal));
}
