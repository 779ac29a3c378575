using Swarm.Core.Messages;
using Swarm.IntegrationTests.Staging;
using Swarm.Model;
using Swarm.Plugins;
using Xunit;

namespace Swarm.IntegrationTests.Movers;

/// <summary>The Globus mover against a simulator of the documented interface, not against Globus.</summary>
public sealed class GlobusMoverTests : IAsyncLifetime
{
    private GlobusSimulator _globus = null!;
    private TestNet _net = null!;
    private TestSite _site = null!;

    public async ValueTask InitializeAsync()
    {
        _globus = await GlobusSimulator.StartAsync();
        _net = TestNet.Create(new MoverOptions { Globus = _globus.Options });
        _site = _net.Add("alpha");
        Directory.CreateDirectory(Path.Combine(_globus.Data, "in/deep"));
        File.WriteAllText(Path.Combine(_globus.Data, "in/1"), "one\n");
        File.WriteAllText(Path.Combine(_globus.Data, "in/deep/2"), "two\n");
    }

    public async ValueTask DisposeAsync()
    {
        await _net.DisposeAsync();
        await _globus.DisposeAsync();
    }

    [Fact]
    public async Task A_folder_download_and_an_upload_take_one_task_each()
    {
        await _site.Succeed(Orders.Single(
            Orders.Sh("use", "cat in/1 in/deep/2 > got", Ref("out/got")).Reads(Ref("in"))));

        Assert.Equal("one\ntwo\n", File.ReadAllText(Path.Combine(_globus.Data, "out/got")));
        Assert.Equal((2, 1), (_globus.Transfers, _globus.Tokens));
    }

    [Fact]
    public async Task An_output_named_like_a_temporary_file_is_not_overwritten()
    {
        await _site.Succeed(Orders.Single(Orders.Sh(
            "make", "echo 1 > got; echo mine > got.globus", Ref("out/got"), Ref("out/got.globus"))));

        Assert.Equal("1\n", File.ReadAllText(Path.Combine(_globus.Data, "out/got")));
        Assert.Equal("mine\n", File.ReadAllText(Path.Combine(_globus.Data, "out/got.globus")));
    }

    [Fact]
    public async Task An_expired_token_is_renewed_and_a_lost_reply_causes_no_second_transfer()
    {
        _globus.ExpiredTokens = 1;
        _globus.LostAnswers = 1;

        await _site.Succeed(Use());

        Assert.Equal((1, 2), (_globus.Transfers, _globus.Tokens));
    }

    [Fact]
    public async Task A_consent_is_requested_and_named_if_it_needs_manual_action()
    {
        _globus.RequiredConsent = "data_access";
        await _site.Succeed(Use());

        _globus.GivesConsent = false;
        _globus.ExpiredTokens = 1;
        ActivityOutcome.Failed failed = await _site.Fail(Use());

        Assert.Equal(ErrorCode.NotAllowed, failed.Code);
        Assert.Contains("client@clients.auth.globus.org", failed.Message, StringComparison.Ordinal);
        Assert.Contains("data_access", failed.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("FAILED", ErrorCode.TransferFailed, "the path is read-only")]
    [InlineData("INACTIVE", ErrorCode.NotAllowed, "needs manual action")]
    public async Task A_task_that_does_not_succeed_says_why(string status, ErrorCode code, string why)
    {
        _globus.Status = status;

        ActivityOutcome outcome = await _site.Start(Use());

        (ErrorCode got, string message) = outcome is ActivityOutcome.Released released
            ? (released.Code, released.Message)
            : (((ActivityOutcome.Failed)outcome).Code, ((ActivityOutcome.Failed)outcome).Message);
        Assert.Equal(code, got);
        Assert.Contains(why, message, StringComparison.Ordinal);
        Assert.Equal(status == "INACTIVE" ? 1 : 0, _globus.Canceled.Count);
    }

    [Theory]
    [InlineData("transfer")]
    [InlineData("task/")]
    public async Task A_canceled_attempt_leaves_no_task_at_Globus(string moment)
    {
        RunOrder order = Orders.Single(Orders.Sh("make", "echo 1 > got", Ref("out/got")));
        TaskCompletionSource reached = new(TaskCreationOptions.RunContinuationsAsynchronously);
        _globus.Status = "ACTIVE";
        _globus.OnCall = call =>
        {
            if (call.StartsWith(moment, StringComparison.Ordinal) && reached.TrySetResult())
            {
                _site.Runner.Cancel(order.Activity, order.Attempt, "test");
            }
        };
        _ = _site.Start(order);
        await reached.Task.WaitAsync(TimeSpan.FromSeconds(30));
        await _site.WaitUntilIdleAsync();

        Assert.Equal(["task-0"], _globus.Canceled);
    }

    private static string Ref(string path) => $"globus://{GlobusSimulator.Remote}/{path}";

    private static RunOrder Use() => Orders.Single(Orders.Sh("use", "true").Reads(Ref("in")));
}
