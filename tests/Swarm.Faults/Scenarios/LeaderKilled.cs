using System.Diagnostics;
using Xunit;

namespace Swarm.Faults.Scenarios;

/// <summary>
/// Test 6 with a three-server broker: the stream leader is killed, then all servers, and they restart.
/// </summary>
internal sealed class LeaderKilled : IFaultTest
{
    private const int Kills = 3;
    private const string Log = "SWARM_LOG_main";

    private static readonly TimeSpan s_limit = TimeSpan.FromSeconds(60);

    // Short, because a request sent before the election gets no reply.
    private static readonly TimeSpan s_answerLimit = TimeSpan.FromMilliseconds(500);

    private static readonly TimeSpan s_outage = TimeSpan.FromSeconds(5);

    public int Number => 6;

    public string Name => "leader-killed";

    public string Description =>
        "kill -9 of the leader of a broker of three, and at last of all three, while campaigns run";

    public string? GetSkipReason() => RequiresToolAttribute.GetSkipReason("nats-server");

    public async Task RunAsync(FaultRun run)
    {
        await using BrokerCluster brokers = await BrokerCluster.StartAsync(run.Swarm.Home.File("brokers"));
        string[] pool =
        [
            "--set", $"pool.url={brokers.Url}", "--set", $"pool.replicas={BrokerCluster.Count}",
            "--set", "pool.durable=true",
        ];
        foreach (string name in (string[])["a", "b", "c", "d"])
        {
            await run.Swarm.AddAsync(name, pool);
        }

        await run.Swarm.WaitForCommonViewAsync("a", "b", "c", "d");
        await run.SubmitLoadAsync("b");
        Submitter submitter = new(run);
        int done = 2;
        for (int kill = 0; kill < Kills; kill++)
        {
            done += run.Random.Next(1, 10);
            await run.DoneAsync(done, s_limit);
            await KillLeaderAsync(run, brokers, submitter, $"small-{kill}");
        }

        await KillAllAsync(run, brokers, submitter);
        await run.Swarm.WaitForCommonViewAsync("a", "b", "c", "d");
        await run.CompletesAsync("c", s_limit);
        await run.VerifyAsync(() => StoredLog.ReadAsync(brokers.Url));
    }

    private static async Task KillLeaderAsync(FaultRun run, BrokerCluster brokers, Submitter submitter, string name)
    {
        int? leader = null;
        await Until.HoldsAsync(
            async () => (leader = await brokers.LeaderOfAsync(Log)) is not null, s_limit, "a server leads the log");
        Task<string>[] submissions =
            [.. "bcd".Select(agent => submitter.SubmitAsync($"{name}-{agent}", $"{agent}"))];
        int entered = run.Executions.Count(line => !line.IsEnd);
        run.Log.Write($"kill the leader, n{leader}");
        long killed = Stopwatch.GetTimestamp();
        await brokers.KillAsync(leader!.Value);
        await Until.HoldsAsync(
            async () => await brokers.LeaderOfAsync(Log, s_answerLimit) is { } next && next != leader,
            s_limit,
            "another one leads");
        run.Measure("new_leader_after_s", Stopwatch.GetElapsedTime(killed).TotalSeconds);
        await Until.HoldsAsync(
            () => run.Executions.Count(line => !line.IsEnd) > entered, s_limit, "something new begins");
        run.Measure("new_work_after_s", Stopwatch.GetElapsedTime(killed).TotalSeconds);
        brokers.Start(leader.Value);
        await Task.WhenAll(submissions);
    }
    // Nothing is decided without the log, and work resumes when the servers restart.
    private static async Task KillAllAsync(FaultRun run, BrokerCluster brokers, Submitter submitter)
    {
        await run.AddLoadAsync("b", run.Random.Next(1, 9));
        run.Log.Write("kill all three");
        await Task.WhenAll(Enumerable.Range(0, BrokerCluster.Count).Select(brokers.KillAsync));
        Task<string>[] submissions = [.. "bcd".Select(agent => submitter.SubmitAsync($"dark-{agent}", $"{agent}"))];
        await run.WaitUntilDisconnectedAsync(["a", "b", "c", "d"]);
        long applied = await run.AppliedEntriesAsync("b");
        await run.Swarm["b"].WaitForLogAsync("the broker is not acknowledging appends");
        await Until.DelayAsync(s_outage);
        Assert.Equal(applied, await run.AppliedEntriesAsync("b"));

        long back = Stopwatch.GetTimestamp();
        foreach (int server in Enumerable.Range(0, BrokerCluster.Count))
        {
            brokers.Start(server);
        }

        await Task.WhenAll(submissions);
        run.Measure("accepts_after_all_are_back_s", Stopwatch.GetElapsedTime(back).TotalSeconds);
    }
}
