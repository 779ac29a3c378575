using Swarm.Cli.Campaign;
using Swarm.Model;
using Swarm.Sdk;
using Swarm.Sdk.Authoring;
using Xunit;
using static Swarm.Sdk.StepFile;
using static Swarm.UnitTests.Sdk.Pipelines.PipelineFolder;

namespace Swarm.UnitTests.Sdk.Pipelines;

/// <summary>The options --params, --profile, --until and --rerun, from the command line to the campaign.</summary>
public sealed class PipelineOptionTests : IDisposable
{
    private readonly PipelineFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Until_keeps_a_step_with_what_it_needs_and_rerun_forces_one()
    {
        FrozenCampaign frozen = await Chain("x.cs", "--until", "merge", "--rerun=align").FreezeAsync(default);

        Assert.Equal(
            ["index", "align-a forced", "align-b forced", "merge", "end"],
            frozen.Graph.Activities.Select(one => one.Name + (one.IsForced ? " forced" : "")));
        Assert.Equal("last", frozen.Resumes);
        Assert.Contains(
            "there is no step 'allign'; did you mean 'align'?", await RefusalOf(Chain("x.cs", "--until", "allign")));
        Assert.Contains("--rerun has no value", await RefusalOf(Chain("x.cs", "--rerun", "--local")));
    }

    [Theory]
    [InlineData("x.cs --until a -- liver", 1, "x.cs -- liver")]
    [InlineData("x.cs -- --until a", 2, "x.cs -- --until a")]
    [InlineData("--until=a x.cs liver", 1, "x.cs liver")]
    public async Task The_program_gets_such_an_option_only_after_two_dashes(string line, int activities, string rest)
    {
        string[] words = line.Split(' ');
        Campaign campaign = Start(words);
        campaign.Noop("b").After(campaign.Noop("a"));

        FrozenCampaign frozen = await campaign.FreezeAsync(default);

        Assert.Equal((activities, 0), (frozen.Graph.Activities.Count, frozen.Warnings.Count));
        Assert.Equal(
            ["campaign", "run", .. rest.Split(' ')], new PipelineFlags(["campaign", "run", .. words]).ForParser);
    }

    [Theory]
    [InlineData("p.yaml", "\uFEFFmin-qual: 30\r\nnames: [a, b c]\r\nunset:\r\n")]
    [InlineData("p.json", "{\n\t\"min_qual\": 30.0,\n\t\"names\": [\"a\", \"b c\"]\n}")]
    public void Parameters_come_from_YAML_or_JSON(string name, string text)
    {
        Campaign campaign = Start("x.cs", "--params", _folder.Write(name, text));

        Assert.Equal(30, campaign.Parameter("min_qual", "", 20));
        Assert.Equal(["a", "b c"], campaign.Parameter<string[]>("names", ""));
    }

    [Theory]
    [InlineData("x-base: &b {build: v7}\nx-min: 3\ngenome:\n  <<: *b\n  db:\n    password: s3cret\n    k-mers: [1, 2]")]
    [InlineData("""{"x-min": 3, "genome.build": "v7", "genome": {"db": {"password": "s3cret", "k_mers": [1, 2]}}}""")]
    public async Task A_dot_in_a_name_reaches_into_a_section(string text)
    {
        Campaign campaign = Start("x.cs", "--params", _folder.Write("p.yaml", text));
        campaign.Noop("n");

        Assert.Equal("v7", campaign.Parameter("genome.build", "", "none"));
        Assert.Equal([1, 2], campaign.Parameter<int[]>("genome.db.k_mers", ""));
        Assert.Equal("s3cret", campaign.Parameter<string>("genome.db.password", ""));
        Assert.Equal(3, campaign.Parameter("x_min", "", 0));
        Assert.Equal("***", (await campaign.FreezeAsync(default)).Launch!.Parameters["genome.db.password"]);
    }

