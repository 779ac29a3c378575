using System.Text.Json;
using Xunit;

namespace Swarm.EndToEndTests;

/// <summary>The agents of a lab measure the emulated latencies.</summary>
[Trait("Tier", "Full")]
public sealed class LabTests : IAsyncLifetime
{
    private static readonly string[] s_agents = ["oslo-1", "lima-1", "perth-1", "rome-1"];
    private static readonly TimeSpan s_limit = TimeSpan.FromSeconds(90);

    private readonly TestHome _home = new();

    public async ValueTask InitializeAsync()
    {
        string sites = _home.File(
            "sites.csv",
            "site,Oslo,Lima,Perth,Rome\nOslo,0,60,80,60\nLima,60,0,70,75\nPerth,80,70,0,65\nRome,60,75,65,0\n");
        await using ChildProgram start = _home.Start(["lab", "start", sites, "--output", "json"]);
        Losses = (await start.WaitAsync(s_limit)).AssertSuccess().Json.GetProperty("losses").GetString()!;
    }

    private string Losses { get; set; } = "";

    public ValueTask DisposeAsync() => _home.DisposeAsync();

    [RequiresTool("nats-server")]
    public async Task Agents_measure_the_matrix_remove_a_silenced_member_and_leave_nothing_behind()
    {
        Assert.Contains("lima", (await JsonAsync("agent", "status", "lima-1")).GetProperty("lab").GetString());
        JsonElement rings = default;
        await Until.HoldsAsync(
            async () =>
            {
                rings = await JsonAsync("overlay", "show", "--agent", "perth-1");
                return rings.GetProperty("generation").GetInt64() > 0 && rings.GetProperty("members").GetInt64() == 4;
            },
            s_limit,
            "the lab has rings of its own");
        Assert.InRange(rings.GetProperty("diameterMicros").GetInt64(), 80_000, 1_000_000);
        foreach (JsonElement agent in (await JsonAsync("agent", "list", "--agent", "oslo-1")).EnumerateArray())
        {
            int least = agent.GetProperty("agent").GetString() == "oslo-1" ? 0 : 120_000;
            Assert.InRange(agent.GetProperty("roundTripMicros").GetInt64(), least, 10_000_000);
        }

        File.AppendAllLines(Losses, ["lima-1 * 100"]);
        await Until.HoldsAsync(
            async () => (await JsonAsync("agent", "list", "--agent", "oslo-1")).EnumerateArray().Any(agent =>
                agent.GetProperty("agent").GetString() == "lima-1" && agent.GetProperty("state").GetString() == "lost"),
            s_limit,
            "the silenced agent is removed from the view");

        await using ChildProgram stop = _home.Start(["lab", "stop", "--output", "quiet"]);
        Assert.Equal(s_agents, (await stop.WaitAsync(s_limit)).AssertSuccess().Output.Trim().Split('\n'));
        Assert.Empty(_home.ProcessIds());
        Assert.Empty(Directory.EnumerateFileSystemEntries(Path.Combine(_home.Folder, "state", "swarm")));
    }

    private async Task<JsonElement> JsonAsync(params string[] arguments) =>
        (await _home.RunAsync([.. arguments, "--output", "json"])).AssertSuccess().Json;
}
