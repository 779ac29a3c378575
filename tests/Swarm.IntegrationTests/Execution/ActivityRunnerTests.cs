using Swarm.Agent.Configuration;
using Swarm.Agent.Execution.Attempts;
using Swarm.Agent.Execution.Context;
using Swarm.Agent.Execution.Keeping;
using Swarm.Agent.Execution.PluginCalls;
using Swarm.Agent.Platform;
using Swarm.Agent.Storage.Workspaces;
using Swarm.Core.Messages;
using Swarm.IntegrationTests.Staging;
using Swarm.Model;
using Swarm.Plugins;
using Xunit;

namespace Swarm.IntegrationTests.Execution;

public sealed class ActivityRunnerTests : IAsyncLifetime
{
    private readonly TestNet _net = TestNet.Create();
    private readonly TestSite _site;

    public ActivityRunnerTests()
    {
        _net.Plugins.Add(new ThrowingPlugin());
        _net.Plugins.Add(new HangingPlugin());
        _site = _net.Add("alpha");
    }

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public async ValueTask DisposeAsync() => await _net.DisposeAsync();

    [Fact]
    public async Task Outputs_are_published_before_the_result_is_reported()
    {
        RunOrder order = Orders.Single(Orders.Sh(
            "make",
            "mkdir d; echo 1 > d/x; echo 2 > \"$SWARM_AGENTDIR\"/deep/y; echo 3 > ../../out/z.txt",
            "d",
            "@agentdir/deep/y",
            "alpha://shelf/z.txt"));
        string campaign = $"campaigns/{order.Activity.Campaign}";
        ActivityOutcome.Succeeded done = Assert.IsType<ActivityOutcome.Succeeded>(await _site.Start(order));

        Assert.Equal(["d/x", "y", "z.txt"], done.Outputs.Files!.Select(file => file.Path));

        Assert.Equal("1\n", _site.Read($"{campaign}/make/d/x"));
        Assert.Equal("2\n", _site.Read($"{campaign}/deep/y"));
        Assert.Equal("3\n", _site.Read("shelf/z.txt"));

        _site.Runner.Publish(order.Activity, order.Attempt);
        await _site.WaitUntilIdleAsync();

        Assert.False(Directory.Exists(_site.Folders.Run(order.Activity, order.Attempt)));
        Assert.False(FileCalls.Stat(Path.Combine(_site.Root, campaign, "make/d/x"), false)!.Value.IsWritable);
    }

    [Fact]
    public async Task A_refused_result_leaves_nothing_visible()
    {
        RunOrder order = Orders.Single(Orders.Sh("make", "echo 1 > x", "x"));
        Assert.IsType<ActivityOutcome.Succeeded>(await _site.Start(order));

        _site.Runner.Discard(order.Activity, order.Attempt);
        await _site.WaitUntilIdleAsync();

        Assert.False(_site.Has($"campaigns/{order.Activity.Campaign}"));
        Assert.False(Directory.Exists(_site.Folders.Run(order.Activity, order.Attempt)));
    }

    [Fact]
    public async Task Publishing_replaces_a_changed_file_and_keeps_an_identical_one()
    {
        await _site.Succeed(Orders.Single(Writing("first")));
        ulong first = FileCalls.Stat(Path.Combine(_site.Root, "shelf/x"), false)!.Value.Inode;
        await _site.Succeed(Orders.Single(Writing("first")));
        Assert.Equal(first, FileCalls.Stat(Path.Combine(_site.Root, "shelf/x"), false)!.Value.Inode);

        await _site.Succeed(Orders.Single(Writing("second")));
        Assert.Equal("second\n", _site.Read("shelf/x"));
        Assert.Equal(["x"], Directory.GetFileSystemEntries(Path.Combine(_site.Root, "shelf")).Select(Path.GetFileName));

        static ActivitySpec Writing(string text) => Orders.Sh("make", $"echo {text} > ../../out/x", "alpha://shelf/x");
    }