    [Theory]
    [InlineData("genome:\n  biuld: v7", "no value to 'genome.build'; did you mean 'genome.build'?")]
    [InlineData("genome:\n  build: null", "p.yaml:2: 'genome.build' has no value, but its parameter has a default")]
    [InlineData("genome.build: a\ngenome:\n  build: b", "p.yaml:3: 'genome.build' is given twice")]
    [InlineData("genome:\n  build: [{a: b}]", "p.yaml:2: 'genome.build' has a value that is a mapping")]
    [InlineData("genome:\n  build: a\n  build: a", "p.yaml:3: 'genome.build' is given twice")]
    [InlineData("genome: {build: a}\ngenome: {other: b}", "p.yaml:2: 'genome' is given twice")]
    [InlineData("genome:\n  build: ${UNSET}", "p.yaml:2: the variable UNSET is not set")]
    [InlineData("genome:\n  build: {name: a}", "'genome.build' is a section")]
    [InlineData("```yaml\ngenome.build: a\n```", "p.yaml:1: the line is a code fence")]
    [InlineData("{\n  // old\n  \"genome.build\": \"a\"\n}", "p.yaml:2: the line has a '//' comment")]
    [InlineData("Genome_Build: a", "no parameter 'Genome_Build', and --params gives no value to 'genome.build'")]
    [InlineData("genome:\n  buld: v7", "did you mean 'genome.build'?")]
    public async Task A_wrong_key_in_a_section_is_refused(string text, string expected)
    {
        Campaign campaign = Start("x.cs", "--params", _folder.Write("p.yaml", text));
        campaign.Parameter("genome.build", "", "none");

        Assert.Contains(expected, await RefusalOf(campaign));
    }

    [Theory]
    [InlineData("max_qual")]
    [InlineData("adapter2")]
    [InlineData("min_quality")]
    [InlineData("genome")]
    public async Task A_key_that_is_no_parameter_is_refused_while_a_parameter_keeps_its_default(string key)
    {
        Campaign campaign = Start("x.cs", "--params", _folder.Write("p.yaml", $"{key}: 60\nthreads: 2"));
        campaign.Noop("n");
        string[] names = ["min_qual", "threads", "genome.build", "adapter1"];
        Array.ForEach(names, name => campaign.Parameter(name, "", 1));

        string refusal = await RefusalOf(campaign);

        Assert.Contains($"'{key}', and --params gives no value to 'min_qual', 'genome.build', 'adapter1'", refusal);
        Assert.Contains("--shared-params", refusal);
    }

    [Fact]
    public async Task It_gets_only_a_warning_if_every_parameter_has_a_value()
    {
        Campaign campaign = Start("x.cs", "--params", _folder.Write("p.json", """{"other": 1, "threads": 2}"""));
        campaign.Noop("n");

        Assert.Equal(2, campaign.Parameter("threads", "", 1));
        Assert.EndsWith("ignored: 'other'", Assert.Single((await campaign.FreezeAsync(default)).Warnings));
    }

    [Fact]
    public async Task A_null_suits_a_parameter_whose_default_is_null()
    {
        Campaign campaign = Start("x.cs", "--params", _folder.Write("p.json", """{"targets": null, "other": null}"""));
        campaign.Noop("n");

        Assert.Null(campaign.Parameter<string?>("targets", "", null));
        Assert.Empty((await campaign.FreezeAsync(default)).Warnings);
    }

    [Fact]
    public async Task The_other_keys_of_a_shared_file_are_ignored_whatever_they_hold()
    {
        string text = "k: 1\ntools: [{a: b}]\ntmp: ${UNSET}\ntwice: 1\ntwice: 2\nread1: \\${a}\nread2: b\nrate: [[1]]\n"
            + string.Concat(Enumerable.Range(0, 2000).Select(i => $"other{i}: {i}\n")) + "bwa: {threads: 8}";
        Campaign campaign = _folder.Start(new()
        {
            Arguments = ["--rate", "2"],
            Pipeline = new PipelineFlags(["campaign", "run", "x.cs", "--shared-params", _folder.Write("p.yaml", text)])
                .Read(_ => null),
        });
        campaign.Noop("n");

        Assert.Equal("${a}", campaign.Parameter<string>("read1", ""));
        Assert.Equal(
            (5, 2, 4),
            (campaign.Parameter("n", "", 5), campaign.Parameter("rate", "", 0), campaign.Parameter("threads", "", 4)));
        Assert.Empty((await campaign.FreezeAsync(default)).Warnings);
    }

