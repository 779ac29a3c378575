using Swarm.Cli;
using Swarm.Cli.Campaign;
using Swarm.Cli.Output;
using Swarm.Model;
using Swarm.Sdk.Views;
using Swarm.UnitTests.Sdk;
using Xunit;
using V1 = Swarm.Protocol.V1;

namespace Swarm.UnitTests.Cli;

/// <summary>Failures map to the documented exit codes and print no stack trace.</summary>
public sealed class ExitCodeTests
{
    [Theory]
    [InlineData(ErrorCode.CampaignInvalid, 2)]
    [InlineData(ErrorCode.CampaignTooLarge, 2)]
    [InlineData(ErrorCode.CampaignConflict, 2)]
    [InlineData(ErrorCode.BadReference, 2)]
    [InlineData(ErrorCode.UnknownCampaign, 4)]
    [InlineData(ErrorCode.NobodyCanRun, 4)]
    [InlineData(ErrorCode.InputMissing, 4)]
    [InlineData(ErrorCode.Canceled, 5)]
    [InlineData(ErrorCode.TimedOut, 6)]
    [InlineData(ErrorCode.ExitCode, 1)]
    [InlineData(ErrorCode.PeerUnreachable, 3)]
    [InlineData(ErrorCode.NotReady, 3)]
    [InlineData(ErrorCode.DiskFull, 74)]
    [InlineData(ErrorCode.NotDurable, 78)]
    public void Error_codes_map_to_exit_codes(ErrorCode code, int expected) =>
        Assert.Equal(expected, Report(new SwarmException(code, "x.")).Code);

    [Fact]
    public void Other_exceptions_map_to_exit_codes()
    {
        Assert.Equal(70, Report(new InvariantViolationException("x")).Code);
        Assert.Equal(70, Report(new InvalidOperationException("x")).Code);
        Assert.Equal(74, Report(new IOException("x")).Code);
        Assert.Equal(74, Report(new UnauthorizedAccessException("x")).Code);
        Assert.Equal(78, Report(new HostConfigurationException("x")).Code);
        Assert.Equal(2, Report(new FormatException("x")).Code);
        Assert.Equal(130, Report(new OperationCanceledException()).Code);
        Assert.Equal(3, Report(new AggregateException(new SwarmException(ErrorCode.PeerUnreachable, "x"))).Code);
    }

    [Fact]
    public void A_bug_asks_for_a_report_and_shows_no_frames()
    {
        string message = Report(new InvariantViolationException("two decisions for one slot")).Said;

        Assert.Contains("report", message);
        Assert.Contains("two decisions for one slot", message);
        Assert.DoesNotContain("   at ", message);
        Assert.Single(message.TrimEnd().Split('\n'));
    }

    [Theory]
    [InlineData(ActivityState.Completed, ErrorCode.None, 0)]
    [InlineData(ActivityState.Canceled, ErrorCode.Canceled, 5)]
    [InlineData(ActivityState.Failed, ErrorCode.ExitCode, 1)]
    [InlineData(ActivityState.Failed, ErrorCode.TimedOut, 6)]
    public void Campaign_states_map_to_exit_codes(ActivityState state, ErrorCode code, int expected)
    {
        int failed = state == ActivityState.Failed ? 1 : 0;
        CampaignSummary summary = new("c1", "c", state, 1, 0, failed, 0, 0, 0, default, null, 1);
        ActivitySummary activity = new(0, "a", "noop", state, 1, "x", code, "", default, default, default, 0, []);

        Assert.Equal(expected, CampaignExitCode.CodeOf(new CampaignReport(summary, [activity], "", [])));
    }

    [Theory]
    [InlineData(ErrorCode.TimedOut, 2, 6)]
    [InlineData(ErrorCode.ExitCode, 2, 1)]
    [InlineData(ErrorCode.TimedOut, 3, 1)]
    public async Task Failures_beyond_the_first_page_affect_the_exit_code(ErrorCode other, int failed, int expected)
    {
        await using FakeControl agent = await FakeControl.StartAsync();
        agent.Campaign.Summary.State = V1.ActivityState.Failed;
        agent.Campaign.Summary.Failed = failed;
        agent.Campaign.Summary.LastChange = 1;
        agent.Campaign.Activities.Add(Failed(ErrorCode.TimedOut));
        agent.Changes.Add(new V1.CampaignChange { Number = 1, Activity = -1, State = V1.ActivityState.Failed });
        agent.Unfinished = agent.Campaign.Clone();
        agent.Unfinished.Activities.Add(Failed(other));

        Assert.Equal(expected, await new CliRunner().RunAsync("campaign", "watch", "c1", "-a", agent.Socket));
    }

    private static V1.ActivitySummary Failed(ErrorCode code) =>
        new() { State = V1.ActivityState.Failed, Code = new V1.ErrorCode { Number = (int)code } };

    private static (int Code, string Said) Report(Exception failure)
    {
        StringWriter error = new();
        int code = FailureReporter.Report(failure, new Terminal(TextWriter.Null, error, false, false));
        return (code, error.ToString());
    }
}
