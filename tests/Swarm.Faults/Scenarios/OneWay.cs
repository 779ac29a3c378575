using Swarm.Faults.Net;
using Swarm.Sdk;
using Xunit;

namespace Swarm.Faults.Scenarios;

/// <summary>
/// Test 4: one agent's inbound traffic is cut repeatedly. Only that agent may be removed, and it must rejoin.
/// </summary>
internal sealed class OneWay : IFaultTest
{
    private const int Flips = 3;

    private static readonly TimeSpan s_limit = TimeSpan.FromSeconds(60);

    public int Number => 4;

    public string Name => "one-way";

    public string Description => "one agent can send but not receive; 5 to 12 s on, then off, three times";

    public string? GetSkipReason() => NamespaceNetwork.GetSkipReason();

    public async Task RunAsync(FaultRun run)
    {
        string[] names = ["a", "b", "c", "d"];
        await using NamespaceNetwork network = await NamespaceNetwork.StartAsync(run, names);
        string victim = run.OneOf(names);
        string[] others = [.. names.Where(name => name != victim)];
        long epoch = await run.EpochAsync(others[0]);
        string[] load = Load.Shape(run);
        TimeSpan clean = await TookAsync(run, await run.SubmitAsync(others[0], "clean", load), others[0]);
        for (int flip = 0; flip < Flips; flip++)
        {
            int done = run.Executions.Count(line => line.IsEnd);
            string id = await run.SubmitAsync(others[0], $"load{flip}", load);
            await run.DoneAsync(done + run.Random.Next(2, 10), s_limit);
            foreach (string host in (string[])[NamespaceNetwork.Pool, .. others])
            {
                network.Set(host, victim, LinkQuality.Cut);
            }

            run.Log.Write($"{victim} receives nothing");
            await Until.DelayAsync(TimeSpan.FromSeconds(5 + (7 * run.Random.NextDouble())));
            await run.WaitUntilSuspectedAsync(others[0], victim);
            foreach (string other in others)
            {
                HashSet<string> seen = await run.Swarm.GetMembersAsync(other);
                Assert.True(seen.IsSupersetOf(others), $"{other} sees only {string.Join(", ", seen)}");
            }

            network.Heal();
            await run.Swarm.WaitForCommonViewAsync(names);
            long next = await run.EpochAsync(others[0]);
            run.Measure("views_an_episode", next - epoch);
            Assert.True(next - epoch <= 2, $"{next - epoch} view changes in one episode");
            epoch = next;
            run.Measure("slowdown", await TookAsync(run, id, others[0]) / clean);
        }

        await run.CompletesAsync(others[0], s_limit);
        await run.VerifyAsync();
    }

    private static async Task<TimeSpan> TookAsync(FaultRun run, string id, string agent)
    {
        IReadOnlyList<CampaignEvent> history = await run.Observer.HistoryAsync(id, agent, s_limit);
        return history[^1].Time - history[0].Time;
    }
}
