using System.Text.Json;
using Xunit;

namespace Swarm.EndToEndTests;

/// <summary>Real agents measure their latencies and agree on rings.</summary>
[Trait("Tier", "Full")]
public sealed class OverlayTests(TestPrograms programs, ITestOutputHelper output) : IClassFixture<TestPrograms>
{
    private static readonly TimeSpan s_limit = TimeSpan.FromSeconds(60);

    [RequiresTool("nats-server")]
    public async Task Agents_use_the_same_rings_and_show_them()
    {
        string[] names = ["a", "b", "c", "d", "e"];
        await using TestSwarm swarm = await TestSwarm.StartAsync(programs, output, names);

        await AgreeAsync(swarm, names);

        string picture = swarm.Home.File("rings.svg");
        JsonElement overlay = await swarm.JsonAsync("overlay", "show", "--agent", "d", "--svg", picture);
        long diameter = overlay.GetProperty("diameterMicros").GetInt64();
        Assert.InRange(diameter, Math.Max(1, overlay.GetProperty("boundMicros").GetInt64()), 1_000_000);
        Assert.All(
            overlay.GetProperty("rings").EnumerateArray(),
            ring => Assert.Equal(names, Strings(ring.GetProperty("members")).Order()));
        Assert.All(Strings(overlay.GetProperty("path")), name => Assert.Contains(name, names));
        Assert.All(names, name => Assert.Contains($">{name}</text>", File.ReadAllText(picture)));

        JsonElement b = (await swarm.JsonAsync("agent", "list", "--agent", "a")).EnumerateArray()
            .Single(agent => agent.GetProperty("agent").GetString() == "b");
        Assert.Equal(["a", "c", "d", "e"], Strings(b.GetProperty("observers")));
        Assert.InRange(b.GetProperty("roundTripMicros").GetInt64(), 1, 10_000_000);

        (await swarm.RunAsync("agent", "stop", "e")).AssertSuccess();
        await AgreeAsync(swarm, "a", "b", "c", "d");
    }

    private static async Task AgreeAsync(TestSwarm swarm, params string[] names)
    {
        HashSet<string> seen = [];
        await Until.HoldsAsync(
            async () =>
            {
                seen = [];
                foreach (string name in names)
                {
                    JsonElement overlay = await swarm.JsonAsync("overlay", "show", "--agent", name);
                    bool isReady = overlay.GetProperty("generation").GetInt64() > 0
                        && overlay.GetProperty("members").GetInt64() == names.Length;
                    seen.Add(isReady ? overlay.GetProperty("ringHash").GetString()! : $"{name} has none");
                }

                return seen.Count == 1 && !seen.Single().Contains("none");
            },
            s_limit,
            $"{string.Join(", ", names)} use the same rings");
    }

    private static string[] Strings(JsonElement list) => [.. list.EnumerateArray().Select(item => item.GetString()!)];
}
