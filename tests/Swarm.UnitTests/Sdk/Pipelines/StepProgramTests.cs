using Swarm.Cli.Campaign;
using Swarm.Model;
using Swarm.Sdk;
using Swarm.Sdk.Authoring;
using Xunit;
using static Swarm.Sdk.StepFile;
using static Swarm.UnitTests.Sdk.Pipelines.PipelineFolder;

namespace Swarm.UnitTests.Sdk.Pipelines;

/// <summary>A step's program or Python script declares its files as a Bash script does, without a shell.</summary>
public sealed class StepProgramTests : IDisposable
{
    private readonly PipelineFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Each_value_is_one_argument_and_each_file_is_declared()
    {
        Campaign campaign = _folder.Start();
        UserFile reads = new(_folder.Write("data/reads.fq"));
        Activity[] parts = [.. "ab".Select(key => campaign.Step("part", key).Run("make", Out("x")))];
        campaign.Step("all", "S1").Run(
            "tool", "a b;$(x)'", "", 0.00001, true, TimeSpan.FromMinutes(2), parts, IfGiven("-R", reads),
            IfGiven("-T", null), Result("S1/all.txt"), Log("S1/log"), Out("-dash"));

        ActivitySpec spec = (await GraphOf(campaign)).Activities[^1];

        Assert.Equal(("all-S1", "all", "shell"), (spec.Name, spec.Step, spec.Plugin));
        Assert.Empty(spec.Options);
        Assert.Equal(
            [
                "tool", "a b;$(x)'", "", "0.00001", "true", "120", "in/part-a/x", "in/part-b/x", "-R", "in/reads.fq",
                "all.txt", "log", "./-dash",
            ],
            spec.Arguments);
        Assert.Equal(["in/part-a/x", "in/part-b/x", "in/reads.fq"], spec.Inputs.Select(input => input.Name));
        Assert.Equal(["all.txt", "log", "-dash"], spec.Outputs.Select(output => output.BaseName));
        Assert.Equal([new("all.txt", "S1/all.txt"), new SavedOutput("log", "S1/log")], spec.Results);
        Assert.Equal("log", spec.Environment[StepLogs.Variable]);
    }

    [Theory]
    [InlineData("sort", "sort", null)]
    [InlineData("/opt/bin/fit", "/opt/bin/fit", null)]
    [InlineData("./fit.sh", "./fit.sh", "fit.sh")]
    [InlineData("bin/fit.sh", "./fit.sh", "bin/fit.sh")]
    [InlineData("hpc://bin/fit", "./fit", "hpc://bin/fit")]
    public async Task A_program_is_fetched_unless_it_is_the_agents(string program, string started, string? fetched)
    {
        Campaign campaign = _folder.Start();
        _folder.Write("pipeline/fit.sh");
        _folder.Write("pipeline/bin/fit.sh");
        campaign.Step("s").Run(program);

        ActivitySpec spec = (await GraphOf(campaign)).Activities[0];

        Assert.Equal([started], spec.Arguments);
        Assert.Equal(
            fetched is null ? [] : [new ActivityInput(DataRef.Parse(fetched), started[2..], Executable: true)],
            spec.Inputs);
    }

    [Fact]
    public async Task The_output_of_a_step_can_be_the_program()
    {
        Campaign campaign = _folder.Start();
        campaign.Step("use").Run(campaign.Step("build").Run("cc", "-o", Out("tool")), "-v");

        ActivitySpec spec = (await GraphOf(campaign)).Activities[1];

        Assert.Equal(["./in/build/tool", "-v"], spec.Arguments);
        Assert.True(Assert.Single(spec.Inputs).Executable);
    }

    [Fact]
    public async Task A_Python_script_comes_with_its_imports()
    {
        Campaign campaign = _folder.Start();
        _folder.Write("pipeline/scripts/plot.py", "import style");
        _folder.Write("pipeline/scripts/style.py");
        Activity table = campaign.Step("table").Run("seq", 3).Stdout(Out("t")).Stderr(Log("logs/t.err"));
        campaign.Step("plot").Python("scripts/plot.py", table, Result("plot.png")).Writes(Result("figures/2.png"));

        ActivitySpec spec = (await GraphOf(campaign)).Activities[1];

        Assert.Equal("python", spec.Plugin);
        Assert.Equal(["./plot.py", "in/table/t", "plot.png"], spec.Arguments);
        Assert.Equal(["plot.py", "in/table/t", "style.py"], spec.Inputs.Select(input => input.Name));
        Assert.Equal(["plot.png", "figures/2.png"], spec.Results.Select(result => result.Path));
    }