    [Fact]
    public async Task A_profile_sets_the_lease_and_the_limit_on_waiting()
    {
        Campaign campaign = Start("x.cs", "--profile", _folder.Write("p.yaml", "align: {lease: 0s, wait: 7d}"));
        campaign.Step("align").Bash($"t {Out("bam")}").Lease(TimeSpan.FromHours(1));

        ActivitySpec align = (await campaign.FreezeAsync(default)).Graph.Activities[0];

        Assert.Equal(TimeSpan.Zero, align.Lease);
        Assert.Equal(TimeSpan.FromDays(7), align.WaitLimit);
    }

    [Fact]
    public async Task A_profile_with_a_wildcard_sizes_whatever_can_be_sized()
    {
        string profile = _folder.Write("p.yaml", """
            "*": {autosize: True}
            align: {memory: 16G, time: 2h}
            sort: {memory: 4G, time: 1h, autosize: time}
            """);
        Campaign campaign = Start("x.cs", "--profile", profile);
        campaign.Step("align").Bash($"t {Out("a")}");
        campaign.Step("sort").Bash($"t {Out("b")}");
        campaign.Step("count").Bash($"t {Out("c")}");
        campaign.Step("train").Bash($"t {Out("d")}").Needs(memory: "1G").Within(new(1, 0, 0)).Checkpoint("state");
        campaign.Step("order").Bash($"t {Out("e")}").Needs(memory: "1G").AtMostOnce();

        Assert.Equal(
            [AutomaticLimits.Both, AutomaticLimits.Time, default, AutomaticLimits.Memory, default],
            (await campaign.FreezeAsync(default)).Graph.Activities.Select(one => one.Automatic));
    }

    [Fact]
    public async Task A_sized_step_that_reads_in_place_knows_the_size_of_its_files_and_of_linked_ones()
    {
        _folder.Write("reads/lane/own", "123");
        File.CreateSymbolicLink(_folder.PathOf("reads/linked"), _folder.Write("raw", "45"));
        Campaign campaign = _folder.Start(new() { IsLocal = true });
        campaign.Step("align").Bash($"t {new UserFile(_folder.PathOf("reads"))}").Needs(memory: "1G").AutoSize();

        Assert.Equal(5, (await campaign.FreezeAsync(default)).Graph.Activities[0].InPlaceBytes);
    }

