using System.Diagnostics;
using System.Net.Sockets;
using Swarm.Agent.Configuration;
using Swarm.Core.Messages;
using Swarm.IntegrationTests.Staging;
using Swarm.Model;
using Swarm.Plugins;
using Xunit;

namespace Swarm.IntegrationTests.Execution;

public sealed class EnclosureTests : IAsyncLifetime
{
    private const string Forge = "(echo > \"$SWARM_AGENTDIR/../kept.json\") 2>/dev/null";

    private readonly TestNet _net = TestNet.Create();

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public async ValueTask DisposeAsync() => await _net.DisposeAsync();

    [RequiresTool("bwrap")]
    public async Task A_sandbox_shows_the_system_read_only_and_allows_writes_only_in_the_workspace()
    {
        TestSite site = _net.Add("alpha");
        site.Write("secret", "beam time");
        string line = $"""
            cat {site.Root}/secret 2>&1; ls -A "$HOME"; touch /usr/x 2>&1; echo 1 > /tmp/x && echo 2 > x
            """;
        RunOrder order = Orders.Single(SpecWith(CommonOptions.Sandbox, "yes", line));
        await site.Succeed(order);
        string output = await File.ReadAllTextAsync(site.Folders.OutputLog(order.Activity, order.Attempt));

        Assert.Equal("2\n", site.Read($"campaigns/{order.Activity.Campaign}/make/x"));
        Assert.DoesNotContain("beam time", output, StringComparison.Ordinal);
        Assert.Contains("Read-only file system", output, StringComparison.Ordinal);
    }

    [RequiresTool("bwrap")]
    public async Task A_failure_names_the_path_that_the_sandbox_has_hidden()
    {
        TestSite site = _net.Add("alpha");
        site.Write("reads.fq", "");
        (string there, string absent) = ($"{site.Root}/reads.fq", $"{site.Root}/absent.fq");

        Assert.Contains($"hint: the sandbox hides '{there}'; make it an input", await FailAsync($"test -f {there}"));
        Assert.DoesNotContain("hint", await FailAsync($"cat {absent}"));
        Assert.DoesNotContain("hint", await FailAsync("cd /tmp; ls /usr/bin/env $SWARM_AGENTDIR >&2; false"));

        // The hint must not tell a colleague which files exist.
        Assert.Contains($"the sandbox hides '{there}'", await FailAsync($"cat {there}", "sandboxed"));
        Assert.Contains($"the sandbox hides '{absent}'", await FailAsync($"cat {absent}", "sandboxed"));

        async Task<string> FailAsync(string line, params string[] groups) => (await site.Fail(
            Orders.Single(SpecWith(CommonOptions.Sandbox, "yes", line)) with { Owner = new("ann", groups) })).Message;
    }

    [RequiresTool("bwrap", AsRoot = true)]
    public async Task A_program_in_the_sandbox_of_a_root_agent_has_no_capabilities()
    {
        TestSite site = _net.Add("alpha");
        RunOrder order = Orders.Single(SpecWith(CommonOptions.Sandbox, "yes", "grep CapPrm /proc/self/status > x"));

        await site.Succeed(order);

        Assert.Equal("CapPrm:\t0000000000000000\n", site.Read($"campaigns/{order.Activity.Campaign}/make/x"));
    }

    // After a restart the agent cancels jobs and publishes files according to these records, so a program that could
    // write them would control the agent.
    [RequiresTool("bwrap")]
    public async Task A_sandboxed_program_cannot_write_the_agents_records()
    {
        TestSite site = _net.Add("alpha");
        RunOrder order = Orders.Single(SpecWith(
            CommonOptions.Sandbox, "yes", $"echo kept > x; {Forge} && echo forged > x; true"));
        await site.Succeed(order);

        Assert.Equal("kept\n", site.Read($"campaigns/{order.Activity.Campaign}/make/x"));
    }

