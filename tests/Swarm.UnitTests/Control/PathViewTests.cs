using System.Xml.Linq;
using Swarm.Agent.Control.Health;
using Swarm.Analysis.Network;
using Swarm.Cli.Output;
using Swarm.Cli.Overlay;
using Swarm.Protocol.Rpc;
using Swarm.Sdk.Views;
using Swarm.Sdk.Wire;
using Xunit;
using HealthFinding = Swarm.Protocol.V1.HealthFinding;
using NetworkPath = Swarm.Protocol.V1.NetworkPaths.Types.Path;
using NetworkPaths = Swarm.Protocol.V1.NetworkPaths;

namespace Swarm.UnitTests.Control;

/// <summary>The findings, tables and pictures that are made of the agents' paths.</summary>
public sealed class PathViewTests
{
    private static readonly string[] s_three = ["edge", "hpc", "hub"];
    private static readonly string[] s_many = [.. Enumerable.Range(1, 249).Select(i => $"node-{i:000}"), "hub"];

    [Fact]
    public void Direct_paths_give_no_finding() => Assert.Empty(Check(Of(s_three, (_, _) => Path("direct"))));

    [Theory]
    [InlineData(1, true, "the link between edge and hpc is broken; traffic goes through hub")]
    [InlineData(60, false, "the link between edge and hpc is broken; traffic goes through hub")]
    [InlineData(3600, true, "edge has no direct link with hpc; traffic goes through hub")]
    public void A_link_that_broke_is_a_problem_for_an_hour(int seconds, bool isNote, string what)
    {
        HealthFinding finding = Assert.Single(Check(WithPair(Path("relayed", wasDirect: true, seconds))));

        Assert.Equal((what, isNote), (finding.What, finding.IsNote));
    }

    [Fact]
    public void A_pair_without_a_path_is_a_problem_also_if_one_suspects_the_other()
    {
        HealthFinding finding = Assert.Single(Check(WithPair(Path("none")), suspected: "hpc"));

        Assert.Equal(("there is no path between edge and hpc", false), (finding.What, finding.IsNote));
        Assert.Empty(Check(WithPair(Path("none", seconds: 1))));
    }

    [Fact]
    public void An_agent_that_nobody_reaches_is_one_problem_unless_it_is_reported_as_down()
    {
        NetworkPaths network = Of(s_three, (_, to) => Path(to == "hpc" ? "none" : "direct"));

        Assert.Equal("there is no path between hpc and each of edge and hub", Assert.Single(Check(network)).What);
        Assert.Empty(Check(network, suspected: "hpc"));
    }

    [Fact]
    public void A_full_forwarder_is_a_problem()
    {
        NetworkPaths network = WithPair(Path("direct"));
        network.Agents[2].IsForwardingFull = true;

        Assert.True(Assert.Single(Check(network)) is { Subject: "hub", IsNote: false });
    }

    [Fact]
    public void Hundreds_of_hosts_that_only_dial_out_share_a_note_and_fit_a_message_a_screen_and_a_picture()
    {
        NetworkPaths network = Of(s_many, (from, to) =>
            Path(to == "hub" || (from, to) == ("hub", "") ? "direct" : from == "hub" ? "reversed" : "relayed"));
        HealthFinding finding = Assert.Single(Check(network));
        Assert.Equal("node-001, node-002, node-003 and 246 more can only dial out, to hub", finding.What);
        Assert.True(finding.IsNote);

        network.Paths[^2].WasDirect = true;
        NetworkPaths sent = PathReports.Truncate(network);
        NetworkReport report = HealthClient.Read(sent);
        Grid grid = new Report().WithPaths(report, s_many, OutputForm.Table)
            .Parts.OfType<ReportPart.Table>().First().Grid;
        string[] lines =
            [.. new TableLayout(grid, 80).Lines.Select(line => string.Concat(line.Select(one => one.Text)))];

        Assert.InRange(sent.CalculateSize(), 1, GuardedMethod.MaxMessageBytes);
        Assert.Equal("250 direct, 249 reversed, 62001 relayed", report.Summary);
        Assert.InRange(lines.Length, 2, 30);
        Assert.All(lines, line => Assert.InRange(line.Length, 1, 80));
        Assert.Contains(lines, line => line.Contains("node-249") && line.Contains("reversed"));
        Assert.Contains("of 62500 paths are drawn", XElement.Parse(PathPicture.Draw(report)).Value);
    }

    [Fact]
    public void Many_broken_links_give_few_findings()
    {
        HealthFinding[] findings = Check(Of(s_many[..30], (_, _) => Path("relayed", wasDirect: true)));

        Assert.Equal(6, findings.Length);
        Assert.DoesNotContain(findings, finding => finding.IsNote);
    }

    [Fact]
    public void A_member_speaks_only_for_itself_and_an_old_one_says_nothing()
    {
        NetworkPaths claimed = WithPair(Path("direct"));
        claimed.Paths.Insert(0, new NetworkPath
        {
            From = "hub",
            To = "hpc",
            Kind = "relayed",
            Via = { "<script>", "hub" },
            DirectFailure = "\e[2J" + new string('x', 5000),
            SentBytes = long.MaxValue,
            ReceivedBytes = -1,
        });
        claimed.Paths.Add([new() { To = "\e[2J", Kind = "direct" }, new() { To = "other", Kind = "\e[2J" }]);

        NetworkPaths valid = PathReports.Validate("edge", claimed);

        Assert.Equal("edge", Assert.Single(valid.Agents).Name);
        Assert.Equal(["edge hpc", "edge hub", "edge "], valid.Paths.Select(path => $"{path.From} {path.To}"));
        Assert.True(valid.Paths[0] is { Via: ["hub"], SentBytes: < long.MaxValue / 2, ReceivedBytes: 0 });
        Assert.Matches(@"^\P{Cc}{1,200}$", valid.Paths[0].DirectFailure);
        Assert.Empty(PathReports.Validate("old", null).Agents);
    }

    private static NetworkPath Path(string kind, bool wasDirect = false, int seconds = 60) => new()
    {
        Kind = kind,
        Via = { kind == "relayed" ? ["hub"] : Array.Empty<string>() },
        WasDirect = wasDirect,
        AgeMicros = seconds * 1_000_000L,
    };

    private static NetworkPaths WithPair(NetworkPath path) =>
        Of(s_three, (from, to) => from != "hub" && to is "edge" or "hpc" ? path : Path("direct"));

    private static NetworkPaths Of(string[] names, Func<string, string, NetworkPath> pathOf) => PathReports.Merge(
    [
        .. names.Select(name => PathReports.Validate(name, new NetworkPaths
        {
            Agents = { new NetworkPaths.Types.Agent() },
            Paths = { names.Append("").Select(to => new NetworkPath(pathOf(name, to)) { To = to }) },
        })),
    ]);

    private static HealthFinding[] Check(NetworkPaths network, string suspected = "") =>
        [.. LinkChecks.Of(network, network.Agents.ToDictionary(one => one.Name, one => one.Name != suspected))];
}
