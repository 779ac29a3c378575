using System.Diagnostics;
using Swarm.Benchmarks.Activities;
using Swarm.Model;
using Swarm.Sdk;
using Swarm.Tests;

namespace Swarm.Benchmarks.Selection;

/// <summary>
/// Kills the stream leader under four busy daemons. Measures the gap in assignments against the time without a leader,
/// and counts lost and duplicated runs.
/// </summary>
internal static class LeaderKilled
{
    private const string Log = "SWARM_LOG_main";
    private const int Kills = 3;
    private const int Campaigns = 240;
    private const int Submitters = 8;

    private static readonly TimeSpan s_limit = TimeSpan.FromMinutes(3);
    private static readonly TimeSpan s_pollInterval = TimeSpan.FromMilliseconds(20);

    // Short, because a request sent before the election gets no reply.
    private static readonly TimeSpan s_answerLimit = TimeSpan.FromMilliseconds(200);

    internal static async Task RunAsync(BenchmarkReport figures, CancellationToken cancellationToken)
    {
        figures.WriteLine($"4 daemons with three brokers, of which the leader is killed, {Kills} times");
        string executionLog = Path.GetTempFileName();
        try
        {
            List<Failover> failovers = [];
            for (int kill = 0; kill < Kills; kill++)
            {
                // New servers each time, because a killed server may restart without rejoining the stream.
                await using BenchBrokers brokers = await BenchBrokers.StartAsync(isDurable: true);
                await using BenchSwarm swarm = await BenchSwarm.StartAsync(4, cancellationToken, brokers.Settings);
                Failover failover = await KillAsync(brokers.Servers, swarm, executionLog, cancellationToken).WaitAsync(
                    s_limit, cancellationToken);
                figures.WriteLine(
                    $"  {failover.Leaderless.TotalSeconds:0.00} s no leader, {failover.Idle.TotalSeconds:0.00} s idle, "
                    + $"{failover.Pause.TotalSeconds:0.00} s pause");
                failovers.Add(failover);
            }

            Report(failovers, await File.ReadAllLinesAsync(executionLog, cancellationToken), figures);
        }
        finally
        {
            File.Delete(executionLog);
        }
    }

    private static void Report(List<Failover> failovers, string[] runs, BenchmarkReport figures)
    {
        void Add(string what, Func<Failover, double> of, string unit)
        {
            double[] all = [.. failovers.Select(of)];
            figures.Add($"selection.leader_killed.{what}", BenchmarkReport.Median(all), unit);
            figures.Add($"selection.leader_killed.{what}_max", all.Max(), unit);
        }

        Add("broker_gap_s", failover => failover.Leaderless.TotalSeconds, "s until another server leads the log");
        Add("assignment_gap_s", failover => failover.Idle.TotalSeconds, "s from one assignment to the next");
        Add("added_s", failover => (failover.Idle - failover.Leaderless).TotalSeconds, "s of it are ours");
        Add("pause_after_s", failover => failover.Pause.TotalSeconds, "s, the longest pause after that");
        Add("decisions_in_gap", failover => failover.Decisions, "decisions made without a stream leader");
        int ended = failovers.Sum(failover => failover.Completed);
        figures.Add("selection.leader_killed.activities", Kills * Campaigns, "activities");
        figures.Add(
            "selection.leader_killed.lost",
            (Kills * Campaigns) - Math.Min(ended, runs.Distinct().Count()),
            "that did not succeed or were not recorded");
        figures.Add("selection.leader_killed.twice", runs.Length - runs.Distinct().Count(), "runs too many");
    }

    private static async Task<Failover> KillAsync(
        BrokerCluster servers, BenchSwarm swarm, string executionLog, CancellationToken cancellationToken)
    {
        CampaignRun[] runs = await SubmitAsync(swarm, executionLog, cancellationToken);
        await runs[Campaigns / 4].Completion;
        int leader = await servers.LeaderOfAsync(Log)
            ?? throw new InvalidOperationException("the log has no leader before the kill");
        long before = await DecisionsAsync(swarm, cancellationToken);
        DateTimeOffset killed = DateTimeOffset.UtcNow;
        await servers.KillAsync(leader);
        Task<TimeSpan> election = WaitForNewLeaderAsync(servers, leader, cancellationToken);
        long last = before;
        while (!election.IsCompleted)
        {
            last = await DecisionsAsync(swarm, cancellationToken);
            await Task.Delay(s_pollInterval, cancellationToken);
        }

        TimeSpan leaderless = await election;
        List<CampaignEvent> changes = [];
        foreach (CampaignRun run in runs)
        {
            await foreach (CampaignEvent change in run.Events(0, cancellationToken))
            {
                changes.Add(change);
            }
        }

        DateTimeOffset[] assigned =
        [
            .. changes.Where(change => change is { Activity: not null, State: ActivityState.Assigned })
                .Select(change => change.Time).Order(),
        ];
        if (assigned.Length == 0 || assigned[0] > killed || assigned[^1] <= killed)
        {
            throw new InvalidOperationException("the work was not under way when the leader was killed");
        }

        DateTimeOffset[] after = [.. assigned.Where(time => time > killed)];
        return new Failover(
            leaderless,
            after[0] - assigned.Last(time => time <= killed),
            after.Zip(after.Skip(1), (one, next) => next - one).DefaultIfEmpty().Max(),
            last - before,
            changes.Count(change => change is { IsCampaignEnd: true, State: ActivityState.Completed }));
    }

    private static async Task<TimeSpan> WaitForNewLeaderAsync(
        BrokerCluster servers, int leader, CancellationToken cancellationToken)
    {
        long began = Stopwatch.GetTimestamp();
        while (await servers.LeaderOfAsync(Log, s_answerLimit) is not { } next || next == leader)
        {
            await Task.Delay(s_pollInterval, cancellationToken);
        }

        return Stopwatch.GetElapsedTime(began);
    }

    // Reads the first agent, which is on every committee of four.
    private static async Task<long> DecisionsAsync(BenchSwarm swarm, CancellationToken cancellationToken) =>
        (await swarm.Client.StatusAsync(cancellationToken)).Counters.Decisions;

    // The activities are long enough that most are still queued when the leader dies, and each records its run.
    private static async Task<CampaignRun[]> SubmitAsync(
        BenchSwarm swarm, string executionLog, CancellationToken cancellationToken)
    {
        CampaignRun[] runs = new CampaignRun[Campaigns];
        ParallelOptions few = new() { MaxDegreeOfParallelism = Submitters, CancellationToken = cancellationToken };
        await Parallel.ForAsync(0, Campaigns, few, async (i, ct) =>
        {
            Campaign campaign = new("bench");
            campaign.Step("a").Run("/bin/sh", "-c", $"sleep 0.3; echo $SWARM_CAMPAIGN >> '{executionLog}'");
            runs[i] = await campaign.DispatchAsync(swarm.Client, ct);
        });
        return runs;
    }

    /// <summary>The effect of one kill.</summary>
    /// <param name="Leaderless">The time without a stream leader.</param>
    /// <param name="Idle">The time from the last assignment before the kill to the first after it.</param>
    /// <param name="Pause">The longest later gap between assignments.</param>
    /// <param name="Decisions">The decisions made without a stream leader.</param>
    /// <param name="Completed">The number of campaigns that succeeded.</param>
    private readonly record struct Failover(
        TimeSpan Leaderless, TimeSpan Idle, TimeSpan Pause, long Decisions, int Completed);
}
