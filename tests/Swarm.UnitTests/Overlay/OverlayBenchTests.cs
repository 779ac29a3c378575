using System.Text.Json;
using System.Xml.Linq;
using Swarm.Core.Primitives;
using Swarm.Core.Topology;
using Swarm.Overlay;
using Swarm.Overlay.Builders;
using Swarm.Overlay.Evaluation;
using Swarm.UnitTests.Cli;
using Xunit;

namespace Swarm.UnitTests.Overlay;

public sealed class OverlayBenchTests : IDisposable
{
    private const string Four = "site,A,B,C,D\nA,0,10,20,40\nB,10,0,30,50\nC,20,30,0,15\nD,40,50,15,0\n";

    private readonly string _file = Path.GetTempFileName();

    public void Dispose() => File.Delete(_file);

    [Fact]
    [Trait("Tier", "Full")]
    public async Task The_command_compares_all_builders()
    {
        await File.WriteAllTextAsync(_file, Four);
        CliRunner swarm = new();

        int code = await swarm.RunAsync("overlay", "bench", _file, "--n", "40", "--k", "3", "--output", "json");

        Assert.Equal((0, ""), (code, swarm.Error));
        JsonElement report = JsonElement.Parse(swarm.Output);
        JsonElement[] rows = [.. report.GetProperty("builders").EnumerateArray()];
        Assert.Equal(OverlayBench.Builders, rows.Select(row => row.GetProperty("builder").GetString()));
        Assert.All(rows, row => Assert.InRange(Permille(row), 1000, 10_000));
        Assert.Equal(rows.Min(Permille), Permille(rows[^1]));
        Assert.Equal(2, report.GetProperty("churn").GetArrayLength());

        static int Permille(JsonElement row) => row.GetProperty("ratioPermille").GetInt32();
    }

    [Fact]
    public async Task The_svg_has_each_link_once_and_every_node()
    {
        await File.WriteAllTextAsync(_file, Four.Replace("A", "A&\"", StringComparison.Ordinal));
        string picture = _file + ".svg";
        try
        {
            Assert.Equal(0, await new CliRunner().RunAsync(
                "overlay", "bench", _file, "--n", "12", "--k", "2", "--builders", "random", "--svg", picture));

            XElement[] drawn = [.. XDocument.Load(picture).Root!.Elements()];
            Assert.Equal(12, drawn.Count(element => element.Name.LocalName == "circle"));
            string[] links = [.. drawn.Where(IsThinLine).Select(link => link.Attribute("d")!.Value)];
            Assert.InRange(links.Length, 12, 24);
            Assert.Equal(links.Length, links.Distinct().Count());
            Assert.Contains(drawn, element => element.Value == "A&\"-1");
        }
        finally
        {
            File.Delete(picture);
        }

        static bool IsThinLine(XElement element) =>
            element.Name.LocalName == "path" && element.Attribute("stroke-width")!.Value == "1";
    }

    [Theory]
    [InlineData("--builders random,best", "There is no builder 'best'")]
    [InlineData("--k 99", "99 rings is out of range")]
    [InlineData("--n 1", "1 nodes is out of range")]
    [InlineData("--steps -5", "-5 steps is out of range")]
    public async Task Invalid_options_are_refused_with_the_reason(string flags, string reason)
    {
        await File.WriteAllTextAsync(_file, Four);
        CliRunner swarm = new();

        Assert.Equal(2, await swarm.RunAsync(["overlay", "bench", _file, .. flags.Split(' ')]));
        Assert.Contains(reason, swarm.Error);
        Assert.Empty(swarm.Output);
    }

    [Fact]
    public async Task A_wrong_matrix_is_refused_with_all_its_problems()
    {
        await File.WriteAllTextAsync(_file, Four.Replace("0,30", "0,NaN", StringComparison.Ordinal));
        CliRunner swarm = new();

        Assert.Equal(2, await swarm.RunAsync("overlay", "bench", _file));
        Assert.Contains("'B' to 'C' is missing", swarm.Error);
    }

    [Fact]
    public void Survivors_stay_connected_when_a_fifth_of_the_nodes_fails()
    {
        Rng rng = new(1);
        LatencyMatrix latencies = new(100, (_, _) => 1 + (int)rng.Below(100));
        BuiltOverlay built = OverlayBuilders.All(2_000).Single(one => one.Name == "search").Build(latencies, 4, rng);

        Assert.Equal(20, OverlayChurn.Survived(built.Graph, 20, rng));
    }
}
