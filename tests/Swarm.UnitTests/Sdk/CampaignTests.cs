using Swarm.Model;
using Swarm.Sdk;
using Swarm.Sdk.Authoring;
using Xunit;

namespace Swarm.UnitTests.Sdk;

/// <summary>Building and validating campaigns with the SDK.</summary>
public sealed class CampaignTests : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("swarm-ut-");

    private string File => Path.Combine(_folder.FullName, "campaign.cs");

    public void Dispose() => _folder.Delete(recursive: true);

    [Fact]
    public async Task Freezes_the_campaign_of_the_documentation()
    {
        Campaign campaign = new("mosaic", file: File);
        Activity images = campaign
            .Step("project").Run("B://project.sh", "sky.fits")
            .Reads("rsync://archive/m17/sky.fits")
            .Writes("@agentdir/images")
            .Needs(cores: 2, memory: "1.5 GiB").Retry(3).Within(TimeSpan.FromMinutes(20));
        Activity picture = campaign
            .Step("shrink").Run("B://shrink.sh")
            .Reads(images.Output)
            .WorksIn("@agentdir/scratch")
            .Writes("@agentdir/m17.jpg")
            .On("tag:viz").Env("OMP_NUM_THREADS", "1");
        campaign.Step("tell").Run("A://tell.sh").After(picture);

        CampaignGraph graph = (await campaign.FreezeAsync(CancellationToken.None)).Graph;

        ActivitySpec project = graph.Activities[0];
        Assert.Equal(["./project.sh", "sky.fits"], project.Arguments);
        Assert.Equal(
            [
                new ActivityInput(DataRef.Parse("B://project.sh"), "project.sh", Executable: true),
                new ActivityInput(DataRef.Parse("rsync://archive/m17/sky.fits"), "sky.fits"),
            ],
            project.Inputs);
        Assert.Equal(new Resources(2000, 3L << 29), project.Resources);
        Assert.Equal(3, project.Retries);
        ActivitySpec shrink = graph.Activities[1];
        Assert.Contains(new ActivityInput(new DataRef.Output("project", ""), ""), shrink.Inputs);
        Assert.Equal(new Placement(Tag: "viz"), shrink.Placement);
        Assert.Equal("1", shrink.Environment["OMP_NUM_THREADS"]);
        Assert.Equal([0], graph.Parents(1).ToArray());
        Assert.Equal([1], graph.Parents(2).ToArray());
    }

    [Fact]
    public async Task Inputs_can_have_other_names()
    {
        Campaign campaign = new("c", file: File);
        Activity one = campaign.Step("one").Run("true").Writes("model.json");
        Activity two = campaign.Step("two").Run("true").Writes("model.json");
        campaign.Step("three").Run("true").Reads(one.Output["model.json"].As("one.json"), two.Output["model.json"]);

        CampaignGraph graph = (await campaign.FreezeAsync(CancellationToken.None)).Graph;

        Assert.Equal(["one.json", "model.json"], graph.Activities[2].Inputs.Select(input => input.Name));
    }

    [Fact]
    public async Task A_transfer_runs_where_it_publishes()
    {
        Campaign campaign = new("c", file: File);
        Activity made = campaign.Step("make").Run("true").Writes("a");
        campaign.Transfer("publish", from: made.Output, to: "repository://published");

        ActivitySpec publish = (await campaign.FreezeAsync(CancellationToken.None)).Graph.Activities[1];

        Assert.Equal("transfer", publish.Plugin);
        Assert.Equal(new Placement(Agent: "repository"), publish.Placement);
    }

    [Fact]
    public async Task Local_files_and_folders_are_bundled()
    {
        Write("run.sh", "#!/bin/sh\n", executable: true);
        Write("data/a.txt", "a");
        Write("data/deep/b.txt", "b");
        Write("other.txt", "not read by anybody");
        Campaign campaign = new("c", file: File);
        campaign.Step("run").Run("./run.sh", "data").Reads("./data");

        FrozenCampaign frozen = await campaign.FreezeAsync(CancellationToken.None);

        Assert.Equal(["data/a.txt", "data/deep/b.txt", "run.sh"], frozen.Graph.Files.Select(file => file.Path));
        Assert.Equal([false, false, true], frozen.Graph.Files.Select(file => file.Executable));
        Assert.Equal(Digest.Of("b"u8), frozen.Graph.Files[1].Digest);
        Assert.Equal(10, frozen.Graph.Files[2].SizeBytes);
    }

    [Fact]
    public async Task All_problems_are_reported_together()
    {
        Campaign campaign = new("c", id: "No Id", file: File);
        Campaign other = new("other", file: File);
        Activity stranger = other.Step("stranger").Run("true");
        Activity a = campaign.Step("a").Run("tool", null);
        Activity b =
            campaign.Step("b").Run("true").Reads("../up", "/abs", "missing.txt").After(a, stranger).Writes("b");
        a.Reads(b.Output).Writes("a");
        campaign.Step("other").Run("true").Needs(cores: -1, memory: "2 loaves").On("two words").Env("X", $"{a.Output}");
        campaign.Noop("b");
        campaign.Step("c").Bash($"cat {b.Output}").Writes("@nowhere/x");

        CampaignInvalidException wrong = await Assert.ThrowsAsync<CampaignInvalidException>(
            () => campaign.FreezeAsync(CancellationToken.None));

        string all = string.Join('\n', wrong.Problems);
        string[] expected =
        [
            "'No Id' is not a valid campaign id", "activity 'a': its argument after 'tool' is null",
            "'../up' leaves its root",
            "'/abs' is an absolute path", "'missing.txt', which is not beside the campaign file",
            "comes after 'stranger', an activity of another campaign", "its name is taken by another activity",
            "it needs -1 cores", "'2 loaves' is not a valid memory size", "'two words' is not a valid placement",
            "names no folder",
            "is in a position where it cannot be replaced by a path", "the dependencies form a cycle: ",
        ];
        Assert.All(expected, words => Assert.Contains(words, all));
        Assert.Equal(1, all.Split('\n').Count(line => line.Contains("cycle")));
    }

    [Fact]
    public async Task Colliding_input_names_are_reported_before_dispatch()
    {
        Campaign campaign = new("c", file: File);
        Activity[] sweep = [.. Enumerable.Range(1, 3).Select(
            i => campaign.Step($"s{i}").Run("true").Writes("e.txt", "log"))];
        campaign.Step("gather").Run("true").Reads([.. sweep.Select(one => (Input)one.Output)]);

        CampaignInvalidException wrong = await Assert.ThrowsAsync<CampaignInvalidException>(
            () => campaign.FreezeAsync(CancellationToken.None));

        Assert.Equal(
            "activity 'gather': it gets 'e.txt' from 'activity://s1' and from 'activity://s2'; give each a folder of "
                + "its own, as in .Reads(other.Output.As(other.Name))",
            Assert.Single(wrong.Problems).ToString());
    }

    [Fact]
    public async Task Colliding_outputs_can_be_gathered_in_separate_folders()
    {
        Campaign campaign = new("c", file: File);
        Activity a = campaign.Step("a").Run("true").Writes("e.txt", "models");
        Activity b = campaign.Step("b").Run("true").Writes("e.txt", "models");
        campaign.Step("files").Run("true").Reads(a.Output.As(a.Name), b.Output.As(b.Name));
        campaign.Step("folders").Run("true").Reads(a.Output["models"], b.Output.As("b"));

        FrozenCampaign frozen = await campaign.FreezeAsync(CancellationToken.None);

        Assert.Equal(4, frozen.Graph.Activities.Count);
    }

    [Fact]
    public async Task The_same_campaign_is_the_same_bytes_and_a_new_one_has_a_new_id()
    {
        FrozenCampaign first = await Make("fixed").FreezeAsync(CancellationToken.None);
        FrozenCampaign second = await Make("fixed").FreezeAsync(CancellationToken.None);
        FrozenCampaign third = await Make(null).FreezeAsync(CancellationToken.None);

        Assert.Equal(first.Bytes.ToArray(), second.Bytes.ToArray());
        Assert.NotEqual("fixed", third.Graph.Id.Text);
    }

    [Fact]
    public async Task A_map_has_an_element_for_each_combination_and_a_script_is_read()
    {
        Campaign campaign = new("grid", file: File);
        campaign.Step("map").Run("train", "--s={sigma}", "{name}").By("map").ForEach("sigma", [0.5, 1])
            .ForEach("name n", ["a 1", "b 2"]);
        campaign.Step("select").Python("B://tools/select.py", "--metric", "loss");
        campaign.Step("score").Plugin("function", "scores/scores.dll", "Beam.Scores.Of", 2.5, true);

        IReadOnlyList<ActivitySpec> specs = (await campaign.FreezeAsync(CancellationToken.None)).Graph.Activities;

        Assert.Equal("sigma\tname\tn\n0.5\ta\t1\n0.5\tb\t2\n1\ta\t1\n1\tb\t2", specs[0].Options["each"]);
        Assert.Equal(["./select.py", "--metric", "loss"], specs[1].Arguments);
        Assert.Equal("select.py", Assert.Single(specs[1].Inputs).Name);
        Assert.Equal(["scores/scores.dll", "Beam.Scores.Of", "2.5", "true"], specs[2].Arguments);
    }

    [Fact]
    public async Task The_folders_of_a_step_reach_its_agent_as_references_and_their_names_as_text_do_not()
    {
        Campaign campaign = new("c", file: File);
        campaign.Step("run").Run("cp", StepFile.AgentDir["a b"], StepFile.WorkingDir, StepFile.OutputDir["d"]["x"]);
        campaign.Step("bash").Bash($"cp {StepFile.AgentDir["a b"]} {StepFile.OutputDir}");

        IReadOnlyList<ActivitySpec> specs = (await campaign.FreezeAsync(CancellationToken.None)).Graph.Activities;

        Assert.Equal(["cp", "@agentdir/a b", "@workingdir", "@outputdir/d/x"], specs[0].Arguments);
        Assert.Equal([$"{Campaign.StrictMode}cp '@agentdir/a b' @outputdir"], specs[1].Arguments);
        campaign.Step("text").Run("echo", "@outputdir");
        CampaignInvalidException wrong = await Assert.ThrowsAsync<CampaignInvalidException>(
            () => campaign.FreezeAsync(CancellationToken.None));
        Assert.Contains("pass StepFile.AgentDir, WorkingDir or OutputDir", wrong.Message);
    }

    [Theory]
    [InlineData("a\nb")]
    [InlineData("a\tb")]
    public async Task A_map_value_with_a_newline_or_tab_is_refused(string value)
    {
        Campaign campaign = new("grid", file: File);
        campaign.Step("map").Run("train", "{name}").By("map").ForEach("name", ["x", value]);

        CampaignInvalidException wrong = await Assert.ThrowsAsync<CampaignInvalidException>(
            () => campaign.FreezeAsync(CancellationToken.None));

        Assert.Contains("has a line break or a tab in it", Assert.Single(wrong.Problems).ToString());
    }

    private Campaign Make(string? id)
    {
        Campaign campaign = new("c", id, File);
        campaign.Step("a").Run("true").With("x", "1").With("y", "2");
        return campaign;
    }

    private void Write(string path, string text, bool executable = false)
    {
        string full = Path.Combine(_folder.FullName, path);
        Directory.CreateDirectory(Path.GetDirectoryName(full)!);
        System.IO.File.WriteAllText(full, text);
        if (executable && !OperatingSystem.IsWindows())
        {
            System.IO.File.SetUnixFileMode(full, UnixFileMode.UserRead | UnixFileMode.UserExecute);
        }
    }
}
