using System.Text;
using Swarm.Agent.Configuration;
using Swarm.Agent.Control.Campaigns;
using Swarm.Agent.Execution.Environments;
using Swarm.Agent.Execution.PluginCalls;
using Swarm.Agent.Execution.Spawning;
using Swarm.Core.Authorisation;
using Swarm.Core.Messages;
using Swarm.Core.Views;
using Swarm.Model;
using Swarm.Protocol;
using Swarm.Sdk;
using Swarm.Sdk.Authoring;
using Xunit;

namespace Swarm.UnitTests.Execution;

/// <summary>What is checked of an activity's environment without running a tool.</summary>
public sealed class EnvironmentTests
{
    private static readonly SettingCheck s_check = new(new PluginCatalog([]));

    private static readonly Dictionary<string, Action<Activity>> s_refused = new()
    {
        ["no option 'contianer'; the nearest is 'container'"] = it => it.With("contianer", "x.tar"),
        ["no option 'partiton'; the nearest is 'partition'"] = it => it.By("slurm").With("partiton", "gpu"),
        ["replace tries by .Retry(n)"] = it => it.By("map").ForEach(2).With("tries", "2").Writes("o"),
        ["or write docker://HOST/NAME:TAG"] = it => it.With("container", "biocontainers/samtools:1.19"),
        ["its option conda names no environment file"] = it => it.With("conda", "lab"),
        ["would replace what .Conda sets"] = it => it.By("slurm").With("conda", "/envs/lab").Conda("bwa"),
        ["'--offline' is not a conda package"] = it => it.Conda("--offline"),
        ["'env.yaml' is not a conda package"] = it => it.Conda("bwa", "env.yaml"),
        ["'/tmp/m' is not the name of a module"] = it => it.Modules("/tmp/m"),
        ["'a/../m' is not the name of a module"] = it => it.Modules("a/../m"),
        ["take no IPv6 address as HOST"] = it => it.Container("docker://[2001:db8::1]:5000/a"),
        ["'docker://me:***@example.org/a' names no image"] = it => it.Container("docker://me:pw@example.org/a"),
        ["the name of a secret has"] = it => it.Secret("a b"),
        ["'LD_PRELOAD' is invalid or taken"] = it => it.Secret("a", "LD_PRELOAD"),
        ["'A' is invalid or taken"] = it => it.Env("A", "1").Secret("a"),
        ["entrypoint needs a container"] = it => it.With("container.entrypoint", "yes"),
        ["and the value yes"] = it => it.Container("docker://example.org/a").With("container.entrypoint", "no"),
        ["a container sees neither"] = it => it.Conda("bwa").Container("docker://example.org/a"),
        ["plugin 'noop' cannot give"] = it => it.By("noop").Modules("bwa"),
        ["would replace what .Conda"] = it => it.By("python").With("venv", "v").Conda("bwa"),
        ["an existing Dask scheduler"] = it => it.By("dask").With("scheduler", "tcp://a:1").Secret("a"),
    };

    public static TheoryData<string> Refusals => [.. s_refused.Keys];

