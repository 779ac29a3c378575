using System.Text.Json;
using System.Xml.Linq;
using Swarm.Analysis.Traces;
using Swarm.Dashboard;
using Swarm.Dashboard.Graphs;
using Swarm.UnitTests.Cli;
using Xunit;

namespace Swarm.UnitTests.Dashboard;

/// <summary>Diagrams, their formats, and <c>swarm campaign graph</c>.</summary>
public sealed class GraphTests : IDisposable
{
    private const string Awkward = "a\"]; <b>&amp;\\N `x`";

    private readonly string _folder = Directory.CreateTempSubdirectory("swarm-graph-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public void Like_activities_collapse_into_one_node_without_loops()
    {
        Diagram diagram = Diagram.Collapsed(
            Traces.Of(("split", []), ("map-1", [0]), ("map-2", [0, 1]), ("merge", [1, 2])));
        Assert.Equal(["split", "map-*", "merge"], diagram.Nodes.Select(node => node.Label));
        Assert.Equal([(0, 1), (1, 2)], diagram.Edges);
    }

    [Fact]
    public void A_long_chain_of_distinct_kinds_collapses_into_stages()
    {
        Diagram diagram = Diagram.Collapsed(
            Traces.Of(Enumerable.Range(0, 10_000).Select(i => ($"step{i}", i == 0 ? [] : new[] { i - 1 }))));
        Assert.Equal((24, 23), (diagram.Nodes.Count, diagram.Edges.Count));
        Assert.Equal(10_000, diagram.Nodes.Sum(node => node.Members.Count));
        Assert.Equal("Stages 1–417", diagram.Nodes[0].Label);
    }

    [Fact]
    public void The_layout_runs_from_left_to_right_and_accepts_cycles_between_kinds()
    {
        CampaignTrace trace = Traces.Of(("a-1", []), ("b-1", [0]), ("a-2", [1]), ("b-2", [2]), ("alone", []));
        DiagramLayout layout = DiagramLayout.Of(Diagram.Expanded(trace));
        Assert.All(layout.Diagram.Edges, edge =>
            Assert.True(layout.Boxes[edge.From].X + layout.Boxes[edge.From].Width < layout.Boxes[edge.To].X));
        Assert.All(layout.Boxes, box => Assert.InRange(box.Y, 0, layout.Height - box.Height));
        Assert.Equal(2, DiagramLayout.Of(Diagram.Collapsed(trace)).Paths.Count);
    }

    [Fact]
    public async Task Names_stay_text_in_every_format()
    {
        CampaignTrace trace = Traces.Of((Awkward, []));
        Diagram diagram = Diagram.Expanded(trace);
        Assert.Contains("label=\"a\\\"]; <b>&amp;amp;\\\\N `x`\",", DiagramText.Dot(diagram, trace));
        Assert.Contains(
            "n0[\"a#34;#93;#59; #60;b#62;#38;amp#59;#92;N #96;x#96;\"]", DiagramText.Mermaid(diagram, trace));
        XElement svg = XElement.Parse(await Documents.SvgAsync(diagram, trace));
        Assert.Contains(Awkward, svg.Descendants(svg.Name.Namespace + "text").Select(text => text.Value));
    }

    [Fact]
    public async Task A_file_that_has_not_run_needs_no_agent()
    {
        CliRunner dot = new();
        Assert.Equal(0, await dot.RunAsync("campaign", "graph", Workflow()));
        Assert.StartsWith("digraph \"pair\" {", dot.Output);
        Assert.Contains("  n0 -> n1;\n", dot.Output);

        CliRunner json = new();
        Assert.Equal(0, await json.RunAsync("campaign", "graph", Workflow(), "--format", "mermaid", "-o", "json"));
        Assert.Contains("n0 --> n1", JsonElement.Parse(json.Output).GetProperty("graph").GetString());

        string svg = Path.Combine(_folder, "graph.svg");
        Assert.Equal(0, await new CliRunner().RunAsync("campaign", "graph", Workflow(), "--to", svg));
        Assert.Equal("svg", XElement.Load(svg).Name.LocalName);
    }

    [Theory]
    [InlineData("There is no file", "campaign", "graph", "missing.cs")]
    [InlineData("'--fromat' is not an option", "campaign", "graph", "last", "--fromat", "svg")]
    [InlineData("add --format", "campaign", "graph", "--to", "graph.png")]
    [InlineData("is a folder", "campaign", "report", "--to", ".")]
    [InlineData("There is no folder", "campaign", "report", "--to", "missing/report.html")]
    [InlineData("--port must be", "dashboard", "--port", "70000")]
    public async Task Bad_arguments_are_refused_before_an_agent_is_needed(string message, params string[] arguments)
    {
        CliRunner cli = new();
        Assert.Equal(2, await cli.RunAsync(arguments));
        Assert.Contains(message, cli.Error);
    }

    private string Workflow()
    {
        string file = Path.Combine(_folder, "pair.json");
        File.WriteAllText(file, """
            {"name": "pair", "schemaVersion": "1.5", "workflow": {"specification": {"files": [], "tasks": [
              {"name": "first", "id": "first", "parents": [], "children": ["second"]},
              {"name": "second", "id": "second", "parents": ["first"], "children": []}]}}}
            """);
        return file;
    }
}
