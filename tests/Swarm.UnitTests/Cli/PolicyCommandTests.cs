using Swarm.Cli.Policy;
using Swarm.Core.Messages;
using Swarm.Core.Policies;
using Swarm.Model;
using Xunit;
using V1 = Swarm.Protocol.V1;

namespace Swarm.UnitTests.Cli;

/// <summary>The options of <c>swarm policy set</c>, and the settings that they become.</summary>
public sealed class PolicyCommandTests
{
    private static readonly V1.PolicyStatus s_before =
        new() { Settings = Settings("weighted", "old", "", 60), Agent = "hpc" };

    [Fact]
    public void Weights_that_are_not_named_are_zero()
    {
        int[] weights = WeightList.Parse(" Waiting = 0.25, utilization=3,");

        Assert.Equal("makespan=0,utilisation=3,throughput=0,waiting=0.25,fairness=0", WeightList.Format(weights));
    }

    [Theory]
    [InlineData("speed=1", "not an objective")]
    [InlineData("makespan", "not a weight")]
    [InlineData("makespan=-1", "not a weight")]
    [InlineData("makespan=NaN", "not a weight")]
    [InlineData("makespan=0.0001", "not a weight")]
    [InlineData("makespan=1001", "not a weight")]
    [InlineData("makespan=1,makespan=2", "twice")]
    [InlineData("makespan=0", "above 0")]
    [InlineData("", "above 0")]
    public void Invalid_weights_are_refused(string text, string problem) => Assert.Contains(
        problem, Assert.Throws<FormatException>(() => WeightList.Parse(text)).Message, StringComparison.Ordinal);

    [Fact]
    public void What_is_not_named_keeps_its_value_and_the_objectives_become_one_line()
    {
        V1.PolicySettings settings =
            SetCommand.Merge(new("LLM", null, "\uFEFFshort\tjobs\r\nfirst\r\n", null, null), s_before);

        Assert.Equal(Settings("llm", "short jobs first", "hpc", 60), settings);
    }

    [Theory]
    [InlineData(null, null, null)]
    [InlineData("swarm", "makespan=1", null)]
    [InlineData(null, null, "words")]
    public void Options_without_an_effect_are_refused(string? name, string? weights, string? objectives) =>
        Assert.Throws<FormatException>(() => SetCommand.Merge(new(name, weights, objectives, null, null), s_before));

    [Fact]
    public void The_client_signs_the_text_that_agents_verify_and_it_covers_every_setting()
    {
        PolicySettings settings = new("llm")
        {
            Weights = new(1, 2, 3, 4, 5),
            Objectives = "a b",
            Adviser = AgentId.Parse("hpc"),
            CallsPerHour = 9,
        };

        Assert.Equal("set-policy llm 1,2,3,4,5 9 hpc a b", new LogEntry.PolicyChanged(settings).SignedText);
        Assert.Equal(
            new LogEntry.PolicyChanged(settings).SignedText,
            SetCommand.SignedTextOf(Settings("llm", "a b", "hpc", 9)));
    }

    [Fact]
    public void Every_policy_has_a_name_and_invalid_settings_have_a_remedy()
    {
        PolicySettings llm = new("llm") { Objectives = "x", Adviser = AgentId.Parse("hpc") };

        Assert.All(Enum.GetValues<PolicyKind>(), kind => Assert.Equal(kind, PolicyNames.Find(PolicyNames.Of(kind))));
        Assert.Null(PolicyNames.GetProblem(llm));
        Assert.All(
            [
                llm with { Name = "best" }, llm with { Objectives = "" }, llm with { Objectives = "a\nb" },
                llm with { Objectives = new string('x', 2001) }, llm with { Adviser = default },
                llm with { CallsPerHour = 0 }, llm with { Weights = default },
                llm with { Weights = new(2, -1, 0, 0, 0) },
            ],
            (PolicySettings invalid) => Assert.NotNull(PolicyNames.GetProblem(invalid)));
    }

    private static V1.PolicySettings Settings(string name, string objectives, string adviser, int calls) => new()
    {
        Name = name,
        Weights = { 1, 2, 3, 4, 5 },
        Objectives = objectives,
        Adviser = adviser,
        CallsPerHour = calls,
    };
}