    [Theory]
    [MemberData(nameof(Refusals))]
    public void A_submission_refuses_what_no_agent_could_honour(string reason)
    {
        CampaignGraph graph = CampaignGraph.Create(CampaignId.New(), "c", [SpecOf(s_refused[reason])], []);

        CampaignInvalidException refused = Assert.Throws<CampaignInvalidException>(() => s_check.Require(graph));
        Assert.Contains(reason, refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void An_option_that_a_transfer_ignores_gets_a_warning()
    {
        ActivitySpec spec = SpecOf(it => it.By("transfer").Reads("a://x").Writes("y").With("fast", "yes"));
        CampaignGraph graph = CampaignGraph.Create(CampaignId.New(), "c", [spec], []);

        s_check.Require(graph);
        Assert.Equal(
            ["the option 'fast' has no effect on 'it': plugin 'transfer' has none; remove it"],
            s_check.WarningsFor(graph));
    }

    [Theory]
    [InlineData("shell", "conda", "env.yaml", "environment.conda-file", ".conda-env.yaml")]
    [InlineData("python", "conda", "envs/a.yml", "environment.conda-file", ".conda-a.yml")]
    [InlineData("slurm", "conda", "bwa=0.7", "environment.conda", "")]
    [InlineData("map", "module", "bwa", "environment.modules", "")]
    [InlineData("python", "conda", "lab", "conda", "")]
    [InlineData("python", "module", "bwa", "module", "")]
    [InlineData("own", "module", "bwa", "module", "")]
    public void The_short_options_keep_their_meaning_for_Python_and_for_other_plugins(
        string plugin, string option, string value, string stored, string input)
    {
        ActivitySpec spec = SpecOf(it => it.By(plugin).With(option, value));

        Assert.Equal(new KeyValuePair<string, string>(stored, value), Assert.Single(spec.Options));
        Assert.Equal(input, string.Concat(spec.Inputs.Select(one => one.Name)));
    }

    [Fact]
    public void A_later_call_replaces_an_environment_and_its_files()
    {
        ActivitySpec spec = SpecOf(it => it.Conda("a.yaml").Container("a.tar").Conda().Container("").Modules("bwa"));

        Assert.Equal([EnvironmentOptions.Modules], spec.Options.Keys);
        Assert.Empty(spec.Inputs);
    }

    [Fact]
    public void Only_an_agent_that_offers_and_allows_conda_gets_its_activities()
    {
        ActivitySpec spec = SpecOf(it => it.Conda("bwa"));
        Capabilities offer = new(["shell"], [], [], Resources.OneCore, 1000);

        Assert.False(offer.CanRun(AgentId.Parse("a"), spec));
        Assert.True((offer with { Plugins = ["shell", "conda"] }).CanRun(AgentId.Parse("a"), spec));
        Assert.Null(new AllowRule(["*"]).GetRefusalReason(spec));
        Assert.Equal(
            "no such environment, because its plugins do not include 'conda'",
            new AllowRule(["*"]) { Executables = ["tool"] }.GetRefusalReason(spec));
        Assert.StartsWith(
            "this agent has execution.sandbox: always",
            EnvironmentTools.GetCondaProblem(new ExecutionOptions { Sandbox = SandboxUse.Always }),
            StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("docker://debian", "docker://docker.io/library/debian:latest")]
    [InlineData("docker://debian:12", "docker://docker.io/library/debian:12")]
    [InlineData("docker:///me/box:1", "docker://docker.io/me/box:1")]
    [InlineData("docker://Example.org/a/b:V1", "docker://example.org/a/b:V1")]
    [InlineData("docker://node:5000/a", "docker://node:5000/a:latest")]
    [InlineData("docker://example.org/a/../b", null)]
    [InlineData("docker://example.org/a@sha256:12", null)]
    public void An_image_name_gets_the_defaults_of_Docker(string text, string? full) =>
        Assert.Equal(full, ImageName.Parse(text)?.ToString());

    [Theory]
    [InlineData("example.org", true)]
    [InlineData("example.org/lab/", true)]
    [InlineData("example.org/la", false)]
    [InlineData("example.o", false)]
    public void A_prefix_covers_whole_segments(string prefix, bool covers) =>
        Assert.Equal(covers, ImageName.Parse("docker://example.org/lab/tool")!.IsBelow(prefix));

    [Fact]
    public void An_index_gives_the_image_for_this_platform_and_a_broken_manifest_is_refused()
    {
        static string Entry(string system, string processor, byte id) => $$$"""
            {"digest": "sha256:{{{Digest.Of([id])}}}",
             "platform": {"os": "{{{system}}}", "architecture": "{{{processor}}}"}}
            """;
        string others = $"{Entry("windows", "amd64", 1)}, {Entry("linux", "mips", 1)}";
        static byte[] Index(string entries) => Encoding.UTF8.GetBytes($$"""{"manifests": [{{entries}}]}""");

        Assert.Equal(
            Digest.Of([2]),
            ImageManifest.ChooseFrom(Index($"{others}, {Entry("linux", "amd64", 2)}, {Entry("linux", "arm64", 2)}")));
        Assert.Throws<SwarmException>(() => ImageManifest.ChooseFrom(Index(others)));
        Assert.Throws<SwarmException>(() => ImageManifest.Parse("""{"layers": [], "config": 1}"""u8.ToArray()));
    }

    [Theory]
    [InlineData("a abcd b", "a *** b")]
    [InlineData("aabcdabcd", "a******")]
    [InlineData("abcdef.", "***.")]
    [InlineData("abcdxy cde", "*** cde")]
    [InlineData("abc", "abc")]
    public void A_secret_is_masked_wherever_the_reads_are_split(string text, string masked)
    {
        for (int size = 1; size <= text.Length; size++)
        {
            StreamMask mask = new(["abcd", "cdef", "abcdxy"]);
            List<byte> passed = [];
            foreach (byte[] part in Encoding.UTF8.GetBytes(text).Chunk(size))
            {
                passed.AddRange(mask.Pass(part));
            }

            Assert.Equal(masked, Encoding.UTF8.GetString([.. passed, .. mask.Finish()]));
        }
    }

    [Fact]
    public void The_resolved_environment_survives_the_wire_and_a_snapshot()
    {
        RunFigures figures = new(1, 2, 3, 4) { Environment = "modules: bwa/0.7" };
        CampaignChange[] changes =
        [
            .. new[] { figures, RunFigures.None, null }.Select((one, i) => new CampaignChange(
                CampaignId.Parse("c"), i + 1, 0, 0, ActivityState.Completed, Attempt.First, null, default, "", one)),
        ];

        Assert.Equal(figures, ModelCodec.Decode(ModelCodec.Encode(figures)));
        Assert.Equal(changes, ChangeSnapshot.Load(CampaignId.Parse("c"), ChangeSnapshot.Save(changes)));
    }

    private static ActivitySpec SpecOf(Action<Activity> configure)
    {
        Activity activity = new Campaign("c").Step("it").Run("tool");
        configure(activity);
        return new ActivityFreezer(activity, []).Freeze();
    }
}
