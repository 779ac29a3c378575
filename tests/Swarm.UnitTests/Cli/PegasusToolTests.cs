using System.Text;
using Swarm.Cli;
using Swarm.Cli.Output;
using Swarm.Cli.Pegasus.Runs;
using Swarm.Model;
using Swarm.UnitTests.Formats.Pegasus;
using Xunit;

namespace Swarm.UnitTests.Cli;

/// <summary>What Pegasus' commands do without an agent.</summary>
public sealed class PegasusToolTests : IDisposable
{
    private const string Replica = "replicaCatalog: {replicas: [{lfn: db, pfns: [{site: local, pfn: out/db}]}]}\n";

    private readonly WorkflowFolder _folder = new();

    public PegasusToolTests() => _folder.Variables["HOME"] = _folder.PathOf("home");

    private SubmitFolder Submit => new(_folder.PathOf("run"));

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("--out x", "ambiguous")]
    [InlineData("-vz", "'-z'")]
    [InlineData("--sites", "needs a value")]
    [InlineData("--force=no", "takes no value")]
    [InlineData("-Dkey", "-Dkey=value")]
    [InlineData("--clust=vertical", "horizontal")]
    [InlineData("a b", "'b' was not expected")]
    public async Task A_wrong_command_line_is_explained(string words, string message) =>
        Assert.Contains(message, await RunAsync(1, ["exec", "--", "plan", .. words.Split(' ')]));

    [Fact]
    public async Task A_hook_has_the_variables_of_Pegasus()
    {
        StoredPlan plan = await PlanAsync("hooks: {shell: [{_on: error, cmd: tell}]}\njobs: [{id: a, name: tool}]");

        ActivitySpec hook = plan.Campaign.Restore(_ => null).Activities.Single(one => one.Hook is not null);

        Assert.Equal(
            new Dictionary<string, string>
            {
                ["PEGASUS_EVENT"] = "error",
                ["PEGASUS_EVENT_TIMESTAMP"] = "86400",
                ["PEGASUS_EVENT_TIMESTAMP_ISO"] = "1970-01-02T00:00:00+00:00",
                ["PEGASUS_STATUS"] = "1",
                ["PEGASUS_JOBID"] = plan.Braindump["wf_uuid"],
                ["PEGASUS_WF_UUID"] = plan.Braindump["wf_uuid"],
                ["PEGASUS_WFID"] = "test-0",
                ["PEGASUS_SUBMIT_DIR"] = plan.Braindump["submit_dir"],
                ["PEGASUS_STDOUT"] = $"{plan.Braindump["submit_dir"]}/test-0.dag.dagman.out",
            },
            PegasusHookTime.AddTo(hook, 86_400_500_000).Environment);
    }

    [Fact]
    public void A_failed_hook_is_counted_and_named_but_the_workflow_succeeds()
    {
        Swarm.Sdk.CampaignEvent hook = new(
            1, default, "on_success_workflow", ActivityState.Failed, 1, "a", ErrorCode.ExitCode, "exit code 2",
            RunFigures.None);

        RunState state = new RunState(Guid.Empty, "w", JobCounts.Of(2)).Succeeded([hook]);

        Assert.Equal((RunPhase.Success, 2, 1), (state.Phase, state.Jobs.Succeeded, state.Jobs.Failed));
        Assert.Equal(["the hook 'on_success_workflow' failed: exit code 2"], state.Warnings);
        Assert.Matches(" 3( +0){6}\n.*STATUS 0", DagmanLog.Of(state, default));
    }

    [Fact]
    public async Task A_plan_keeps_its_variables_except_secrets()
    {
        (_folder.Variables["SAMPLE"], _folder.Variables["API_TOKEN"]) = ("liver", "sesame");

        StoredPlan plan = await PlanAsync("jobs: [{id: a, name: tool, arguments: ['${SAMPLE}', '${API_TOKEN}']}]");

        Assert.DoesNotContain("sesame", Encoding.UTF8.GetString(plan.Campaign.Bytes), StringComparison.Ordinal);
        Assert.Equal(["liver", "sesame"], plan.Campaign.Restore(_ => "sesame").Activities[0].Arguments.TakeLast(2));
        Assert.Contains(
            "Export API_TOKEN", Assert.Throws<FormatException>(() => plan.Campaign.Restore(_ => "")).Message);
    }

    [Theory]
    [InlineData("input", true)]
    [InlineData("inout", false)]
    public async Task A_run_takes_a_changed_input_unless_an_output_replaces_it(string use, bool isTaken)
    {
        _folder.Write("out/db", "old");
        StoredPlan plan = await PlanAsync(Replica + $"jobs: [{{id: a, name: tool, uses: [{{lfn: db, type: {use}}}]}}]");
        _folder.Write("out/db", "new");

        Digest Freeze() => plan.Freeze(plan.Campaign.Restore(_ => null), default).Files[0].Carried.Digest;
        if (isTaken)
        {
            Assert.Equal(Digest.Of("new"u8), Freeze());
        }
        else
        {
            Assert.Throws<FileNotFoundException>(() => Freeze());
        }
    }

    [Fact]
    public async Task A_workflow_that_keeps_losing_its_monitor_fails()
    {
        await PlanAsync("jobs: [{id: a, name: tool}]");
        Submit.Write(
            Submit.ReadState() with { Phase = RunPhase.Running, Host = Environment.MachineName, Restarts = 5 },
            TimeProvider.System);

        Assert.Contains("\"Failure\"", await RunAsync(0, "exec", "--", "status", "--json", Submit.Path));
        Assert.Contains("EXITING WITH STATUS 1", File.ReadAllText(Submit.In("test-0.dag.dagman.out")));
    }

    [Fact]
    public void A_large_running_workflow_never_rounds_to_complete()
    {
        RunState state = new(Guid.Empty, "large", new(100_001, 0, 0, 100_000, 0)) { Phase = RunPhase.Running };

        Assert.Matches(" 99990 +0 +0 +10 ", DagmanLog.Of(state, default));
    }

    [Theory]
    [InlineData("-lid", 2)]
    [InlineData("--nosimplify", 3)]
    [InlineData("--remove=middle", 1)]
    [InlineData("-fs", 5)]
    public async Task A_workflow_is_drawn_without_its_catalogs(string option, int edges)
    {
        string file = _folder.WriteWorkflow("""
            jobs:
            - {id: a, name: first, stdout: x, arguments: ['${UNSET}']}
            - {id: b, name: middle, stdin: x, stdout: y}
            - {id: c, name: last, stdin: y}
            jobDependencies: [{id: a, children: [c]}]
            """);

        Assert.Equal(edges + 1, (await RunAsync(0, "exec", "--", "graphviz", file, option)).Split("->").Length);
    }

    [Fact]
    public async Task Setup_replaces_only_its_own_launchers()
    {
        await RunAsync(0, "setup", _folder.PathOf("p"));
        await RunAsync(0, "setup", _folder.PathOf("p"));
        _folder.Write("p/bin/condor_q", "real");

        Assert.Contains("another program", await RunAsync(2, "setup", _folder.PathOf("p")));
    }

    [Fact]
    public async Task Config_names_folders_that_exist_and_keeps_the_API_on_the_Python_path()
    {
        string home = _folder.Variables["PEGASUS_HOME"] = _folder.PathOf("my p");
        Task<string> ConfigAsync(params string[] words) => RunAsync(0, ["exec", "--", "config", .. words]);
        await RunAsync(0, "setup", home);

        Assert.True(File.Exists(await ConfigAsync("--noeoln", "--bin") + "/pegasus-config"));
        Assert.True(Directory.Exists(await ConfigAsync("--python-externals", "--noeoln")));
        Assert.Contains($"export PEGASUS_SHARE_DIR='{home}/share/pegasus';\n", await ConfigAsync("--sh-dump"));
        Assert.Contains($"pegasus_conf_dir = \"{home}/etc\"\n", await ConfigAsync("--python-dump"));
        Assert.Contains("--bin", await RunAsync(1, "exec", "--", "config"));

        _folder.Write("lib/Pegasus/api/__init__.py", "");
        _folder.Variables["PYTHONPATH"] = $"{home}::{_folder.PathOf("lib")}";
        Assert.Equal(_folder.PathOf("lib\n"), await ConfigAsync("--python"));
    }

    [Fact]
    public async Task The_mail_hook_travels_with_a_workflow_and_a_missing_hook_is_named()
    {
        using WorkflowFolder home = new();
        string hook = home.PathOf("share/pegasus/notification/email");
        string workflow = $"hooks: {{shell: [{{_on: end, cmd: {hook}}}]}}\njobs: [{{id: a, name: tool}}]";
        _folder.Import(workflow);
        _folder.AssertWarnings($"workflow.yml:3: the hook's program '{hook}' is not on this machine; run 'swarm");

        await RunAsync(0, "setup", home.PathOf(""));
        Assert.Equal("email", Assert.Single(_folder.Import(workflow).Files).Path);
        _folder.AssertWarnings(File.Exists("/usr/sbin/sendmail") ? [] : ["workflow.yml:3: the mail hook needs"]);

        _folder.Variables["PATH"] = Path.GetDirectoryName(home.Write("bin/sendmail", ""))!;
        _folder.Import(workflow);
        _folder.AssertWarnings();
    }

    private async Task<StoredPlan> PlanAsync(string body)
    {
        await RunAsync(
            0, "exec", "--", "plan", "--dir", _folder.PathOf(""), "--relative-dir=run", "-fO", _folder.PathOf("out"),
            _folder.WriteWorkflow(body));
        return Submit.ReadPlan();
    }

    private async Task<string> RunAsync(int exitCode, params string[] words)
    {
        using StringWriter text = new();
        using CommandHost host = new(new Terminal(text, text, false, false), _folder.Variables.GetValueOrDefault);
        Assert.True(exitCode == await host.RunAsync(["pegasus", .. words]), text.ToString());
        return text.ToString();
    }
}
