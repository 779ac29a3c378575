using Swarm.Agent.Configuration;
using Swarm.Agent.Execution.Attempts;
using Swarm.Agent.Platform;
using Swarm.Core.Messages;
using Swarm.IntegrationTests.Execution;
using Swarm.IntegrationTests.Fabric;
using Swarm.Model;
using Swarm.Plugins;
using Xunit;

namespace Swarm.IntegrationTests.Plugins;

/// <summary>The check, attach and cancel requests of program plugins.</summary>
public sealed class ProgramPluginTests : IAsyncLifetime, IDisposable
{
    private const string Describes = """echo '{"description":"d","answers":["check","attach"]}'""";
    private const string Accepts = """echo '{"refused":[]}'""";
    private const string Makes = """echo anew > x; echo '{"done":true}'""";
    private const string Kept = """{"Campaign":"c","Activity":"job","Attempt":1,"Handle":"J1"}""";

    private readonly TempFolder _files = new();
    private readonly TestNet _net = TestNet.Create();
    private readonly CampaignGraph _graph = Orders.Graph([], new ActivitySpec
    {
        Name = "job",
        Plugin = "site",
        Outputs = [DataRef.Parse("x")],
    });

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync() => await _net.DisposeAsync();

    public void Dispose() => _files.Dispose();

    [Fact]
    public async Task What_a_program_accepts_is_run()
    {
        TestSite site = await AddAsync(("check", Accepts), ("run", Makes));
        await site.Succeed(First);

        Assert.Equal(["describe", "check", "run"], Calls());
    }

    [Fact]
    public async Task All_reasons_of_a_refusal_are_told_and_nothing_is_run()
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
    public async Task A_program_that_does_not_say_whether_it_accepts_fails_its_attempt_alone(string line, string says)
    {
        TestSite site = await AddAsync(("check", line), ("run", Makes));
        Task<ActivityOutcome.Failed> bad = site.Fail(First);
        await site.Succeed(Orders.Single(Orders.Sh("good", "echo 1 > y", "y")));
        ActivityOutcome.Failed failed = await bad;

        Assert.Equal(ErrorCode.PluginFailed, failed.Code);
        Assert.Contains($"did not report whether it accepts the activity: {says}", failed.Message, StringComparison.Ordinal);
        Assert.Equal(["describe", "check"], Calls());
    }

    [Fact]
    public async Task A_program_that_does_not_say_that_it_checks_and_attaches_is_only_run()
    {
        Leave();
        TestSite site = await AddAsync(("describe", """echo '{"description":"old"}'"""), ("run", Makes));
        await site.Succeed(Second);

        Assert.Equal(["describe", "run"], Calls());
    }

    [Fact]
    public async Task After_a_restart_a_program_goes_on_with_what_it_had_begun()
    {
        string old = Leave();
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
    public async Task What_a_program_cannot_go_on_with_is_ended_before_it_is_run_anew(string line)
    {
        Leave();
        TestSite site = await AddAsync(("attach", line), ("check", Accepts), ("run", Makes));
        await site.Succeed(Second);

        Assert.Equal(["describe", "attach J1", "cancel J1", "check", "run"], Calls().Distinct());
        Assert.Equal("anew\n", site.Read($"campaigns/{_graph.Id}/job/x"));
    }

    [Fact]
    public async Task What_was_said_before_is_no_answer_to_a_run_that_takes_its_time()
    {
        Leave();
        TestSite site = await AddAsync(
            ("attach", "echo '{\"gone\":true}'"), ("check", Accepts), ("run", "sleep 0.8; echo '{\"handle\":\"J9\"}'"));
        await site.Fail(Second);

        Assert.Equal("cancel J9", Calls()[^1]);
    }

    [Fact]
    public async Task What_a_canceled_run_began_outside_is_ended_by_its_handle()
    {
        TestSite site = await AddAsync(
            ("check", Accepts), ("run", """echo '{"handle":"J7","progress":"p"}'; sleep 60"""));
        site.Runner.Start(First);
        while (!site.Seen.OfType<AgentInput.RunAdvanced>().Any(seen => seen.Report.Note == "p"))
        {
            await Task.Yield();
        }

        site.Runner.Cancel(First.Activity, First.Attempt, "not wanted");
        await site.Quiet();

        Assert.Equal(["describe", "check", "run", "cancel J7"], Calls());
    }

    [Fact]
    public async Task An_attempt_that_failed_is_not_gone_on_with_after_a_restart()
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
    private string Leave()
    {
        AgentFolders folders = new(_files.Below("root"));
        folders.Prepare(_graph.Id);
        string folder = folders.Run(First.Activity, First.Attempt);
        Directory.CreateDirectory(Path.Combine(folder, "view/job"));
        SavedJobHandle.Write(folder, First, Kept);
        return folder;
    }
}
