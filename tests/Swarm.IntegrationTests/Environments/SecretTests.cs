using Swarm.Agent.Configuration;
using Swarm.Core.Messages;
using Swarm.IntegrationTests.Execution;
using Swarm.IntegrationTests.Staging;
using Swarm.Model;
using Xunit;

namespace Swarm.IntegrationTests.Environments;

/// <summary>Secrets reach the programs of their owners, and nothing that is stored or shown.</summary>
[Trait("Tier", "Full")]
[Trait("Run", "CI")]
public sealed class SecretTests : EnvironmentTestBase
{
    private const string Value = "plum 'and' $quince-4711";

    private static readonly (string, string) s_secret = ("environment.secrets", "FRUIT=fruit");

    [RequiresTool("bwrap")]
    public async Task Each_owner_gets_their_own_value_and_no_result_of_another()
    {
        TestSite site = SiteWith(new ExecutionOptions());
        ActivitySpec spec = Line("shell", "echo \"$FRUIT\" > x", s_secret) with { IsRepeatable = true };

        Assert.Equal(Value, await RunAsync(site, Of("ada", spec)));
        Assert.Equal("pear", await RunAsync(site, Of("bob", spec)));
        ActivityOutcome.Failed refused = await site.Fail(Of("eve", spec));
        Assert.Equal(
            (ErrorCode.PluginRefused,
                "the entry 'fruit' of execution.secrets is missing here, or is not for user eve; "
                + "ask an operator to add it"),
            (refused.Code, refused.Message));
    }

    [RequiresTool("bwrap")]
    public async Task A_sandbox_hides_the_files_of_secrets()
    {
        // The folder is outside those that a sandbox hides anyway.
        string file = Path.Combine("/var/tmp", $"swarm-test-{Guid.NewGuid():N}");
        File.Move(WritePrivate("other", Value), file);
        try
        {
            TestSite site = Net.Add(
                "alpha", new ExecutionOptions { Secrets = [new() { Name = "a", File = file, Owners = ["ada"] }] });

            Assert.Equal("", await RunAsync(site, Line("shell", $"cat {file} > x; true", ("sandbox", "yes"))));
        }
        finally
        {
            File.Delete(file);
        }
    }

    [RequiresTool("bwrap")]
    public async Task Programs_jobs_and_sandboxes_leave_no_trace_of_it()
    {
        TestSite site = SiteWith(new ExecutionOptions());

        await Task.WhenAll(
            LeavesNoTraceAsync(site, "shell"),
            LeavesNoTraceAsync(site, "shell", ("sandbox", "yes")),
            LeavesNoTraceAsync(site, "pbs"),
            LeavesNoTraceAsync(site, "pbs", ("sandbox", "yes")));
    }

    [Theory]
    [InlineData("shell")]
    [InlineData("pbs")]
    public async Task The_log_files_of_a_step_are_masked_and_its_other_outputs_are_not(string plugin)
    {
        const string Script = "mkdir d; echo \"a $FRUIT b\" | tee a.log d/b.log > x";
        TestSite site = SiteWith(new ExecutionOptions());
        RunOrder WithLogs(string script) => Of("ada", Line(plugin, script, s_secret) with
        {
            Outputs = [DataRef.Parse("x"), DataRef.Parse("a.log"), DataRef.Parse("d")],
            Environment = new Dictionary<string, string> { ["SWARM_LOGS"] = "a.log/d/none" },
        });
        (RunOrder good, RunOrder bad) = (WithLogs(Script), WithLogs($"{Script}; false"));

        Assert.Equal($"a {Value} b", await RunAsync(site, good));
        await site.Fail(bad);

        string published = $"campaigns/{good.Activity.Campaign}/make";
        string kept = Path.Combine(site.Folders.Run(bad.Activity, bad.Attempt), "view/make/a.log");
        Assert.All(
            [site.Read($"{published}/a.log"), site.Read($"{published}/d/b.log"), await File.ReadAllTextAsync(kept)],
            log => Assert.Equal("a *** b\n", log));
    }

    [RequiresTool("podman", "runc")]
    public async Task Podman_leaves_no_trace_of_it()
    {
        // Without a journal, podman's own log is a file.
        (ExecutionOptions options, string log) = (PrivatePodman.OptionsIn(Folder), Folder.Below("podman.log"));
        await File.WriteAllTextAsync(log, "");

        await ContainersLeaveNoTraceAsync(
            options with { ContainerRun = [.. options.ContainerRun, "--log-opt", $"path={log}"] });

        Assert.Empty(await File.ReadAllTextAsync(log));
    }

