using System.Diagnostics;
using Swarm.Protocol.V1;
using Xunit;

namespace Swarm.Faults.Scenarios;

/// <summary>
/// Test 13: a Byzantine member floods all endpoints of the working agents with forged, replayed, truncated, oversized
/// and wrongly signed messages. They are dropped, counted and logged, with no other effect.
/// </summary>
internal sealed class HostileMessages : IFaultTest
{
    private const long Messages = 100_000;
    private const int Steps = 20;
    private const string Evil = "evil";
    private const double MostGrowthMib = 96;

    private static readonly TimeSpan s_limit = TimeSpan.FromSeconds(110);

    // The Byzantine member signs its messages on cores that other runs may share.
    private static readonly TimeSpan s_attackLimit = TimeSpan.FromMinutes(8);

    public int Number => 13;

    public string Name => "hostile-messages";

    public string Description => "100,000 messages from a Byzantine member, on all endpoints, while the others work";

    public string? GetSkipReason() => RequiresToolAttribute.GetSkipReason("nats-server");

    public async Task RunAsync(FaultRun run)
    {
        // The same four work with and without the flood; the first chain warms them up.
        await run.StartAsync("a", "b", "c", "d");
        await run.StepsAsync("a", Steps, s_limit);
        double alone = await WorkAsync(run, "alone");
        run.Measure("step_ms", (await run.StepsAsync("a", Steps, s_limit))[Steps / 2]);
        await run.Swarm.AddAsync(Evil);
        await run.Swarm.WaitForCommonViewAsync("a", "b", "c", "d", Evil);
        run.Dead.Add(Evil);
        await run.StepsAsync("a", Steps, s_limit);
        using HostileMember evil = await HostileMember.TakeOverAsync(run.Swarm, run.Swarm[Evil], run.Random);
        evil.Messages.Recorded.AddRange(await RecordedAsync(run));
        using CancellationTokenSource limit = new(s_attackLimit);
        long begun = Stopwatch.GetTimestamp();
        await evil.AttackAsync(Messages / 10, limit.Token);
        double before = MemoryMib(run);
        long epoch = await run.EpochAsync("a");
        Task attack = evil.AttackAsync(Messages * 9 / 10, limit.Token);
        double attacked = await WorkAsync(run, "attacked");
        double attackedStep = (await run.StepsAsync("a", Steps, s_limit))[Steps / 2];
        if (!attack.IsCompleted)
        {
            run.Measure("attacked_step_ms", attackedStep);
        }

        await attack;
        run.Measure("bad_messages_per_s", evil.Sent / Stopwatch.GetElapsedTime(begun).TotalSeconds);
        run.Measure("memory_growth_mib", MemoryMib(run) - before);
        run.Measure("slowdown", attacked / alone);
        foreach ((string answer, long count) in evil.Responses)
        {
            run.Log.Write($"{count,7} × {answer}");
        }

        await AssertDroppedAsync(run, evil, epoch);
        Assert.True(run.Figures["memory_growth_mib"] < MostGrowthMib, "memory grows with bad messages");
    }

    // Valid votes of all members from the log, for replay after their slots are decided.
    private static async Task<PeerEnvelope[]> RecordedAsync(FaultRun run)
    {
        Signals.Stop(run.Swarm.Founder.BrokerProcessId);
        string copy = run.Swarm.Home.File("recorded");
        await SystemTool.RunAsync("cp", "-r", Path.Combine(run.Swarm.Founder.StateFolder, "broker", "js"), copy);
        Signals.Continue(run.Swarm.Founder.BrokerProcessId);
        StoredLog log = await StoredLog.ReadAsync(copy, run.Swarm.Home.Folder);
        return
        [
            .. from logged in log.Entries
               where logged.Entry.Assigned is not null
               let certificate = logged.Entry.Assigned.Certificate
               from commit in certificate.Commits
               select new PeerEnvelope
               {
                   Vote = new PeerEnvelope.Types.VoteCast
                   {
                       Vote = new SignedVote
                       {
                           Slot = certificate.Slot,
                           Ballot = certificate.Ballot,
                           Phase = VotePhase.Commit,
                           Batch = certificate.Batch,
                           Voter = commit.Voter,
                           Signature = commit.Signature,
                       },
                   },
               },
        ];
    }

    // The messages were dropped, counted and logged, and the view is unaffected.
    private static async Task AssertDroppedAsync(FaultRun run, HostileMember evil, long epoch)
    {
        foreach (TestAgent agent in run.Others(Evil))
        {
            Dictionary<string, long> reasons = new((await run.Observer.StatusAsync(agent.Name)).Counters.Dropped);
            Assert.Superset(new HashSet<string> { "forged", "malformed", "late", "early" }, reasons.Keys.ToHashSet());
            long dropped = reasons["forged"] + reasons["malformed"];
            run.Measure("dropped_at_one_agent", dropped);
            Assert.True(dropped > evil.Sent / 20, $"{agent.Name} counted {dropped} dropped messages");
            Assert.Contains(
                agent.Log,
                line => line.Contains(Evil, StringComparison.Ordinal)
                    && line.Contains("with an invalid signature", StringComparison.Ordinal));
            Assert.DoesNotContain(agent.Log, line => line.Contains("Unhandled", StringComparison.Ordinal)
                || line.Contains("failed unexpectedly", StringComparison.Ordinal));
        }

        long views = await run.EpochAsync("a") - epoch;
        run.Measure("views", views);
        Assert.True(views <= 1, $"{views} changes of the view, where only {Evil} may have left");
        Assert.Subset(await run.Swarm.GetMembersAsync("a"), new HashSet<string> { "a", "b", "c", "d" });
    }

    private static async Task<double> WorkAsync(FaultRun run, string name)
    {
        long begun = Stopwatch.GetTimestamp();
        string id = await run.SubmitAsync("a", name, [.. Enumerable.Range(0, 100).SelectMany(number => (string[])
            ["--bash", $"t{number}", run.Body("sleep 0.4")])]);
        await run.EndsAsync(id, "b", s_limit);
        Assert.Equal("Completed", (await run.ShowAsync(id, "b")).State);
        return Stopwatch.GetElapsedTime(begun).TotalSeconds;
    }

    // The largest of all agents.
    private static double MemoryMib(FaultRun run) => run.Others(Evil).Max(agent =>
        long.Parse(File.ReadLines($"/proc/{agent.ProcessId}/status")
            .First(line => line.StartsWith("VmRSS:", StringComparison.Ordinal))
            .Split(' ', StringSplitOptions.RemoveEmptyEntries)[1]) / 1024.0);
}
