using Swarm.Model;
using Swarm.Sdk;
using Swarm.Sdk.Authoring;
using Xunit;

namespace Swarm.UnitTests.Sdk;

/// <summary>Output folders, and inputs that name the path at which another activity wrote.</summary>
public sealed class FolderTests
{
    private readonly Campaign _campaign = new("folders");

    [Theory]
    [InlineData("@agentdir/images", "", "@agentdir/images")]
    [InlineData("out/models", "", "@workingdir/out/models")]
    [InlineData("@workingdir", "", "* .*")]
    [InlineData("o", "x", "x")]
    [InlineData("o", "@outputdir/ @agentdir/x", "@workingdir/o @agentdir/x")]
    public async Task The_output_folder_is_the_output_unless_others_are_declared(
        string folder, string declared, string expected)
    {
        Add("make").LeavesIn(folder).Writes(declared.Split(' ', StringSplitOptions.RemoveEmptyEntries));

        ActivitySpec spec = await LastAsync();

        Assert.Equal(
            expected.Split(' '),
            spec.Outputs.Select(one => one.ToString()).Concat(spec.OutputPatterns.Select(one => one.Glob)));
    }

    [Theory]
    [InlineData("@agentdir/images", "@agentdir/images", "make/images=images")]
    [InlineData("@agentdir/images", "@agentdir/images/sub/x", "make/images/sub/x=x")]
    [InlineData("@agentdir/all/a/x", "@agentdir/all", "make/x=all/a/x")]
    [InlineData("models", "@agentdir/make/models", "make/models=models")]
    [InlineData("@workingdir/models", "@workingdir/models", "make/models=models")]
    [InlineData("@agentdir/use/x", "@workingdir/x", "make/x=x")]
    public async Task A_path_is_read_from_its_writer_and_remains_a_result(string written, string read, string expected)
    {
        Add("make").Writes(written);
        _campaign.Step("use").Run("tool", new StepFolder(read)["y"]).Reads(read);

        CampaignGraph graph = (await _campaign.FreezeAsync(default)).Graph;

        Assert.Equal(expected, InputsOf(graph.Activities[1]));
        Assert.Equal($"@workingdir/{RefPath.BaseName(read)}/y", graph.Activities[1].Arguments[1]);
        Assert.Empty(ResultLayout.Of(graph, 0, hasEnded: true).Read);
    }

    [Theory]
    [InlineData("@agentdir/state.txt")]
    [InlineData("@workingdir/out")]
    public async Task The_last_upstream_writer_counts(string path)
    {
        Add("first").Writes(path);
        Activity second = Add("second").Reads(path).Writes(path);
        Add("later").After(second).Writes(path);
        Activity between = Add("between").After(second);
        Add("use").After(between).Reads(new Input(path, "in"));

        Assert.Equal($"second/{RefPath.BaseName(path)}=in", InputsOf(await LastAsync()));
    }

    [Fact]
    public async Task A_folder_that_a_sweep_fills_is_gathered()
    {
        Add("one").LeavesIn("@agentdir/images");
        Add("two").LeavesIn("@agentdir/images");
        Add("three").LeavesIn("@agentdir/tables").WritesMatching("*.csv");
        Add("use").Reads("@agentdir/images", "@agentdir/tables");

        Assert.Equal("one= two= three=tables", InputsOf(await LastAsync()));
    }

    [Fact]
    public async Task A_folder_is_gathered_with_the_folders_that_others_write_in_it()
    {
        Add("one").LeavesIn("@agentdir/images");
        Add("two").LeavesIn("@agentdir/images/small");
        Add("use").Reads("@agentdir/images");

        Assert.Equal("one/images=images two/small=images/small", InputsOf(await LastAsync()));
    }

    [Fact]
    public async Task A_reader_that_cannot_fetch_still_waits_for_the_writers_that_do_not_wait_for_it()
    {
        Add("one").LeavesIn("@agentdir/images");
        Add("two").LeavesIn("@agentdir/images");
        Add("last").LeavesIn("@agentdir/images").After(Add("use").Reads("@agentdir/images/x"));

        Assert.Equal(["one", "two"], (await LastAsync()).After);
    }

    [Fact]
    public async Task A_body_reads_an_outer_path_and_what_cannot_be_fetched_is_warned_of()
    {
        Activity list = Add("list").Writes("list.txt", "@agentdir/shared");
        Add("make").After(list).Writes("@agentdir/ref", "@agentdir/shared");
        Activity each = _campaign.ForEachLine("each", list.Output["list.txt"], (body, _) =>
            body.Step("part").Run("true").Reads("@agentdir/ref").LeavesIn("@agentdir/parts"));
        Add("use").After(each).Reads("@agentdir/parts", "@agentdir/shared", "@agentdir/none");

        FrozenCampaign frozen = await _campaign.FreezeAsync(default);

        ActivitySpec generator = frozen.Graph.Activities[2];
        Assert.Contains("make", generator.After);
        Assert.Equal("make/ref=ref", InputsOf(generator.Expansion!.Body!.Activities[0]));
        Assert.All(frozen.Graph.Activities[^1].Inputs, input => Assert.Single(
            frozen.Warnings, warning => warning.Contains($"'{input.Ref}' only", StringComparison.Ordinal)));
    }

    private static string InputsOf(ActivitySpec spec) =>
        string.Join(' ', spec.Inputs.Select(input => $"{input.Ref.ToString()["activity://".Length..]}={input.Name}"));

    private Activity Add(string name) => _campaign.Step(name).Run("true");

    private async Task<ActivitySpec> LastAsync() => (await _campaign.FreezeAsync(default)).Graph.Activities[^1];
}
