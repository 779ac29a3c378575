using Swarm.Cli.Campaign;
using Swarm.Sdk;
using Swarm.Sdk.Authoring;
using Swarm.UnitTests.Sdk;
using Xunit;
using V1 = Swarm.Protocol.V1;

namespace Swarm.UnitTests.Cli;

/// <summary>The suggested command that resumes a campaign repeats its options, and shows no secret.</summary>
public sealed class ResumeCommandTests
{
    [Theory]
    [InlineData("x.cs --n 3 --results out --local", "x.cs --n 3 --results out --local --resume c1")]
    [InlineData("x.cs --api-token hunter2 --local", "x.cs --api-token '***' --local --resume c1")]
    [InlineData("x.cs -- --password=hunter2 --id 3", "x.cs --resume c1 -- '--password=***' --id 3")]
    [InlineData("--resume x.cs --id a --rerun fit --until b", "x.cs --until b --resume c1")]
    [InlineData("x.cs --resume c0 --id=a --n 3", "x.cs --n 3 --resume c1")]
    [InlineData("x.cs --secret a b --n 1 2", "x.cs --secret '***' '***' --n 1 2 --resume c1")]
    [InlineData("x.cs --no-reuse --resume", "x.cs --resume c1")]
    public void It_is_the_typed_command_without_what_applied_only_once(string typed, string expected)
    {
        string line = LaunchRequests.CommandLineOf(new(["campaign", "run", .. typed.Split(' ')]));

        Assert.Equal($"swarm campaign run {expected}", ResumeCommand.Of(line, "c1", hasResumed: true, " --local"));
    }

    [Theory]
    [InlineData("x.cs --no-reuse --local -- --id 3", "c1", "x.cs --no-reuse --local --id c1 -- --id 3")]
    [InlineData("x.cs --id first", "first-2", "x.cs --id first")]
    public void To_continue_it_gets_the_id_of_the_programs_first_campaign(string typed, string id, string expected) =>
        Assert.Equal($"swarm campaign run {expected}", ResumeCommand.ToContinue($"swarm campaign run {typed}", id));

    [Fact]
    public void A_rerun_that_resumed_nothing_is_an_option_of_the_program() => Assert.Equal(
        "swarm campaign run x.cs --rerun 3 --resume c1",
        ResumeCommand.Of("swarm campaign run x.cs --rerun 3", "c1", hasResumed: false, ""));

    [Theory]
    [InlineData("")]
    [InlineData("swarm trigger add x.cs --every 1h")]
    [InlineData("swarm campaign run x.cs --name cut…")]
    [InlineData("swarm campaign run x.cs; echo")]
    [InlineData("echo campaign run")]
    public void Any_other_record_gives_the_general_form(string line) => Assert.Equal(
        "swarm campaign run FILE --resume c1 --local", ResumeCommand.Of(line, "c1", hasResumed: false, " --local"));

    [Fact]
    public async Task A_summary_takes_it_from_the_record()
    {
        await using FakeControl agent = await FakeControl.StartAsync();
        agent.Campaign = new V1.ShowCampaignReply
        {
            Summary = new() { Id = "c1", State = V1.ActivityState.Failed },
            Launch = new() { CommandLine = "swarm campaign run x.cs --api-token '***'" },
        };
        CliRunner line = new((AgentLocator.AgentVariable, agent.Socket));

        await line.RunAsync("campaign", "show", "c1");

        Assert.EndsWith(
            "(fill in each ***)\n  swarm campaign run x.cs --api-token '***' --resume c1\n",
            line.Output,
            StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_source_of_a_campaign_has_its_command_line_once()
    {
        await using FakeControl agent = await FakeControl.StartAsync();
        agent.Campaign.Launch = new() { CommandLine = "swarm campaign run x.cs" };
        CliRunner line = new((AgentLocator.AgentVariable, agent.Socket));

        await line.RunAsync("campaign", "source", "c1");

        Assert.Equal("campaign  c1\n\ncommand line\n  swarm campaign run x.cs\n", line.Output);
    }

    [Fact]
    public async Task A_campaign_of_a_trigger_is_retried_instead()
    {
        await using FakeControl agent = await FakeControl.StartAsync();
        agent.Campaign = new V1.ShowCampaignReply
        {
            Summary = new() { Id = "c1", State = V1.ActivityState.Failed },
            Launch = new() { CommandLine = "swarm trigger add t x.cs --every 1h" },
        };
        CliRunner line = new((AgentLocator.AgentVariable, agent.Socket));

        await line.RunAsync("campaign", "show", "c1");

        Assert.EndsWith("again\n  swarm campaign retry c1\n", line.Output, StringComparison.Ordinal);
    }

    [Fact]
    public void The_help_hides_the_default_of_a_secret_parameter() => Assert.Contains(
        "Token (default: ***)",
        ParameterHelp.Of("c", [new ParameterDraft("api_token", "Token", typeof(string), IsRequired: false, "hunter2")]),
        StringComparison.Ordinal);
}