    [Theory]
    [InlineData(false, "1\n")]
    [InlineData(true, "newer")]
    public async Task A_restarted_agent_publishes_only_what_an_older_release_kept(bool precedesResult, string expected)
    {
        RunOrder order = Orders.Single(Orders.Sh("make", "echo 1 > x", "x"));
        Assert.IsType<ActivityOutcome.Succeeded>(await _site.Start(order));
        string run = _site.Folders.Run(order.Activity, order.Attempt);
        PublishItem.Write(run, [PublishItem.Read(run)[0] with { PrecedesResult = precedesResult }]);
        File.Delete(Path.Combine(_site.Root, $"campaigns/{order.Activity.Campaign}/make/x"));
        _site.Write($"campaigns/{order.Activity.Campaign}/make/x", "newer");
        using Keepers keepers = new(_site.Root, command: null, null!, null!);
        using RunRecords records = new(_site.Folders);
        ActivityRunner later = new(
            new ExecutionOptions(),
            _site.Agent,
            new PluginCatalog([]),
            null!,
            keepers,
            records,
            _site.Staging,
            _site.Mailbox,
            TimeProvider.System,
            Microsoft.Extensions.Logging.Abstractions.NullLogger.Instance)
        {
            ConfirmHeld = null!,
            ClaimStart = null!,
            CheckpointPeers = null!,
            CheckGenerated = null!,
            HasUntriedAgent = null!,
            GetRevocationReason = null!,
            CopyResult = (_, outcome, _) => Task.FromResult(outcome),
            FindLostInputs = null!,
            GetOwnerError = null!,
        };

        later.Publish(order.Activity, order.Attempt);
        await later.DisposeAsync();

        Assert.Equal(expected, _site.Read($"campaigns/{order.Activity.Campaign}/make/x"));
        Assert.False(Directory.Exists(run));
    }

    [Fact]
    public async Task A_program_gets_its_folders_and_a_minimal_environment()
    {
        RunOrder order = Orders.Single(Orders.Sh("make it", "env > e; pwd > p", "e", "p") with
        {
            Environment = new Dictionary<string, string> { ["OMP_NUM_THREADS"] = "1", ["PATH"] = "/usr/bin:/bin" },
            Resources = new Resources(2500),
            WorkingDirectory = DataRef.Parse("@agentdir/scratch"),
        });
        await _site.Succeed(order);
        string[] lines = _site.Read($"campaigns/{order.Activity.Campaign}/scratch/e").TrimEnd().Split('\n');
        string view = Path.Combine(_site.Folders.Run(order.Activity, order.Attempt), "view");

        Assert.Equal($"{view}/scratch\n", _site.Read($"campaigns/{order.Activity.Campaign}/scratch/p"));
        string[] allowed = ["HOME", "USER", "LANG", "TZ", "TMPDIR", "PWD", "SHLVL", "_", "OLDPWD"];
        Assert.Equal(
            [
                "OMP_NUM_THREADS=1", "PATH=/usr/bin:/bin", "SWARM_ACTIVITY=make it", "SWARM_AGENT=alpha",
                $"SWARM_AGENTDIR={view}", "SWARM_ATTEMPT=1", $"SWARM_CAMPAIGN={order.Activity.Campaign}",
                "SWARM_CORES=2", $"SWARM_OUTPUTDIR={view}/scratch", $"SWARM_WORKINGDIR={view}/scratch",
            ],
            lines.Where(
                line => !allowed.Contains(line.Split('=')[0]) && !line.StartsWith("LC_", StringComparison.Ordinal))
                .Order(StringComparer.Ordinal));
    }

    [Fact]
    public async Task The_log_of_a_run_outlives_its_workspace()
    {
        RunOrder order = Orders.Single(Orders.Sh("talk", "echo said; echo cried >&2"));
        await _site.Succeed(order);

        Assert.Equal("said\n", await File.ReadAllTextAsync(_site.Folders.OutputLog(order.Activity, order.Attempt)));
        Assert.Equal("cried\n", await File.ReadAllTextAsync(_site.Folders.ErrorLog(order.Activity, order.Attempt)));
        Assert.False(Directory.Exists(_site.Folders.Run(order.Activity, order.Attempt)));
    }

