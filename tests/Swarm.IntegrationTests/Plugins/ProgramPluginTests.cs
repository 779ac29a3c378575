using Swarm.Agent.Configuration;
using Swarm.Agent.Execution.Context;
using Swarm.Agent.Platform;
using Swarm.Core.Messages;
using Swarm.IntegrationTests.Execution;
using Swarm.IntegrationTests.Staging;
using Swarm.Model;
using Swarm.Plugins;
using Xunit;

namespace Swarm.IntegrationTests.Plugins;

/// <summary>The check, attach and cancel requests of program plugins.</summary>
public sealed class ProgramPluginTests : IAsyncLifetime
{
    private const string Describes = """echo '{"description":"d","answers":["check","attach"]}'""";
    private const string Accepts = """echo '{"refused":[]}'""";
    private const string Makes = """echo anew > x; echo '{"done":true}'""";
    private const string SavedHandle = """{"Campaign":"c","Activity":"job","Attempt":1,"Handle":"J1"}""";

    private readonly TempFolder _files = new();
    private readonly TestNet _net = TestNet.Create();
    private readonly CampaignGraph _graph = Orders.Graph([], new ActivitySpec
    {
        Name = "job",
        Plugin = "site",
        Outputs = [DataRef.Parse("x")],
    });

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public async ValueTask DisposeAsync()
    {
        await _net.DisposeAsync();
        _files.Dispose();
    }

    [Fact]
    public async Task An_accepted_activity_is_run()
    {
        TestSite site = await AddAsync(("check", Accepts), ("run", Makes));
        await site.Succeed(First);

        Assert.Equal(["describe", "check", "run"], Calls());
    }

    [Fact]
    public async Task A_refusal_reports_all_its_reasons_and_runs_nothing()
    {
        TestSite site = await AddAsync(("check", """echo '{"refused":["the beam is off","say which sample"]}'"""));
        ActivityOutcome.Failed refused = await site.Fail(First);

        Assert.Equal(
            (ErrorCode.PluginRefused, "the beam is off; say which sample"), (refused.Code, refused.Message));
        Assert.Equal(["describe", "check"], Calls());
    }

    [Theory]
    [InlineData("trap '' TERM; while :; do sleep 1; done", "timed out")]
    [InlineData("head -c 300000 /dev/urandom", "exit code 0")]
    [InlineData("kill -9 $$", "signal 9")]
    [InlineData("echo '{\"refused\":[]}'; echo no beam >&2; exit 3", "exit code 3; last output: no beam")]
    [Trait("Tier", "Full")]
    public async Task A_failed_check_fails_only_its_attempt(string line, string expected)
    {
        TestSite site = await AddAsync(("check", line), ("run", Makes));
        Task<ActivityOutcome.Failed> bad = site.Fail(First);
        await site.Succeed(Orders.Single(Orders.Sh("good", "echo 1 > y", "y")));
        ActivityOutcome.Failed failed = await bad;

        Assert.Equal(ErrorCode.PluginFailed, failed.Code);
        Assert.Contains(
            $"did not report whether it accepts the activity: {expected}", failed.Message, StringComparison.Ordinal);
        Assert.Equal(["describe", "check"], Calls());
    }

    [Fact]
    public async Task A_program_without_check_and_attach_is_only_run()
    {
        SaveHandle();
        TestSite site = await AddAsync(("describe", """echo '{"description":"old"}'"""), ("run", Makes));
        await site.Succeed(Second);

        Assert.Equal(["describe", "run"], Calls());
    }

    [Fact]
    public async Task A_program_reattaches_after_a_restart()
    {
        string old = SaveHandle();
        await File.WriteAllTextAsync(Path.Combine(old, "view/job/x"), "from before");
        TestSite site = await AddAsync(("attach", """echo '{"progress":"p"}'; echo '{"done":true}'"""));
        await site.Succeed(Second);

        Assert.Equal(["describe", "attach J1"], Calls());
        Assert.Equal("from before", site.Read($"campaigns/{_graph.Id}/job/x"));
    }

