using Swarm.Agent.Configuration;
using Swarm.Core.Messages;
using Swarm.IntegrationTests.Execution;
using Swarm.IntegrationTests.Staging;
using Swarm.Model;
using Swarm.Plugins;
using Xunit;

namespace Swarm.IntegrationTests.Batch;

/// <summary>Attempts and pilots as jobs of a real HTCondor pool.</summary>
[Trait("Tier", "Full")]
public sealed class HTCondorTests(HTCondorFixture fixture) : IClassFixture<HTCondorFixture>, IAsyncLifetime
{
    private readonly TestNet _net = TestNet.Create();
    private readonly TempFolder _folder = new();
    private TestSite _site = null!;

    private HTCondorPool Pool => fixture.Pool!;

    public ValueTask InitializeAsync()
    {
        _net.Variables["CONDOR_CONFIG"] = Pool.Configuration;
        _net.Variables["PATH"] = Pool.SearchPath;

        // Every path in a submit description has characters that HTCondor would interpret.
        string root = _folder.Below("it's \"a\" $(Cluster) $ENV(HOME)");
        _site = _net.Add("alpha", fabric: new FabricOptions { Root = root });
        return ValueTask.CompletedTask;
    }

    public async ValueTask DisposeAsync()
    {
        await _net.DisposeAsync();
        _folder.Dispose();
    }

    [RequiresTool("condor_master", "condor_submit")]
    public async Task A_job_gets_its_requested_resources_and_special_characters_are_not_interpreted()
    {
        const string Text = "it's \"$(Process)\" $$(Name)\nqueue 5";
        RunOrder order = Orders.Single(Job(
            "printf %s \"$TEXT\" > x; cp \"$_CONDOR_JOB_AD\" ad",
            ("account", "lab42"), ("licenses", "beam:2"), ("walltime", "48:00:00"),
            ("constraint", "Machine != \"$ENV(HOME)\"")) with
        {
            Outputs = [DataRef.Parse("x"), DataRef.Parse("ad")],
            Resources = new Resources(2000, 256L << 20),
            Environment = new Dictionary<string, string> { ["TEXT"] = Text },
        });
        await _site.Succeed(order);

        string folder = $"campaigns/{order.Activity.Campaign}/job";
        Assert.Equal(Text, _site.Read($"{folder}/x"));
        Assert.All(
            [
                "RequestCpus = 2\n", "RequestMemory = 256\n", "AcctGroup = \"lab42\"", "ConcurrencyLimits = \"beam:2\"",
                "AllowedJobDuration = 172800", "Machine != \"$ENV(HOME)\"",
            ],
            part => Assert.Contains(part, _site.Read($"{folder}/ad"), StringComparison.Ordinal));
        PluginReport report = await _site.Plugin("htcondor").ReportAsync(CancellationToken.None);
        Assert.True(report is { IsUsable: true, Findings: [] }, string.Join('\n', report.Findings));
        Assert.Contains("CondorVersion", report.Version, StringComparison.Ordinal);
    }

    [RequiresTool("condor_master", "condor_submit")]
    public async Task Each_kind_of_failure_has_its_error_code_and_leaves_no_job_queued()
    {
        Task<ActivityOutcome.Failed>[] ends =
        [
            _site.Fail(Orders.Single(Job("echo oh >&2; exit 7"))),
            _site.Fail(Orders.Single(Job("kill -9 $$"))),
            _site.Fail(Orders.Single(Job("true", ("constraint", "1 +")))),
            _site.Fail(Orders.Single(Job("sleep 300", ("flags", "allowed_job_duration=1")))),
            InterruptAsync("condor_rm"),
            InterruptAsync("condor_vacate_job"),
        ];
        ActivityOutcome.Failed[] failed = await Task.WhenAll(ends);

        Assert.Equal(
            [
                ErrorCode.ExitCode, ErrorCode.Signal, ErrorCode.PluginRefused, ErrorCode.TimedOut, ErrorCode.Canceled,
                ErrorCode.JobLost,
            ],
            failed.Select(end => end.Code));
        Assert.Equal("exit code 7; stderr ends:\noh", failed[0].Message);
        Assert.Contains("Parse error", failed[2].Message, StringComparison.Ordinal);
        Assert.Contains("evicted", failed[5].Message, StringComparison.Ordinal);
        Assert.Empty(await Pool.RunAsync("condor_q", "-constraint", "member(JobStatus, {1, 5})", "-af", "JobStatus"));
    }

    [RequiresTool("condor_master", "condor_submit")]
    public async Task A_map_above_the_submission_limit_runs_each_element_once()
    {
        string ran = _folder.Write("ran", "");
        ActivityOutcome.Failed failed = await _site.Fail(Orders.Single(
            Job($"echo {{n}} >> {ran}; [ {{n}} != d ]", ("each", "n\na\nb\nc\nd\ne"))));

        Assert.Equal("1 of 5 elements failed: 3 [n=d] (exit code 1)", failed.Message);
        Assert.Equal(["a", "b", "c", "d", "e"], File.ReadAllLines(ran).Order());
    }

    [RequiresTool("condor_master", "condor_submit")]
    public async Task A_pilot_starts_with_the_agents_path_is_listed_and_its_children_get_SIGTERM()
    {
        IPilotHost host = (IPilotHost)_site.Plugin("htcondor");
        string script = _folder.Write("p1.sh", """
            trap : TERM
            sh -c 'trap "echo terminated; exit" TERM; sleep 300 & echo "$PATH"; wait'
            """);
        string log = _folder.Write("p1.log", "");
        string id = await host.SubmitPilotAsync(new PilotOrder("pilot-1", script, Job("pilot")), _ => { }, default);
        await Pool.HoldsAsync(
            async () => await host.PilotsAsync("pilot-", default) is [{ HasBegun: true } pilot] && pilot.Id == id
                && File.ReadAllText(log) == $"{Pool.SearchPath}\n",
            "the pilot runs");

        Assert.True(await host.EndPilotsAsync([id], TimeSpan.FromMinutes(1)));
        Assert.Equal("3", await Pool.RunAsync("condor_q", id, "-af", "JobStatus"));
        Assert.Contains("terminated", File.ReadAllLines(log));
    }

    private async Task<ActivityOutcome.Failed> InterruptAsync(string command)
    {
        string started = _folder.Below(command);
        Task<ActivityOutcome.Failed> end =
            _site.Fail(Orders.Single(Job($"touch {started}; sleep 300", ("flags", $"batch_name={command}"))));
        string[] job = ["-constraint", $"JobBatchName == \"{command}\""];
        await Pool.HoldsAsync(
            async () => end.IsCompleted || (File.Exists(started)
                && await Pool.RunAsync(["condor_q", .. job, "-af", "JobCurrentStartExecutingDate > 0"]) == "true"),
            "the job runs");
        await Pool.RunAsync([command, .. job]);
        return await end;
    }

    private static ActivitySpec Job(string line, params (string Name, string Value)[] options) => new()
    {
        Name = "job",
        Plugin = "htcondor",
        Arguments = ["sh", "-c", line],
        Options = options.ToDictionary(option => option.Name, option => option.Value),
    };
}
