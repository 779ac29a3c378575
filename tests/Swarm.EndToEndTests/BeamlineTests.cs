using System.Globalization;
using System.Text.Json;
using Xunit;

namespace Swarm.EndToEndTests;

/// <summary>The facility and federated campaigns, through the scripts that their READMEs name.</summary>
[Trait("Tier", "Full")]
public sealed class BeamlineTests
{
    private static readonly TimeSpan s_limit = TimeSpan.FromMinutes(8);

    // The first script builds the tool, and the second is given that build.
    private static string? s_tool;

    [RequiresTool("nats-server")]
    public async Task The_scan_is_steered_by_its_results_and_survives_the_loss_of_an_edge_agent()
    {
        await using TestHome home = new();

        CommandResult run = await RunAsync(home, "facility", "--frames", "14", "--kill-edge", "3");

        string[][] frames = Table(home, "frames.csv");
        Assert.Equal(14, frames.Length);
        Assert.Contains(frames, frame => frame[3] == "0");
        Assert.All(frames.Zip(frames.Skip(1)), pair => Assert.Equal(
            pair.First[3] == "0", (pair.First[1], pair.First[2]) == (pair.Second[1], pair.Second[2])));
        Assert.Contains("Killed the agent edge-", run.Output, StringComparison.Ordinal);
        Assert.Matches(@"classified correctly +(\d+) of \1\n", run.Output);
        Assert.Matches(@"overlap with truth +[5-9]\d %", run.Output);
    }

    [RequiresTool("nats-server")]
    public async Task The_shared_model_beats_the_local_ones_despite_a_poisoned_or_dead_beamline_and_no_frame_moves()
    {
        await using TestHome home = new();

        CommandResult run = await RunAsync(home, "federated", "honest", "poisoned", "dead");

        double[] alone = [.. Table(home, "honest/models.csv").Skip(1).Select(Accuracy)];
        Assert.Equal(3, alone.Length);
        Assert.All(["honest", "poisoned", "dead"], (string scenario) =>
        {
            Assert.InRange(Accuracy(Table(home, $"{scenario}/models.csv")[0]), alone.Max(), 1);
            Assert.InRange(Table(home, $"{scenario}/rounds.csv").Length, 3, 29);
        });
        Assert.All(Table(home, "poisoned/rounds.csv").Skip(1), round => Assert.Equal("east north", round[1]));
        Assert.Equal("east north west", Table(home, "dead/rounds.csv")[1][1]);
        Assert.Equal(["shared", "east alone", "north alone"], Table(home, "dead/models.csv").Select(row => row[0]));

        // A file moves whole, and everything that an agent fetched is smaller than one beamline's frames.
        long frames = new FileInfo(home.File("example/state/swarm/north/data/frames.bin")).Length;
        Assert.All(["north", "east"], (string agent) => Assert.InRange(
            JsonElement.Parse(File.ReadAllText(home.File($"example/results/transfers-{agent}.json")))
                .EnumerateArray().Sum(link => link.GetProperty("bytes").GetInt64()),
            1,
            frames - 1));
        Assert.Equal(3, run.Output.Split(" 0 copies at other agents").Length - 1);
    }

    private static async Task<CommandResult> RunAsync(TestHome home, string campaign, params string[] arguments)
    {
        await using ChildProgram run = ChildProgram.Start(
            [Path.Combine(SwarmBinary.Repository, "campaigns", campaign, "run.sh"), .. arguments],
            [
                .. home.Variables, .. TestPrograms.BuildVariables, new("RUN_HOME", home.File("example")),
                new("SWARM", Path.Combine(SwarmBinary.Folder, "swarm")), new("BEAMLINE", s_tool),
            ]);
        CommandResult result = (await run.WaitAsync(s_limit)).AssertSuccess();
        s_tool = Path.Combine(SwarmBinary.Repository, "artifacts", "beamline", "beamline");
        return result;
    }

    private static string[][] Table(TestHome home, string name) =>
        [.. File.ReadLines(home.File($"example/results/{name}")).Skip(1).Select(line => line.Split(','))];

    private static double Accuracy(string[] row) => double.Parse(row[^1], CultureInfo.InvariantCulture);
}