    [Theory]
    [InlineData("echo '{\"gone\":true}'")]
    [InlineData("head -c 300000 /dev/urandom")]
    [InlineData("kill -9 $$")]
    public async Task A_job_that_cannot_be_reattached_is_canceled_before_the_rerun(string line)
    {
        SaveHandle();
        TestSite site = await AddAsync(("attach", line), ("check", Accepts), ("run", Makes));
        await site.Succeed(Second);

        Assert.Equal(["describe", "attach J1", "cancel J1", "check", "run"], Calls().Distinct());
        Assert.Equal("anew\n", site.Read($"campaigns/{_graph.Id}/job/x"));
    }

    [Fact]
    public async Task An_earlier_response_is_not_taken_for_the_result_of_a_slow_run()
    {
        SaveHandle();
        TestSite site = await AddAsync(
            ("attach", "echo '{\"gone\":true}'"), ("check", Accepts), ("run", "sleep 0.8; echo '{\"handle\":\"J9\"}'"));
        await site.Fail(Second);

        Assert.Equal("cancel J9", Calls()[^1]);
    }

    [Fact]
    public async Task The_external_job_of_a_canceled_run_is_canceled_by_its_handle()
    {
        TestSite site = await AddAsync(
            ("check", Accepts), ("run", """echo '{"handle":"J7","progress":"p"}'; sleep 60"""));
        site.Runner.Start(First);
        await Testbed.Until.HoldsAsync(
            () => site.Seen.OfType<AgentInput.RunAdvanced>().Any(seen => seen.Report.Note == "p"),
            TimeSpan.FromMinutes(2),
            "the progress is reported");

        site.Runner.Cancel(First.Activity, First.Attempt, "not wanted");
        await site.WaitUntilIdleAsync();

        Assert.Equal(["describe", "check", "run", "cancel J7"], Calls());
    }

    [Fact]
    public async Task A_failed_attempt_is_not_reattached_after_a_restart()
    {
        TestSite before = await AddAsync(("check", Accepts), ("run", """echo '{"failed":"no beam"}'"""));
        await before.Fail(First);
        Assert.True(Directory.Exists(before.Folders.Run(First.Activity, First.Attempt)));
        Assert.True(_net.Sites.TryRemove(before.Agent, out _));
        await before.DisposeAsync();
        TestSite site = _net.Add("alpha", fabric: new FabricOptions { Root = before.Root });
        await site.Fail(Second);

        Assert.Equal(["describe", "check", "run", "check", "run"], Calls());
    }

    private RunOrder First => Orders.Of(_graph, "job");

    private RunOrder Second => Orders.Of(_graph, "job", attempt: 2);

    // Each request is handled by a line of shell. Each call is recorded with the handle that it received.
    private async Task<TestSite> AddAsync(params (string Question, string Line)[] answers)
    {
        string cases = string.Join('\n', answers.Select(answer => $"{answer.Question}) {answer.Line} ;;"));
        string path = _files.Write(
            "site",
            $$"""
            #!/bin/bash
            read -r question
            echo $1 $(sed -n 's/.*"handle":"\([^"]*\)".*/\1/p' <<< "$question") >> {{_files.Below("calls")}}
            case $1 in
            {{cases}}
            describe) {{Describes}} ;;
            esac
            """,
            executable: true);
        _net.Plugins.AddRange(PluginFile.Load(path));
        TestSite site = _net.Add("alpha", fabric: new FabricOptions { Root = _files.Below("root") });
        await _net.Plugins[0].ReportAsync(CancellationToken.None);
        return site;
    }

    private string[] Calls() => File.ReadAllLines(_files.Below("calls"));

    // Writes the state of a process that was killed while the program ran.
    private string SaveHandle()
    {
        AgentFolders folders = new(_files.Below("root"));
        folders.Working.Prepare(_graph.Id);
        string folder = folders.Run(First.Activity, First.Attempt);
        Directory.CreateDirectory(Path.Combine(folder, "view/job"));
        SavedJobHandle.Write(folder, First, SavedHandle);
        return folder;
    }
}