    [Fact]
    public async Task A_profile_makes_jobs_of_them_unless_they_need_the_Python_plugin()
    {
        string profile = _folder.Write("p.yaml", "'*': {by: slurm, options: {partition: short}}");
        PipelineFlags flags = new(["campaign", "run", "x.cs", "--profile", profile]);
        Campaign campaign = _folder.Start(new() { Pipeline = flags.Read(_ => null) });
        _folder.Write("pipeline/s.py");
        campaign.Step("program").Run("tool", 1);
        campaign.Step("script").Python("s.py", 1);
        campaign.Step("venv").Python("s.py", 1).With("venv", "/opt/lab");
        campaign.Step("cluster").Python("s.py", 1).By("dask");

        FrozenCampaign frozen = await campaign.FreezeAsync(default);

        Assert.Equal(
            ["slurm: tool 1", "slurm: python3 -u ./s.py 1", "python: ./s.py 1", "dask: ./s.py 1"],
            frozen.Graph.Activities.Select(spec => $"{spec.Plugin}: {string.Join(' ', spec.Arguments)}"));
        Assert.Equal(["'cluster'", "'venv'"], frozen.Warnings.Select(text => text.Split(" to ")[1].Split(',')[0]));
    }

    [Fact]
    public async Task An_input_that_may_be_missing_is_a_reference_which_agents_remove()
    {
        Campaign campaign = _folder.Start();
        Activity[] made = [campaign.Step("a").Run("make", Out("x")), campaign.Step("b").Run("make", Out("ü x"))];
        campaign.Step("all").Run("cat", made.Survivors());

        ActivitySpec spec = (await GraphOf(campaign)).Activities[^1];

        Assert.Equal(["cat", "activity://a/x", "activity://b/ü x"], spec.Arguments);
        Assert.Equal([("in/a/x", true), ("in/b/ü x", true)], spec.Inputs.Select(one => (one.Name, one.IsIfCompleted)));
    }

    [Fact]
    public async Task The_item_of_a_block_and_the_file_of_a_trigger_are_arguments()
    {
        Campaign campaign = _folder.Start();
        Activity list = campaign.Step("list").Run("ls", Trigger.File).Stdout(Out("list"));
        campaign.ForEachLine("each", list.Output["list"], (body, line) =>
            body.Step("use", line).Run("tool", line, list, Out($"{line[0]}.txt")));

        CampaignGraph graph = await GraphOf(campaign);
        ActivitySpec item = Expander.Grow(graph, 1, new(["a $(b)"])).Activities[^1];

        Assert.Equal(["ls", "in/input"], graph.Activities[0].Arguments);
        Assert.Equal(["tool", "a $(b)", "in/list/list", "a.txt"], item.Arguments);
        Assert.Equal("a.txt", Assert.Single(item.Outputs).BaseName);
    }

    [Fact]
    public async Task An_output_that_is_named_like_the_source_of_an_input_is_not_taken_for_it()
    {
        Campaign campaign = _folder.Start();
        _folder.Write("pipeline/data.csv");
        campaign.Step("s").Run("sort", "-o", Out("data.csv"), new Input("data.csv"));

        Assert.Equal(["sort", "-o", "./data.csv", "in/data.csv"], (await GraphOf(campaign)).Activities[0].Arguments);
    }

    [Theory]
    [InlineData("activity://make/x")]
    [InlineData("%%1.key%%")]
    [InlineData("local:///.swarm/trigger/input")]
    [InlineData("@outputdir")]
    [InlineData("--from=hpc://data/x")]
    public async Task A_value_that_an_agent_would_replace_is_refused(string typed)
    {
        Campaign campaign = _folder.Start(new() { Arguments = [$"--v={typed}"] });
        campaign.Step("s").Run("tool", campaign.Parameter<string>("v", ""), new Input("hpc://data"));

        string message = await RefusalOf(campaign);

        Assert.Contains($"its argument '{typed}' looks like a reference", message, StringComparison.Ordinal);
        Assert.Contains("write the step with Bash", message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Mistakes_are_reported_together_with_their_remedies()
    {
        Campaign campaign = _folder.Start();
        Activity two = campaign.Step("two").Run("t", Out("a"), Out("b"));
        campaign.Step("which").Run("cat", two, "-R", null);
        campaign.Step("joined").Run("dd", $"of={Out("x")}");
        campaign.Step("twice").Run("t", Result("a/x")).Stdout(Result("b/x"));

        string message = await RefusalOf(campaign);

        Assert.All(
            [
                "'which': its script names 'two', which has several outputs",
                "'which': its argument after '-R' is null",
                "make it an argument of its own",
                "'twice': two of its outputs are named 'x'",
                "has 4 problems",
            ],
            (string expected) => Assert.Contains(expected, message, StringComparison.Ordinal));
    }
}