    [Theory]
    [InlineData("echo one; for i in 1 2 3 4 5 6 7; do echo bad$i >&2; done; exit 7", ErrorCode.ExitCode,
        "exit code 7; stderr ends:\nbad3\nbad4\nbad5\nbad6\nbad7")]
    [InlineData("echo only out; exit 1", ErrorCode.ExitCode, "exit code 1; stdout ends:\nonly out")]
    [InlineData("exit 3", ErrorCode.ExitCode, "exit code 3")]
    [InlineData("printf '\\033[31mred\\n' >&2; exit 1", ErrorCode.ExitCode, "exit code 1; stderr ends:\n\\x1b[31mred")]
    [InlineData("kill -9 $$", ErrorCode.Signal, "ended by signal 9 (SIGKILL)")]
    public async Task A_failure_reports_the_exit_status_and_the_tail_of_the_output(
        string line, ErrorCode code, string message)
    {
        ActivityOutcome.Failed failed = await _site.Fail(Orders.Single(Orders.Sh("fail", line)));

        Assert.Equal((code, message), (failed.Code, failed.Message));
        Assert.True(failed.Figures.RunMicros > 0);
    }

    [Fact]
    public async Task A_long_failure_message_is_truncated_to_two_kibibytes()
    {
        ActivityOutcome.Failed failed = await _site.Fail(
            Orders.Single(Orders.Sh("fail", "head -c 100000 /dev/zero | tr '\\0' x >&2; exit 1")));

        Assert.InRange(failed.Message.Length, 1000, 2048);
    }

    [Fact]
    public async Task A_time_limit_ends_the_program()
    {
        ActivityOutcome.Failed failed = await _site.Fail(Orders.Single(
            Orders.Sh("slow", "sleep 60") with { TimeLimit = TimeSpan.FromMilliseconds(100) }));

        Assert.Equal((ErrorCode.TimedOut, "ran longer than its limit of 0.1 s"), (failed.Code, failed.Message));
    }

    [Theory]
    [InlineData("noop")]
    [InlineData("hanging")]
    [Trait("Tier", "Full")]
    [Trait("Run", "CI")]
    public async Task A_time_limit_also_ends_in_process_plugins(string plugin)
    {
        ActivityOutcome.Failed failed = await _site.Fail(Orders.Single(new ActivitySpec
        {
            Name = "slow",
            Plugin = plugin,
            Options = plugin == "noop" ? new Dictionary<string, string> { ["sleep"] = "60" }
                : new Dictionary<string, string>(),
            TimeLimit = TimeSpan.FromMilliseconds(100),
        }));

        Assert.Equal((ErrorCode.TimedOut, "ran longer than its limit of 0.1 s"), (failed.Code, failed.Message));
    }

    [Fact]
    public async Task Concurrent_results_for_one_new_folder_are_all_published()
    {
        RunOrder[] orders =
        [
            .. Enumerable.Range(0, 6).Select(i => Orders.Single(Orders.Sh(
                "make", $"mkdir -p ../../out/shelf; echo {i} > ../../out/shelf/{i}", "alpha://deep/shelf"))),
        ];
        Assert.All(
            await Task.WhenAll(orders.Select(_site.Start)),
            outcome => Assert.IsType<ActivityOutcome.Succeeded>(outcome));
        Array.ForEach(orders, order => _site.Runner.Publish(order.Activity, order.Attempt));
        await _site.WaitUntilIdleAsync();

        Assert.Equal(
            ["0", "1", "2", "3", "4", "5"],
            Directory.GetFileSystemEntries(Path.Combine(_site.Root, "deep/shelf")).Select(Path.GetFileName).Order());
        Assert.Equal(["shelf"],
            Directory.GetFileSystemEntries(Path.Combine(_site.Root, "deep")).Select(Path.GetFileName));
    }