    [Theory]
    [InlineData("align: {autosize: true}", "it declares no memory as the ceiling")]
    [InlineData("align: {autosize: time, memory: 1G}", "it declares no time limit as the ceiling")]
    [InlineData("'*': {autosize: true}", "no step can be sized")]
    [InlineData("align: {autosize: cores}", "write true, false, memory or time")]
    public async Task A_profile_that_cannot_size_what_it_names_is_refused(string text, string problem)
    {
        CampaignInvalidException refused = await Assert.ThrowsAsync<CampaignInvalidException>(async () =>
        {
            Campaign campaign = Start("x.cs", "--profile", _folder.Write("p.yaml", text));
            campaign.Step("align").Bash($"t {Out("bam")}");
            await campaign.FreezeAsync(default);
        });

        Assert.Contains(problem, refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_profile_sets_each_step_and_its_own_entry_wins()
    {
        string profile = _folder.Write("site/hpc.yaml", """
            align:
              cores: 8
              memory: 16G
              time: 2h
              options: {partition: long}
              modules: [bowtie2/2.5]
            "*":
              by: slurm
              on: tag:hpc
              options: {partition: short, account: lab}
              env: {LC_ALL: C}
            markdup: {cores: 2}
            """);

        FrozenCampaign frozen = await Chain("x.cs", "--profile", profile).FreezeAsync(default);

        (ActivitySpec index, ActivitySpec align) = (frozen.Graph.Activities[0], frozen.Graph.Activities[1]);
        Assert.Equal(
            ("slurm", "short", "hpc", "C", Resources.OneCore),
            (index.Plugin, index.Options["partition"], index.Placement.Tag, index.Environment["LC_ALL"],
                index.Resources));
        Assert.Equal(
            (new Resources(8000, 16L << 30), TimeSpan.FromHours(2), "long", "lab", "bowtie2/2.5"),
            (align.Resources, align.TimeLimit!.Value, align.Options["partition"], align.Options["account"],
                align.Options[EnvironmentOptions.Modules]));
        Assert.Equal("noop", frozen.Graph.Activities[^1].Plugin);
        Assert.Contains("'markdup' matches no step", Assert.Single(frozen.Warnings));
    }

    [Theory]
    [InlineData("align-b: {cores: 4}\nalign: {cores: 2}", "index: {cores: 1}", 2, 4, 0)]
    [InlineData("'*-b': {cores: 4}\nalign: {cores: 2}", "index: {cores: 1}", 2, 4, 0)]
    [InlineData("align-b: {cores: 4}", "align: {cores: 3}", 3, 3, 0)]
    [InlineData("align-c: {cores: 4}", "index: {cores: 1}", 1, 1, 1)]
    public async Task An_entry_for_an_activity_wins_within_its_profile(
        string first, string second, int coresOfA, int coresOfB, int warnings)
    {
        FrozenCampaign frozen = await Chain(
            "x.cs", "--profile", _folder.Write("1.yaml", first), "--profile", _folder.Write("2.yaml", second))
            .FreezeAsync(default);

        Assert.Equal([coresOfA, coresOfB], frozen.Graph.Activities.Take(1..3).Select(CoresOf));
        Assert.Equal(warnings, frozen.Warnings.Count);

        static int CoresOf(ActivitySpec activity) => activity.Resources.MilliCores / 1000;
    }

    [Theory]
    [InlineData("align:\n  core: 2", "p.yaml:2: 'core' is not a setting of a step; did you mean 'cores'?")]
    [InlineData("align:\n  memory: 16", "p.yaml:2: 'memory' is '16'; write a size with its unit")]
    [InlineData("align:\n  cores: 1,5", "p.yaml:2: 'cores' is '1,5'")]
    [InlineData(
        "allign:\n  cores: 2", "'allign' matches no step or activity that runs a program; did you mean 'align'?")]
    [InlineData("align:\n  conda: no.yaml", "which does not exist; a relative path starts at the profile's folder")]
    [InlineData("align:\n  container: no.tar", "p.yaml:2: 'container' is '/")]
    [InlineData("- align", "p.yaml:1: the file is not a YAML mapping")]
    public async Task A_wrong_profile_is_refused_with_its_line(string text, string expected) =>
        Assert.Contains(expected, await RefusalOf(Chain("x.cs", "--profile", _folder.Write("p.yaml", text))));

    [Fact]
    public void The_recorded_command_line_has_no_secrets() => Assert.Equal(
        "swarm campaign run x.cs --api-token '***' --name 'a b'",
        LaunchRequests.CommandLineOf(new(["campaign", "run", "x.cs", "--api-token", "abcd1234", "--name", "a b"])));

    private Campaign Start(params string[] words) =>
        _folder.Start(new() { Pipeline = new PipelineFlags(["campaign", "run", .. words]).Read(_ => null) });

    private Campaign Chain(params string[] words)
    {
        Campaign campaign = Start(words);
        Activity index = campaign.Step("index").Bash($"t {Out("ref")}");
        Activity[] aligned = [.. "ab".Select(key => campaign.Step("align", key).Bash($"t {index} {Out("bam")}"))];
        Activity merged = campaign.Step("merge").Bash($"t {aligned} {Out("bam")}");
        Activity report = campaign.Step("report").Bash($"t {merged}");
        campaign.Noop("after-report").AsHook(HookEvent.Success, report);
        campaign.Noop("end").AsHook(HookEvent.End);
        return campaign;
    }
}
