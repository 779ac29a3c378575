using Swarm.Faults.Net;
using Swarm.Sdk;
using Xunit;

namespace Swarm.Faults.Tests;

/// <summary>
/// Test 4: one agent's inbound traffic is cut repeatedly. Only that agent may be removed, and it must rejoin.
/// </summary>
internal sealed class OneWay : IFaultTest
{
    private const int Flips = 3;

    private static readonly TimeSpan s_limit = TimeSpan.FromSeconds(60);

    public int Number => 4;

    public string Name => "one-way";

    public string Says => "one agent can send but not receive; 5 to 12 s on, then off, three times";

    public string? WhyNot() => NetWorld.WhyNot();

    public async Task RunAsync(FaultRun run)
    {
        string[] names = ["a", "b", "c", "d"];
        await using NetWorld world = await NetWorld.StartAsync(run, names);
        string deaf = run.OneOf(names);
        string[] others = [.. names.Where(name => name != deaf)];
        long epoch = await run.EpochAsync(others[0]);
        string[] load = Load.Shape(run);
        TimeSpan clean = await TookAsync(run, await run.SubmitAsync(others[0], "clean", load), others[0]);
        for (int flip = 0; flip < Flips; flip++)
        {
            int done = run.Testimonies.Count(line => line.IsEnd);
            string id = await run.SubmitAsync(others[0], $"load{flip}", load);
            await run.DoneAsync(done + run.Draw.Next(2, 10), s_limit);
            foreach (string host in (string[])[NetWorld.Pool, .. others])
            {
                world.Set(host, deaf, LinkQuality.Cut);
            }

            run.Talk.Say($"{deaf} receives nothing");
            await Until.PassesAsync(TimeSpan.FromSeconds(5 + (7 * run.Draw.NextDouble())));
            await run.MissesAsync(others[0], deaf);
            foreach (string other in others)
            {
                HashSet<string> seen = await run.Swarm.SeenByAsync(other);
                Assert.True(seen.IsSupersetOf(others), $"{other} sees only {string.Join(", ", seen)}");
            }

            world.Heal();
            await run.Swarm.AgreesOnAsync(names);
            long next = await run.EpochAsync(others[0]);
            run.Note("views_an_episode", next - epoch);
            Assert.True(next - epoch <= 2, $"{next - epoch} view changes in one episode");
            epoch = next;
            run.Note("slowdown", await TookAsync(run, id, others[0]) / clean);
        }

        await run.CompletesAsync(others[0], s_limit);
        await run.JudgeAsync();
    }

    private static async Task<TimeSpan> TookAsync(FaultRun run, string id, string agent)
    {
        IReadOnlyList<CampaignEvent> story = await run.Observer.StoryAsync(id, agent, s_limit);
        return story[^1].Time - story[0].Time;
    }
}
