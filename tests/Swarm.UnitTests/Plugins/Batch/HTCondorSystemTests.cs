using Swarm.Plugins.Batch;
using Swarm.Plugins.Batch.HTCondor;
using Xunit;

namespace Swarm.UnitTests.Plugins.Batch;

/// <summary>The job states and options that the tests on a real pool do not reach.</summary>
public sealed class HTCondorSystemTests
{
    [Theory]
    [InlineData("1", "Queued", "None", false)]
    [InlineData("7", "Active", "None", false)]
    [InlineData("3, 'RemoteHost': 'slot1@h'", "Active", "None", false)]
    [InlineData("4, 'ExitSignal': 9", "Failed", "Signal", false)]
    [InlineData("5, 'HoldReasonCode': 1", "Queued", "None", false)]
    [InlineData("5, 'HoldReasonCode': 1, 'NumJobStarts': 1", "Failed", "JobLost", true)]
    [InlineData("5, 'HoldReasonCode': 21, 'HoldReasonSubCode': 102", "Failed", "OutOfMemory", true)]
    [InlineData("5, 'HoldReasonCode': 21, 'HoldReasonSubCode': 101", "Failed", "JobLost", true)]
    [InlineData("5, 'HoldReasonCode': 14", "Failed", "JobLost", true)]
    [InlineData("5, 'HoldReasonCode': 34, 'HoldReason': 'over memory limit'", "Failed", "OutOfMemory", true)]
    [InlineData("5, 'HoldReasonCode': 34, 'HoldReason': 'exceeded request_disk'", "Failed", "JobLost", true)]
    [InlineData("3, 'LastJobStatus': 5, 'LastHoldReasonCode': 47", "Failed", "TimedOut", false)]
    [InlineData("3, 'LastJobStatus': 1, 'NumJobStarts': 1", "Failed", "JobLost", false)]
    [InlineData("3, 'LastJobStatus': 1, 'NumJobStarts': 0", "Canceled", "Canceled", false)]
    public void A_job_ad_gives_the_state(string status, string state, string code, bool needsCancel)
    {
        string listing = $"[{{'ClusterId': 7, 'ProcId': 2, 'JobStatus': {status}}}]".Replace('\'', '"');
        JobStatus job = Assert.Single(new HTCondorSystem().ReadList(0, listing, "")!);

        Assert.Equal((state, code, needsCancel), (job.State.ToString(), job.Code.ToString(), job.NeedsCancel));
        Assert.Equal(status == "7", job.IsSuspended);
    }

    [Theory]
    [InlineData("true\nexecutable=/bin/false")]
    [InlineData("true \\")]
    [InlineData("$$(Name)")]
    public void Text_that_HTCondor_would_interpret_is_refused(string text) => Assert.Equal(
        3, new HTCondorSystem().Validate(new JobRequirements { Account = text, Licenses = text, Constraint = text })
            .Count);

    [Fact]
    public void Options_that_HTCondor_lacks_are_refused()
    {
        HTCondorSystem system = new();
        JobRequirements needs = new() { Nodes = 2, Queue = "q", Qos = "q", Reservation = "r", IsExclusive = true };

        Assert.Equal(5, system.Validate(needs).Count);
        Assert.Single(system.ValidateArray(new JobRequirements(), atOnce: 2));
    }
}
