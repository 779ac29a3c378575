using System.Diagnostics;
using Xunit;

namespace Swarm.Faults.Tests;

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

    private static readonly TimeSpan s_dark = TimeSpan.FromSeconds(5);

    public int Number => 6;

    public string Name => "leader-killed";

    public string Says => "kill -9 of the leader of a broker of three, and at last of all three, while campaigns run";

    public string? WhyNot() => RequiresToolAttribute.WhyNot("nats-server");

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

        await run.Swarm.AgreesOnAsync("a", "b", "c", "d");
        await run.SubmitLoadAsync("b");
        Submitter submitter = new(run);
        int done = 2;
        for (int kill = 0; kill < Kills; kill++)
        {
            done += run.Draw.Next(1, 10);
            await run.DoneAsync(done, s_limit);
            await KillLeaderAsync(run, brokers, submitter, $"small-{kill}");
        }

        await KillAllAsync(run, brokers, submitter);
        await run.Swarm.AgreesOnAsync("a", "b", "c", "d");
        await run.CompletesAsync("c", s_limit);
        await run.JudgeAsync(() => PoolLog.ReadAsync(brokers.Url));
    }

    private static async Task KillLeaderAsync(FaultRun run, BrokerCluster brokers, Submitter submitter, string name)
    {
        int? leader = null;
        await Until.HoldsAsync(
            async () => (leader = await brokers.LeaderOfAsync(Log)) is not null, s_limit, "a server leads the log");
        Task<string>[] submissions =
            [.. "bcd".Select(agent => submitter.SubmitAsync($"{name}-{agent}", $"{agent}"))];
        int entered = run.Testimonies.Count(line => !line.IsEnd);
        run.Talk.Say($"kill the leader, n{leader}");
        long killed = Stopwatch.GetTimestamp();
        await brokers.KillAsync(leader!.Value);
        await Until.HoldsAsync(
            async () => await brokers.LeaderOfAsync(Log, s_answerLimit) is { } next && next != leader,
            s_limit,
            "another one leads");
        run.Note("new_leader_after_s", Stopwatch.GetElapsedTime(killed).TotalSeconds);
        await Until.HoldsAsync(
            () => run.Testimonies.Count(line => !line.IsEnd) > entered, s_limit, "something new begins");
        run.Note("new_work_after_s", Stopwatch.GetElapsedTime(killed).TotalSeconds);
        brokers.Start(leader.Value);
        await Task.WhenAll(submissions);
    }
    // Nothing is decided without the log, and work resumes when the servers restart.
    private static async Task KillAllAsync(FaultRun run, BrokerCluster brokers, Submitter submitter)
    {
        await run.AddLoadAsync("b", run.Draw.Next(1, 9));
        run.Talk.Say("kill all three");
        await Task.WhenAll(Enumerable.Range(0, BrokerCluster.Count).Select(brokers.KillAsync));
        Task<string>[] submissions = [.. "bcd".Select(agent => submitter.SubmitAsync($"dark-{agent}", $"{agent}"))];
        await run.HaveNoBrokerAsync(["a", "b", "c", "d"]);
        long folded = await run.FoldedAsync("b");
        await run.Swarm["b"].SaysAsync("the broker is not acknowledging appends");
        await Until.PassesAsync(s_dark);
        Assert.Equal(folded, await run.FoldedAsync("b"));

        long back = Stopwatch.GetTimestamp();
        foreach (int server in Enumerable.Range(0, BrokerCluster.Count))
        {
            brokers.Start(server);
        }

        await Task.WhenAll(submissions);
        run.Note("accepts_after_all_are_back_s", Stopwatch.GetElapsedTime(back).TotalSeconds);
    }
}