    [Fact]
    public async Task Missing_outputs_are_all_named()
    {
        ActivityOutcome.Failed failed = await _site.Fail(
            Orders.Single(Orders.Sh("make", "echo 1 > x", "x", "@agentdir/y", "deep/z")));

        Assert.Equal(ErrorCode.OutputMissing, failed.Code);
        Assert.Contains("'@agentdir/y', 'deep/z'", failed.Message, StringComparison.Ordinal);
        Assert.DoesNotContain("'x'", failed.Message.Split('\n')[0], StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("ln -s OUTSIDE/secret d/out", "is a link that leads out, to 'OUTSIDE/secret'")]
    [InlineData("ln -s ../../../../../../../../../../../../OUTSIDE d/out", "is a link that leads out")]
    [InlineData("ln -s nowhere d/out", "is a broken link")]
    [InlineData("ln -s . d/out", "links form a cycle")]
    [InlineData("mkfifo d/out", "neither file nor folder")]
    [InlineData("mknod d/out c 0 0", "neither file nor folder")] // the only device that needs no privilege
    [InlineData("ln -s /dev/null d/out", "leads out")]
    [InlineData("touch \"$(printf 'd/o\\nut')\"", "'view/make/d/o\\x0aut' has a name with control characters")]
    [InlineData("touch \"$(printf 'd/o\\377ut')\"", "not UTF-8")]
    [InlineData("rm -r d; ln -s OUTSIDE d", "leads out")]
    public async Task Outputs_that_cannot_be_kept_are_refused(string line, string why)
    {
        string outside = Path.GetDirectoryName(_site.WriteOutside("outside/secret", "secret"))!;
        line = line.Replace("OUTSIDE", outside, StringComparison.Ordinal);
        ActivityOutcome.Failed failed = await _site.Fail(
            Orders.Single(Orders.Sh("make", $"mkdir d; echo 1 > d/good; {line}", "d")));

        Assert.Equal(ErrorCode.OutputRejected, failed.Code);
        Assert.Contains(why.Replace("OUTSIDE", outside, StringComparison.Ordinal), failed.Message,
            StringComparison.Ordinal);
        Assert.DoesNotContain(failed.Message, char.IsControl);
    }

    [Theory]
    [InlineData(4, 40)]
    [InlineData(5, 1)]
    public async Task An_output_with_an_overlong_path_is_refused(int folders, int lastName)
    {
        // The first path is too long only at its destination, the second by itself.
        string path = string.Join('/', Enumerable.Repeat(new string('n', 240), folders));
        ActivityOutcome.Failed failed = await _site.Fail(
            Orders.Single(Orders.Sh("make", $"mkdir -p d/{path}; echo 1 > d/{path}/{new string('x', lastName)}", "d")));

        Assert.Equal(ErrorCode.OutputRejected, failed.Code);
        Assert.Contains("would be published at a path of", failed.Message, StringComparison.Ordinal);
        Assert.False(_site.Has("campaigns"));
    }

    [Fact]
    public async Task An_output_reached_through_a_link_out_of_the_attempt_is_refused()
    {
        string outside = Path.GetDirectoryName(_site.WriteOutside("outside/secret", "secret"))!;
        ActivityOutcome.Failed failed = await _site.Fail(
            Orders.Single(Orders.Sh("make", $"cd ..; rmdir make; ln -s {outside} make", "secret")));

        Assert.Equal(ErrorCode.OutputRejected, failed.Code);
        Assert.Contains("is reached through a link that leads out", failed.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Links_inside_the_workspace_are_replaced_by_their_targets()
    {
        OutputManifest made = await _site.Succeed(Orders.Single(Orders.Sh(
            "make",
            "mkdir -p d real; echo 1 > real/x; ln -s ../real/x d/a; ln -s ../real d/b; ln -s real e",
            "d",
            "e")));

        Assert.Equal(["d/a", "d/b/x", "e/x"], made.Files!.Select(file => file.Path));
        Assert.Single(made.Files!.Select(file => file.Digest).Distinct());
    }

    [Fact]
    public async Task Executable_outputs_and_inputs_stay_executable()
    {
        CampaignGraph graph = Orders.Graph(
            [],
            Orders.Sh("make", "printf '#!/bin/sh\\necho ran > y\\n' > tool; chmod +x tool; echo 1 > x", "tool", "x"),
            new ActivitySpec
            {
                Name = "use",
                Plugin = "shell",
                Arguments = ["./tool"],
                Outputs = [DataRef.Parse("y")],
            }.Reads("activity://make"));
        OutputManifest made = await _site.Succeed(Orders.Of(graph, "make"));
        await _site.Succeed(Orders.Of(graph, "use", 1, ("make", _site.Agent, made)));

        Assert.Equal([true, false], made.Files!.Select(file => file.Executable));
        Assert.Equal("ran\n", _site.Read($"campaigns/{graph.Id}/use/y"));
    }

    [Fact]
    public async Task References_in_arguments_become_paths()
    {
        CampaignGraph graph = Orders.Graph(
            [],
            Orders.Sh("make", "mkdir d; echo 1 > d/x", "d"),
            new ActivitySpec
            {
                Name = "use",
                Plugin = "shell",
                Arguments = ["cp", "activity://make/d/x", "--target-directory=@agentdir/results"],
                Outputs = [DataRef.Parse("@agentdir/results/x")],
            }.Reads("activity://make"));
        OutputManifest made = await _site.Succeed(Orders.Of(graph, "make"));
        await _site.Succeed(Orders.Of(graph, "use", 1, ("make", _site.Agent, made)));

        Assert.Equal("1\n", _site.Read($"campaigns/{graph.Id}/results/x"));
    }

    [Fact]
    public async Task A_command_line_is_passed_whole_to_the_requested_shell()
    {
        RunOrder order = Orders.Single(new ActivitySpec
        {
            Name = "line",
            Plugin = "shell",
            Arguments = ["set -o pipefail; seq 10 | tail -1 > $SWARM_OUTPUTDIR/x"],
            Options = new Dictionary<string, string> { ["shell"] = "/bin/bash" },
            Outputs = [DataRef.Parse("@outputdir/x")],
            OutputDirectory = DataRef.Parse("@agentdir/there"),
        });
        await _site.Succeed(order);

        Assert.Equal("10\n", _site.Read($"campaigns/{order.Activity.Campaign}/there/x"));
    }

    [Fact]
    public async Task A_transfer_publishes_files_and_the_contents_of_folders()
    {
        CampaignGraph graph = Orders.Graph(
            [],
            Orders.Sh("make", "mkdir -p d/sub; echo 1 > d/x; echo 2 > d/sub/y; echo 3 > z", "d", "z"),
            new ActivitySpec
            {
                Name = "publish",
                Plugin = "transfer",
                Outputs = [DataRef.Parse("alpha://user/repository")],
            }.Reads("activity://make"));
        OutputManifest made = await _site.Succeed(Orders.Of(graph, "make"));
        OutputManifest published = await _site.Succeed(Orders.Of(graph, "publish", 1, ("make", _site.Agent, made)));

        Assert.Equal("1\n", _site.Read("user/repository/x"));
        Assert.Equal("2\n", _site.Read("user/repository/sub/y"));
        Assert.Equal("3\n", _site.Read("user/repository/z"));
        Assert.Equal(["repository/sub/y", "repository/x", "repository/z"], published.Files!.Select(file => file.Path));
    }

    [Theory]
    [InlineData("x", "activity://make/x", "@agentdir/x", "x/x")]
    [InlineData("x", "activity://make/d", "@agentdir/x", "x/x")]
    [InlineData("publish", "activity://make/x", "x", "publish/x/x")]
    [InlineData("publish", "activity://make/d", "d", "publish/d/x")]
    [InlineData("d", "activity://make/d", "@agentdir/d", "d/x")]
    public async Task A_transfer_may_go_to_a_place_that_is_named_like_its_source(
        string name, string from, string to, string place)
    {
        CampaignGraph graph = Orders.Graph(
            [],
            Orders.Sh("make", "mkdir d; echo 1 > d/x; echo 1 > d/d; echo 1 > x", "d", "x"),
            new ActivitySpec { Name = name, Plugin = "transfer", Outputs = [DataRef.Parse(to)] }.Reads(from));
        OutputManifest made = await _site.Succeed(Orders.Of(graph, "make"));
        await _site.Succeed(Orders.Of(graph, name, 1, ("make", _site.Agent, made)));

        Assert.Equal("1\n", _site.Read($"campaigns/{graph.Id}/{place}"));
    }

    [Fact]
    public async Task Two_inputs_of_one_name_cannot_be_transferred_into_one_place()
    {
        CampaignGraph graph = Orders.Graph(
            [],
            Orders.Sh("one", "mkdir d; echo 1 > d/x", "d"),
            Orders.Sh("two", "echo 2 > x", "x"),
            new ActivitySpec { Name = "publish", Plugin = "transfer", Outputs = [DataRef.Parse("alpha://r")] }
                .Reads("activity://one", "activity://two"));
        OutputManifest one = await _site.Succeed(Orders.Of(graph, "one"));
        OutputManifest two = await _site.Succeed(Orders.Of(graph, "two"));
        ActivityOutcome.Failed failed = await _site.Fail(
            Orders.Of(graph, "publish", 1, ("one", _site.Agent, one), ("two", _site.Agent, two)));

        Assert.Equal((ErrorCode.PluginRefused, "two inputs contain 'x'; give one another name with .As(\"name\")"),
            (failed.Code, failed.Message));
    }

    [Fact]
    public async Task A_canceled_run_reports_no_result_and_leaves_no_workspace()
    {
        RunOrder order = Orders.Single(Orders.Sh("slow", "echo begun; sleep 300"));
        Task<ActivityOutcome> end = _site.Start(order);
        await Testbed.Until.HoldsAsync(
            () => File.Exists(_site.Folders.OutputLog(order.Activity, order.Attempt)),
            TimeSpan.FromMinutes(2),
            "the log exists");

        _site.Runner.Cancel(order.Activity, order.Attempt, "no longer wanted");
        await _site.WaitUntilIdleAsync();

        Assert.False(end.IsCompleted);
        Assert.DoesNotContain(_site.Seen, input => input is AgentInput.RunEnded);
        Assert.False(Directory.Exists(_site.Folders.Run(order.Activity, order.Attempt)));
    }

    [Fact]
    public async Task A_stopped_agent_releases_its_runs_and_leaves_no_process()
    {
        RunOrder order = Orders.Single(Orders.Sh("slow", "echo $$; exec sleep 300"));
        Task<ActivityOutcome> end = _site.Start(order);
        string log = _site.Folders.OutputLog(order.Activity, order.Attempt);
        await Testbed.Until.HoldsAsync(
            () => File.Exists(log) && File.ReadAllText(log).EndsWith('\n'),
            TimeSpan.FromMinutes(2),
            "the log has a line");

        string pid = (await File.ReadAllTextAsync(log)).Trim();
        await _site.Runner.DisposeAsync();

        Assert.Equal(ErrorCode.Draining, Assert.IsType<ActivityOutcome.Released>(await end).Code);
        Assert.False(Directory.Exists($"/proc/{pid}"));
    }

    [Fact]
    public async Task A_plugin_that_throws_fails_its_activity_alone()
    {
        ActivityOutcome.Failed failed = await _site.Fail(
            Orders.Single(new ActivitySpec { Name = "boom", Plugin = "throwing" }));

        Assert.Equal(ErrorCode.PluginFailed, failed.Code);
        Assert.Contains("InvalidOperationException: it is\\x0abroken", failed.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("nothing", "has no plugin 'nothing'")]
    [InlineData("shell", "it names no program")]
    public async Task An_activity_that_no_plugin_accepts_is_refused(string plugin, string why)
    {
        ActivityOutcome.Failed failed =
            await _site.Fail(Orders.Single(new ActivitySpec { Name = "odd", Plugin = plugin }));

        Assert.Equal(ErrorCode.PluginRefused, failed.Code);
        Assert.Contains(why, failed.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_in_process_activity_creates_no_folder()
    {
        RunOrder order = Orders.Single(new ActivitySpec { Name = "nothing", Plugin = "noop" });
        await _site.Succeed(order);

        Assert.False(Directory.Exists(_site.Folders.Runs));
        Assert.False(Directory.Exists(_site.Folders.Logs(order.Activity.Campaign)));
        Assert.Contains(_site.Seen, input => input is AgentInput.RunAdvanced { Report.State: ActivityState.Running });
    }

    [Fact]
    public async Task A_noop_writes_as_many_bytes_as_it_was_asked_to()
    {
        OutputManifest made = await _site.Succeed(Orders.Single(new ActivitySpec
        {
            Name = "bytes",
            Plugin = "noop",
            Options = new Dictionary<string, string> { ["bytes"] = "150000" },
            Outputs = [DataRef.Parse("x"), DataRef.Parse("y")],
        }));

        Assert.Equal([150_000, 0], made.Files!.Select(file => file.SizeBytes));
    }

    [Fact]
    public async Task Folders_of_failed_attempts_are_kept_for_a_while()
    {
        TestSite site = _net.Add("beta", new ExecutionOptions { MaxKeptWorkspaces = 2 });
        List<RunOrder> orders = [];
        for (int i = 0; i < 4; i++)
        {
            RunOrder order = Orders.Single(Orders.Sh("fail", "echo 1 > evidence; exit 1"));
            orders.Add(order);
            await site.Fail(order);
        }

        Assert.Equal(
            [false, false, true, true],
            orders.Select(order => Directory.Exists(site.Folders.Run(order.Activity, order.Attempt))));
    }

    [Fact]
    public async Task A_workspace_with_unreadable_folders_is_removed()
    {
        RunOrder order =
            Orders.Single(Orders.Sh("lock", "mkdir -p a/b; echo 1 > a/b/c; chmod 0 a/b a; echo 1 > x", "x"));
        await _site.Succeed(order);

        Assert.False(Directory.Exists(_site.Folders.Run(order.Activity, order.Attempt)));
    }

    [Fact]
    public async Task A_full_disk_fails_the_attempt_and_the_agent_goes_on()
    {
        using TinyDisk disk = TinyDisk.Mount(_site.WriteOutside("tiny/.keep", "")[..^6], megabytes: 4);
        TestSite site = _net.Add("beta", fabric: new FabricOptions { Root = disk.Path });
        ActivitySpec big = new()
        {
            Name = "big",
            Plugin = "noop",
            Options = new Dictionary<string, string> { ["bytes"] = "3000000" },
            Outputs = [DataRef.Parse("x")],
        };
        ActivitySpec bigger = big with { Options = new Dictionary<string, string> { ["bytes"] = "30000000" } };
        ActivityOutcome.Failed failed = await site.Fail(Orders.Single(bigger));

        Assert.Equal(ErrorCode.DiskFull, failed.Code);
        Assert.Contains("errno 28", failed.Message, StringComparison.Ordinal);
        ActivityOutcome.Failed program = await site.Fail(Orders.Single(Orders.Sh("shell", "cat /dev/zero > x", "x")));
        Assert.Equal(ErrorCode.DiskFull, program.Code);
        Assert.True(program.Message.Contains("No space left on device", StringComparison.Ordinal), program.ToString());
        ActivityOutcome.Failed tidy = await site.Fail(
            Orders.Single(Orders.Sh("tidy", "cat /dev/zero > x; rm x; exit 1", "x")));
        Assert.Equal(ErrorCode.DiskFull, tidy.Code);
        await site.Succeed(Orders.Single(big));
    }

    [Fact]
    public async Task A_program_that_filled_the_disk_starts_again_only_when_there_is_more_room()
    {
        using TinyDisk disk = TinyDisk.Mount(_site.WriteOutside("tiny/.keep", "")[..^6], megabytes: 8);
        TestSite site = _net.Add("beta", fabric: new FabricOptions { Root = disk.Path });
        File.WriteAllBytes($"{disk.Path}/ballast", new byte[5 << 20]);
        string starts = _site.WriteOutside("starts", "");
        RunOrder order =
            Orders.Single(Orders.Sh("big", $"echo $SWARM_ATTEMPT >> {starts}; head -c 4M /dev/zero > x", "x"));

        await site.Fail(order);
        Assert.Equal(ErrorCode.DiskFull, (await site.Fail(order with { Attempt = new Attempt(2) })).Code);
        File.Delete($"{disk.Path}/ballast");
        await site.Succeed(order with { Attempt = new Attempt(3) });

        Assert.Equal(["1", "3"], File.ReadAllLines(starts));
    }

    /// <summary>A plugin that ignores time limits.</summary>
    private sealed class HangingPlugin : IActivityPlugin
    {
        public string Name => "hanging";

        public string Description => "hangs";

        public ValueTask<PluginReport> ReportAsync(CancellationToken cancellationToken) =>
            throw new InvalidOperationException();

        public IReadOnlyList<string> Check(ActivitySpec activity) => [];

        public async ValueTask<PluginOutcome> ExecuteAsync(ActivityContext context, CancellationToken cancellationToken)
        {
            await Task.Delay(Timeout.InfiniteTimeSpan, context.Time, cancellationToken);
            return PluginOutcome.Done;
        }
    }

    /// <summary>A plugin with a bug.</summary>
    private sealed class ThrowingPlugin : IActivityPlugin
    {
        public string Name => "throwing";

        public string Description => "throws";

        public ValueTask<PluginReport> ReportAsync(CancellationToken cancellationToken) =>
            throw new InvalidOperationException();

        public IReadOnlyList<string> Check(ActivitySpec activity) => [];

        public ValueTask<PluginOutcome> ExecuteAsync(ActivityContext context, CancellationToken cancellationToken) =>
            throw new InvalidOperationException("it is\nbroken");
    }
}