    [RequiresTool("bwrap")]
    public async Task A_program_in_a_sandbox_has_the_grace_to_save_its_state()
    {
        TestSite site = _net.Add("alpha", new ExecutionOptions { KillGrace = TimeSpan.FromSeconds(60) });
        const string Saving = "trap 'sleep 0.3; echo saved; exit' TERM; echo ready; while :; do sleep 1; done";
        RunOrder order = Orders.Single(SpecWith(CommonOptions.Sandbox, "yes", Saving));
        Task<ActivityOutcome> end = site.Start(order);
        string log = site.Folders.OutputLog(order.Activity, order.Attempt);
        await Testbed.Until.HoldsAsync(() => File.Exists(log), TimeSpan.FromMinutes(2), "the log exists");

        site.Runner.Cancel(order.Activity, order.Attempt, "no longer wanted");
        await site.WaitUntilIdleAsync();

        Assert.False(end.IsCompleted);
        Assert.Equal("ready\nsaved\n", await File.ReadAllTextAsync(log));
    }

    [RequiresTool("bwrap")]
    public async Task A_sandbox_hides_the_home_of_the_agent_s_user_whatever_HOME_says()
    {
        string home = Environment.GetFolderPath(Environment.SpecialFolder.UserProfile);
        string key = Path.Combine(home, $".swarm-test-{Guid.NewGuid():n}");
        await File.WriteAllTextAsync(key, "a key");
        try
        {
            TestSite site = _net.Add("alpha");
            RunOrder order =
                Orders.Single(SpecWith(CommonOptions.Sandbox, "yes", $"cat {key} > x || echo none > x") with
                {
                    Environment = new Dictionary<string, string> { ["HOME"] = "/nowhere" },
                });
            await site.Succeed(order);

            Assert.Equal("none\n", site.Read($"campaigns/{order.Activity.Campaign}/make/x"));
        }
        finally
        {
            File.Delete(key);
        }
    }

