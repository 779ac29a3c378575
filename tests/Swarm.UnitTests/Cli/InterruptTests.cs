using Swarm.Protocol.V1;
using Swarm.Sdk.Formats;
using Swarm.Simulation.Scheduling;
using Swarm.Tests;
using Swarm.UnitTests.Sdk;
using Xunit;
using ErrorCode = Swarm.Model.ErrorCode;

namespace Swarm.UnitTests.Cli;

/// <summary>The effect on submitted campaigns when the user interrupts the campaign program.</summary>
public sealed class InterruptTests : IAsyncLifetime
{
    // Replaces 'dotnet'. The notice of the second campaign is already pending when that of the first is sent.
    private const string Program = """
        #!/usr/bin/env python3
        import json, os, signal, socket

        def connect():
            pipe = socket.socket(socket.AF_UNIX)
            pipe.connect(os.environ["SWARM_CAMPAIGN_PIPE"])
            return pipe

        def tell(pipe, id):
            notice = {"Id": id, "Name": id, "Agents": "", "SizeBytes": 0, "Warnings": []}
            pipe.sendall(json.dumps(notice).encode() + b"\n")
            pipe.close()

        first, second = connect(), connect()
        tell(second, "second")
        tell(first, "first")
        signal.pause()
        """;

    private FakeControl _agent = null!;

    public async ValueTask InitializeAsync() => _agent = await FakeControl.StartAsync();

    public async ValueTask DisposeAsync() => await _agent.DisposeAsync();

    [RequiresTool("python3")]
    public async Task Campaigns_not_yet_followed_are_canceled_too()
    {
        string stderr = await InterruptAsync(() => _agent.Watched.Task.IsCompleted);

        Assert.Contains("Canceled campaign first.", stderr);
        Assert.Contains("Canceled campaign second.", stderr);
    }

    [RequiresTool("python3")]
    public async Task Finished_campaigns_are_not_mentioned()
    {
        _agent.Changes.Add(new CampaignChange { Number = 1, Activity = -1, State = ActivityState.Completed });
        _agent.Campaign.Summary.State = ActivityState.Completed;
        _agent.Campaign.Summary.LastChange = 1;

        string stderr = await InterruptAsync(() => _agent.Watches.Count == 2);

        Assert.DoesNotContain("campaign first", stderr);
    }

    [RequiresTool("python3")]
    public async Task A_campaign_that_ended_first_is_not_reported_as_canceled()
    {
        _agent.Cancels["first"] = false;

        string stderr = await InterruptAsync(() => _agent.Watched.Task.IsCompleted);

        Assert.DoesNotContain("Canceled campaign first.", stderr);
        Assert.Contains("Canceled campaign second.", stderr);
    }

    [RequiresTool("python3")]
    public async Task The_command_that_saves_the_other_results_is_named_also_after_a_cancellation()
    {
        string results = Path.Combine(_agent.Folder.FullName, "out");
        foreach (string[] options in (string[][])[[], ["--cancel-on-exit"]])
        {
            _agent.Watches.Clear();

            string stderr = await InterruptAsync(() => !_agent.Watches.IsEmpty, ["--results", results, .. options]);

            Assert.Contains($"all results were saved. To save the rest: swarm data get first {results}", stderr);
        }
    }

    [Theory]
    [InlineData(false, ErrorCode.None, "Campaign sent may have been accepted")]
    [InlineData(true, ErrorCode.None, "Canceled campaign sent.")]
    [InlineData(true, ErrorCode.UnknownCampaign, "Campaign sent may have been accepted")]
    public async Task An_unanswered_submission_is_reported_as_possibly_accepted(
        bool cancels, ErrorCode refusal, string expected)
    {
        string file = Path.Combine(_agent.Folder.FullName, "workflow.json");
        WfInstance drawn = Workflows.Draw("chain", 3, new WorkflowLoad(10, 1000), 1);
        await using (FileStream written = File.Create(file))
        {
            WfFormatWriter.Write(drawn, WfVersion.V15, written);
        }

        using CancellationTokenSource interrupt = new();
        _agent.Submitting = () =>
        {
            _agent.Refusal = refusal;
            interrupt.Cancel();
        };
        CliRunner swarm = new() { Interrupt = interrupt.Token };
        string[] options = cancels ? ["--cancel-on-exit"] : [];

        int code = await swarm.RunAsync(
            ["campaign", "run", file, "--id", "sent", "-a", _agent.Socket, .. options]);

        Assert.Equal(130, code);
        Assert.Contains(expected, swarm.Error);
    }

    private async Task<string> InterruptAsync(Func<bool> shouldInterrupt, string[]? options = null)
    {
        string program = Path.Combine(_agent.Folder.FullName, "dotnet");
        string campaign = Path.Combine(_agent.Folder.FullName, "campaign.cs");
        await File.WriteAllTextAsync(program, Program);
        File.SetUnixFileMode(program, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
        await File.WriteAllTextAsync(campaign, "#:property BuiltBy=dotnet");
        using CancellationTokenSource interrupt = new(TimeSpan.FromSeconds(30));
        CliRunner swarm = new(("DOTNET_HOST_PATH", program)) { Interrupt = interrupt.Token };

        Task<int> running =
            swarm.RunAsync(["campaign", "run", campaign, .. options ?? ["--cancel-on-exit"], "-a", _agent.Socket]);
        using PeriodicTimer poll = new(TimeSpan.FromMilliseconds(10));
        while (!shouldInterrupt() && !running.IsCompleted)
        {
            await poll.WaitForNextTickAsync();
        }

        await interrupt.CancelAsync();

        Assert.Equal(130, await running);
        return swarm.Error;
    }
}