    [RequiresTool("apptainer")]
    public Task Apptainer_leaves_no_trace_of_it() => ContainersLeaveNoTraceAsync(LocalApptainer.Options);

    [Theory]
    [InlineData("shell", "true", "(9 bytes) <==\nlast ***\n")]
    [InlineData("pbs", "true", "(9 bytes) <==\nlast ***\n")]
    [InlineData("shell", "head -c 5000000 /dev/zero; echo", "of this log is left out]\nlast ***\n")]
    public async Task The_log_file_of_a_failed_step_is_kept_masked(string plugin, string first, string end)
    {
        TestSite site = SiteWith(new ExecutionOptions());
        ActivitySpec spec = Line(plugin, $"({first}; echo \"last $FRUIT\") > x; exit 3", s_secret);
        RunOrder order = Of("ada", spec with { Environment = new Dictionary<string, string> { ["SWARM_LOGS"] = "x" } });

        Assert.Matches(@"\nx ends:\n(\[swarm.*\n)?last \*\*\*", (await site.Fail(order)).Message);
        Assert.EndsWith(end, await File.ReadAllTextAsync(site.Folders.ErrorLog(order.Activity, order.Attempt)));
    }

    [Fact]
    public async Task A_job_that_is_reattached_is_masked_too()
    {
        TestSite site = SiteWith(new ExecutionOptions());
        string go = Folder.Below("go");
        RunOrder first = Of("ada", Line(
            "pbs", $"touch {go}.began; until [ -e {go} ]; do sleep 0.1; done; echo \"$FRUIT!\" | tee x", s_secret));
        _ = site.Start(first);
        await TempFolder.WaitForFileAsync($"{go}.began");
        site.Runner.Cancel(first.Activity, first.Attempt, "removed from the view", leavesJobs: true);
        await site.WaitUntilIdleAsync();
        Folder.Write("go", "");
        RunOrder second = first with { Attempt = new Attempt(2) };

        Assert.Equal($"{Value}!", await RunAsync(site, second));
        Assert.Equal("***!\n", await File.ReadAllTextAsync(site.Folders.OutputLog(second.Activity, second.Attempt)));
        Assert.Single(await File.ReadAllLinesAsync(Folder.Below("batch/submissions")));
    }

    private async Task ContainersLeaveNoTraceAsync(ExecutionOptions options)
    {
        TestSite site = SiteWith(options);
        await PrivatePodman.MakeAsync(Folder, PrivatePodman.SmallImage, Path.Combine(site.Root, "image.tar"));
        await LeavesNoTraceAsync(site, "shell", ("container", "alpha://image.tar"));
        await LeavesNoTraceAsync(site, "pbs", ("container", "alpha://image.tar"));
    }

    // The activity fails, so that its workspace is kept. A message cuts the long line in the middle of the secret.
    private static async Task LeavesNoTraceAsync(TestSite site, string plugin, params (string, string)[] options)
    {
        const string Script = """
            echo "a $FRUIT b"; printf '%290s%s\n' . "$FRUIT" >&2; echo "c $FRUIT" >&2
            for file in /proc/[0-9]*/cmdline; do case $(cat $file 2>/dev/null) in *"$FRUIT"*) exit 4 ;; esac; done
            exit 3
            """;
        ActivitySpec spec = Line(plugin, Script, [s_secret, .. options]);
        RunOrder order = Of("ada", spec.Options.TryGetValue("container", out string? image) ? spec.Reads(image) : spec);

        string message = (await site.Fail(order)).Message;

        Assert.Contains("exit code 3", message, StringComparison.Ordinal);
        Assert.Contains("c ***", message, StringComparison.Ordinal);
        Assert.DoesNotContain("plum", message, StringComparison.Ordinal);
        Assert.Equal("a *** b\n", await File.ReadAllTextAsync(site.Folders.OutputLog(order.Activity, order.Attempt)));
        Assert.Equal(
            UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute,
            File.GetUnixFileMode(site.Folders.Run(order.Activity, order.Attempt)));
        string[] files =
        [
            site.Folders.ErrorLog(order.Activity, order.Attempt),
            .. Directory.GetFiles(site.Folders.Run(order.Activity, order.Attempt), "*", SearchOption.AllDirectories),
        ];
        Assert.DoesNotContain(files, file => File.ReadAllText(file).Contains("quince-4711", StringComparison.Ordinal));
    }

    private TestSite SiteWith(ExecutionOptions options) => Net.Add("alpha", options with
    {
        Secrets =
        [
            new() { Name = "fruit", File = WritePrivate("ada", $"{Value}\n"), Owners = ["ada"] },
            new() { Name = "fruit", File = WritePrivate("bob", "pear"), Owners = ["bob"] },
        ],
    });
}