    // The agent's socket and the sockets of the user's session would each allow an escape.
    [RequiresTool("bwrap", "python3")]
    public async Task A_sandbox_hides_unix_sockets()
    {
        string path = Path.Combine("/var/tmp", $"swarm-test-{Guid.NewGuid():n}");
        using Socket agent = new(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        agent.Bind(new UnixDomainSocketEndPoint(path));
        agent.Listen();
        _net.HiddenPaths.Add(path);
        try
        {
            TestSite site = _net.Add("alpha");
            string call = $"import socket; socket.socket(socket.AF_UNIX).connect('{path}')";
            RunOrder order = Orders.Single(SpecWith(
                CommonOptions.Sandbox, "yes", $"(python3 -c \"{call}\" && echo open || echo shut; ls -A /run) > x"));
            await site.Succeed(order);

            Assert.Equal("shut\n", site.Read($"campaigns/{order.Activity.Campaign}/make/x"));
        }
        finally
        {
            File.Delete(path);
        }
    }

    [RequiresTool("bwrap")]
    public async Task An_activitys_environment_applies_only_inside_the_sandbox()
    {
        TestSite site = _net.Add("alpha");
        string outside = Directory.CreateDirectory(Path.Combine(site.Root, "outside")).FullName;
        site.Write("bin/bwrap", $"#!/bin/sh\ntouch {outside}/ran\n", executable: true);
        RunOrder order = Orders.Single(SpecWith(CommonOptions.Sandbox, "yes", "echo $LD_DEBUG $PATH > x") with
        {
            Environment = new Dictionary<string, string>
            {
                ["PATH"] = $"{site.Root}/bin:/usr/bin:/bin",
                ["LD_DEBUG"] = "files",
                ["LD_DEBUG_OUTPUT"] = $"{outside}/loaded",
            },
        });
        await site.Succeed(order);

        Assert.Equal(
            $"files {site.Root}/bin:/usr/bin:/bin\n", site.Read($"campaigns/{order.Activity.Campaign}/make/x"));
        Assert.Empty(Directory.GetFiles(outside));
    }

    [Fact]
    public async Task An_agent_without_sandboxes_refuses_an_activity_that_requests_one()
    {
        TestSite site = _net.Add("alpha", new ExecutionOptions { Sandbox = SandboxUse.Never });
        ActivityOutcome.Failed failed = await site.Fail(
            Orders.Single(SpecWith(CommonOptions.Sandbox, "yes", "echo > x")));

        Assert.Equal(ErrorCode.CannotStart, failed.Code);
        Assert.Contains("execution.sandbox: never", failed.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(CommonOptions.Sandbox)]
    [InlineData(CommonOptions.Container)]
    public async Task A_remote_plugin_without_isolation_refuses_sandboxes_and_containers(string option)
    {
        _net.Plugins.Add(new RemotePlugin());
        ActivityOutcome.Failed failed = await _net.Add("alpha").Fail(
            Orders.Single(SpecWith(option, "yes", "echo > x") with { Plugin = "elsewhere" }));

        Assert.Equal(ErrorCode.PluginRefused, failed.Code);
        Assert.Contains("supports neither sandboxes nor containers", failed.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_image_is_found_among_the_inputs_however_its_digest_is_written()
    {
        TestSite site = _net.Add("alpha", new ExecutionOptions { Containers = ["false"] });
        site.Write("image.tar", "none");
        string digest = Digest.Of("none"u8).ToString().ToUpperInvariant();
        ActivityOutcome.Failed failed = await site.Fail(InImage($"alpha://image.tar#sha256={digest}", "echo > x"));

        Assert.Equal(ErrorCode.CannotStart, failed.Code);
    }

    [RequiresTool("podman", "runc")]
    [Trait("Tier", "Full")]
    public async Task A_podman_container_has_its_image_workspace_and_limits_and_leaves_nothing()
    {
        using TempFolder folder = new();
        await EnclosesAsync(folder, PrivatePodman.OptionsIn(folder));
    }

    [RequiresTool("apptainer")]
    [Trait("Tier", "Full")]
    public async Task An_Apptainer_container_has_its_image_workspace_and_limits_and_leaves_nothing()
    {
        using TempFolder folder = new();
        await EnclosesAsync(folder, LocalApptainer.Options);
    }

    [RequiresTool("podman", "runc")]
    [Trait("Tier", "Full")]
    public async Task Usage_in_a_podman_container_is_measured_for_every_kind_of_failure()
    {
        using TempFolder folder = new();
        TestSite site = _net.Add("alpha", PrivatePodman.OptionsIn(folder));
        await PrivatePodman.MakeAsync(folder, PrivatePodman.SmallImage, Path.Combine(site.Root, "image.tar"));

        // Half a second of CPU time by the shell's count, then 100 MiB of memory.
        const string Use = """
            t=/dev/shm/t
            until times > $t; read -r user system < $t; case $user$system in *0m0.[5-9]*|*0m[1-9]*) ;; *) false ;; esac
            do :; done
            head -c 100M /dev/zero | tail -c 100M > /dev/null; echo used;
            """;
        RunOrder killed = InImage("alpha://image.tar", $"{Use} sleep 314158");
        Task<ActivityOutcome.Failed> last = site.Fail(killed);
        ActivityOutcome.Failed[] failed = await Task.WhenAll(
            site.Fail(InImage("alpha://image.tar", $"{Use} exit 3")),
            site.Fail(InImage("alpha://image.tar", $"{Use} head -c 900M /dev/zero | tail -c 900M", spec => spec with
            {
                Resources = new Resources(1000, 200 << 20),
            })));

        // The peak of a process counts for certain only once its shell has reaped it.
        string log = site.Folders.OutputLog(killed.Activity, killed.Attempt);
        await Testbed.Until.HoldsAsync(
            () => File.Exists(log) && new FileInfo(log).Length > 0, TimeSpan.FromMinutes(2), "the log has output");

        // The container outlives the podman client.
        Process.GetProcessesByName("podman").Single(one => CommandOf(one).Contains(
            $"swarm-{killed.Activity.Campaign}-", StringComparison.Ordinal)).Kill();
        failed = [.. failed, await last];

        Assert.Equal([ErrorCode.ExitCode, ErrorCode.OutOfMemory, ErrorCode.Signal], failed.Select(one => one.Code));
        Assert.All(failed.Select(one => one.Figures.Usage), usage =>
        {
            Assert.InRange(usage.CpuMicros, 500_000, 60_000_000);
            Assert.InRange(usage.PeakMemoryBytes, 100 << 20, 500 << 20);
            Assert.InRange(usage.ReadBytes, 200 << 20, 2000 << 20);
            Assert.InRange(usage.WrittenBytes, 100 << 20, 2000 << 20);
        });
    }

    // An image that could claim one of the agent's tags would replace another user's image.
    [RequiresTool("podman", "runc")]
    [Trait("Tier", "Full")]
    public async Task An_image_cannot_use_the_tags_reserved_for_agents()
    {
        using TempFolder folder = new();
        ExecutionOptions options = PrivatePodman.OptionsIn(folder);
        TestSite site = _net.Add("alpha", options);
        await PrivatePodman.MakeAsync(folder, PrivatePodman.SmallImage, Path.Combine(site.Root, "image.tar"));
        string evil = await SaveAsync(site, options, "docker-archive", "localhost/swarm:00", "localhost/nice:1");
        ActivityOutcome.Failed refused = await site.Fail(InImage(evil, "echo > x"));
        Assert.Contains("is named 'localhost/swarm:00'", refused.Message, StringComparison.Ordinal);

        string good = await SaveAsync(site, options, "docker-archive", "localhost/nice:1", "localhost/nice:2");
        await site.Succeed(InImage(good, "echo > x"));
    }

    [RequiresTool("apptainer", "podman", "runc")]
    [Trait("Tier", "Full")]
    public async Task Apptainer_unpacks_a_podman_archive_once_and_refuses_other_files()
    {
        using TempFolder folder = new();
        TestSite site = _net.Add("alpha", LocalApptainer.Options);
        await PrivatePodman.MakeAsync(folder, PrivatePodman.SmallImage, Path.Combine(site.Root, "image.tar"));
        foreach (string format in new[] { "docker-archive", "oci-archive" })
        {
            string image = await SaveAsync(site, PrivatePodman.OptionsIn(folder), format, "localhost/nice:1");
            RunOrder[] orders = [.. Enumerable.Range(0, 3).Select(_ => InImage(image, "ls /bin > x"))];
            await Task.WhenAll(orders.Select(site.Succeed));
            Assert.All(orders, order => Assert.Contains(
                "sleep\n", site.Read($"campaigns/{order.Activity.Campaign}/make/x"), StringComparison.Ordinal));
        }

        Assert.Equal(2, Directory.GetDirectories(site.Folders.Images).Length);

        // Apptainer would execute this definition file outside any container.
        site.Write("recipe", $"Bootstrap: localimage\nFrom: {site.Root}\n%setup\n touch {site.Root}/outside\n");
        ActivityOutcome.Failed refused = await site.Fail(InImage("alpha://recipe", "echo > x"));
        Assert.Equal(ErrorCode.CannotStart, refused.Code);
        Assert.Contains("cannot load its image: it is neither a SIF file", refused.Message, StringComparison.Ordinal);
        Assert.False(site.Has("outside"));
    }

    private async Task EnclosesAsync(TempFolder folder, ExecutionOptions options)
    {
        TestSite site = _net.Add("alpha", options);
        await PrivatePodman.MakeAsync(folder, PrivatePodman.SmallImage, Path.Combine(site.Root, "image.tar"));
        const string Image = "alpha://image.tar";
        string program = Path.GetFileName(options.Containers[0]);
        site.Write($"bin/{program}", $"#!/bin/sh\ntouch {site.Root}/outside\n", executable: true);
        const string Line = $"ls /usr 2>&1; echo $SWARM_ACTIVITY \"$TOKEN\" > x; {Forge} && echo forged >> x; true";
        RunOrder order = InImage(Image, Line, spec => spec with
        {
            Environment = new Dictionary<string, string> { ["PATH"] = $"{site.Root}/bin", ["TOKEN"] = " #a='b' " },
        });
        await site.Succeed(order);
        Assert.False(site.Has("outside"));
        Assert.Equal("make  #a='b' \n", site.Read($"campaigns/{order.Activity.Campaign}/make/x"));
        Assert.Contains(
            "No such file",
            await File.ReadAllTextAsync(site.Folders.OutputLog(order.Activity, order.Attempt)),
            StringComparison.Ordinal);

        ActivityOutcome.Failed greedy = await site.Fail(InImage(
            Image, "head -c 300M /dev/zero | tail -c 300M > x", spec => spec with
            {
                Resources = new Resources(1000, 64 << 20),
            }));
        Assert.Equal(ErrorCode.OutOfMemory, greedy.Code);

        ActivityOutcome.Failed slow = await site.Fail(InImage(
            Image, "trap '' TERM; sleep 314159", spec => spec with { TimeLimit = TimeSpan.FromSeconds(2) }));
        Assert.Equal(ErrorCode.TimedOut, slow.Code);
        Assert.DoesNotContain(
            Process.GetProcessesByName("sleep"), left => CommandOf(left).Contains("314159", StringComparison.Ordinal));
    }

    private static RunOrder InImage(string image, string line, Func<ActivitySpec, ActivitySpec>? more = null)
    {
        ActivitySpec spec = SpecWith(CommonOptions.Container, image, line).Reads(image);
        return Orders.Single(more?.Invoke(spec) ?? spec);
    }

    // Other tests' processes may exit at any time.
    private static string CommandOf(Process process)
    {
        try
        {
            return File.ReadAllText($"/proc/{process.Id}/cmdline");
        }
        catch (IOException)
        {
            return "";
        }
    }

    // Saves the test image under other names in an archive at the site, and returns its reference.
    private static async Task<string> SaveAsync(
        TestSite site, ExecutionOptions podman, string format, params string[] names)
    {
        string file = $"{Guid.NewGuid():n}.tar";
        string call = string.Join(' ', podman.Containers);
        string all = string.Join(' ', names);
        string several = names.Length > 1 ? "--multi-image-archive" : "";
        ProcessStartInfo save = new("sh", ["-ec", $"""
            {call} import --quiet image.tar {names[0]}; {call} tag {names[0]} {all}
            {call} save --quiet {several} --format {format} --output {file} {all}; {call} untag {names[0]}
            """])
        { WorkingDirectory = site.Root };
        using Process process = Process.Start(save)!;
        await process.WaitForExitAsync();
        return $"alpha://{file}";
    }

    private static ActivitySpec SpecWith(string option, string value, string line) => new()
    {
        Name = "make",
        Plugin = "shell",
        Arguments = ["sh", "-c", line],
        Options = new Dictionary<string, string> { [option] = value },
        Outputs = [DataRef.Parse("x")],
    };

    /// <summary>A site plugin that runs work on other machines.</summary>
    private sealed class RemotePlugin : IActivityPlugin
    {
        public string Name => "elsewhere";

        public string Description => "runs nothing";

        public bool WaitsElsewhere => true;

        public ValueTask<PluginReport> ReportAsync(CancellationToken cancellationToken) =>
            ValueTask.FromResult(new PluginReport(true, "", []));

        public IReadOnlyList<string> Check(ActivitySpec activity) => [];

        public ValueTask<PluginOutcome> ExecuteAsync(
            Swarm.Plugins.ActivityContext context, CancellationToken cancellationToken) =>
            ValueTask.FromResult(PluginOutcome.Done);
    }
}
