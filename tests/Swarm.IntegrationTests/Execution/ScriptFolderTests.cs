using Swarm.IntegrationTests.Staging;
using Swarm.Model;
using Xunit;

namespace Swarm.IntegrationTests.Execution;

/// <summary>The names of an activity's folders, as its scripts see them.</summary>
public sealed class ScriptFolderTests : IAsyncLifetime
{
    private readonly TestNet _net = TestNet.Create();
    private readonly TestSite _site;

    public ScriptFolderTests() => _site = _net.Add("alpha");

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public async ValueTask DisposeAsync() => await _net.DisposeAsync();

    [Theory]
    [InlineData("scan")]
    [InlineData("images")]
    public async Task A_script_file_fills_its_output_folder_and_keeps_its_text(string name)
    {
        _site.Write("s.sh", "mkdir -p @outputdir; echo @outputdir > '@outputdir/x'");

        OutputManifest made = await _site.Succeed(Orders.Single(Leaving(name, "sh s.sh").Reads("alpha://s.sh")));

        OutputFile file = Assert.Single(made.Files!);
        Assert.Equal(("images/x", Digest.Of("@outputdir\n"u8)), (file.Path, file.Digest));
    }

    [Fact]
    public async Task Two_writers_of_a_folder_may_leave_the_same_file()
    {
        CampaignGraph graph = Orders.Graph(
            [],
            Leaving("a", "echo 1 | tee @outputdir/a @outputdir/same"),
            Leaving("b", "echo 1 | tee @outputdir/b @outputdir/same"),
            Orders.Sh("use", "ls images > n", "alpha://n").Reads("activity://a", "activity://b") with
            {
                Environment = new Dictionary<string, string> { ["SWARM_PATH_INPUTS"] = "2" },
            });
        OutputManifest a = await _site.Succeed(Orders.Of(graph, "a")), b = await _site.Succeed(Orders.Of(graph, "b"));

        await _site.Succeed(Orders.Of(graph, "use", 1, ("a", _site.Agent, a), ("b", _site.Agent, b)));

        Assert.Equal("a\nb\nsame\n", _site.Read("n"));
    }

    [Fact]
    public async Task A_script_that_replaces_the_link_fails()
    {
        ActivitySpec spec = Leaving("scan", "rm -r @outputdir; mkdir @outputdir; echo > @outputdir/x");

        Assert.Contains("in place of the link", (await _site.Fail(Orders.Single(spec))).Message);
    }

    [Fact]
    public async Task A_pattern_matches_no_link()
    {
        ActivitySpec spec = Orders.Sh("make", "touch @outputdir/x @workingdir/y @agentdir/make/z");

        OutputManifest made = await _site.Succeed(Orders.Single(spec with { OutputPatterns = [new("*")] }));

        Assert.Equal(["x", "y", "z"], made.Files!.Select(file => file.Path));
    }

    [Fact]
    public async Task An_unmentioned_folder_has_no_link_and_an_empty_one_is_warned_of()
    {
        ActivityOutcome outcome = await _site.Start(Orders.Single(Leaving("scan", "test -z \"$(ls -A)\"")));

        Assert.StartsWith(
            "it left no file", Assert.IsType<ActivityOutcome.Succeeded>(outcome).Warning, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_input_is_also_where_its_producer_wrote_it()
    {
        CampaignGraph graph = Orders.Graph(
            [],
            Leaving("scan", "seq 1000000 > @outputdir/x"),
            Orders.Sh("use", "wc -l $(find @agentdir/images -type f) > n", "n").Reads("activity://scan/images"));
        OutputManifest made = await _site.Succeed(Orders.Of(graph, "scan"));

        await _site.Succeed(Orders.Of(graph, "use", 1, ("scan", _site.Agent, made)));

        Assert.Equal("1000000 @agentdir/images/x\n", _site.Read($"campaigns/{graph.Id}/use/n"));
    }

    private static ActivitySpec Leaving(string name, string line) =>
        Orders.Sh(name, line, "@agentdir/images") with { OutputDirectory = DataRef.Parse("@agentdir/images") };
}
