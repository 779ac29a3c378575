using Swarm.Agent.Configuration;
using Swarm.Agent.Execution;
using Swarm.Core.Messages;
using Swarm.IntegrationTests.Batch;
using Swarm.IntegrationTests.Movers;
using Swarm.IntegrationTests.Staging;
using Swarm.Model;
using Swarm.Testbed;
using Xunit;
using static Swarm.IntegrationTests.Staging.Orders;

namespace Swarm.IntegrationTests.Execution;

/// <summary>Where podman and Apptainer differ: entry points, memory limits, GPUs, mounts and streams.</summary>
[Trait("Tier", "Full")]
public sealed class ContainerRuntimeTests : IAsyncLifetime
{
    private const string Image = "alpha://image.tar";

    private readonly TempFolder _folder = new();
    private readonly TestNet _net = TestNet.Create();

    public ContainerRuntimeTests()
    {
        foreach ((string name, string script) in ScriptedBatch.Commands)
        {
            _folder.Write($"batch/{name}", script + "\n", executable: true);
        }

        _net.Variables["PATH"] =
            $"{_folder.Below("node")}:{_folder.Below("batch")}:{Environment.GetEnvironmentVariable("PATH")}";
    }

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public async ValueTask DisposeAsync()
    {
        await _net.DisposeAsync();
        _folder.Dispose();
    }

    [RequiresTool("podman", "runc")]
    public async Task Podman_runs_the_command_without_the_entry_point_of_the_image()
    {
        ExecutionOptions options = PrivatePodman.OptionsIn(_folder);
        string podman = string.Join(' ', options.Containers);
        TestSite site = await SiteAsync(options, $"""
            {PrivatePodman.SmallImage}
            {podman} import --quiet --change 'ENTRYPOINT ["/bin/cat"]' image.tar localhost/tool:1
            rm image.tar; {podman} save --quiet --output image.tar localhost/tool:1
            """);
        RunOrder[] orders =
            [Orders.Single(Inside("shell", "echo ran > x")), Orders.Single(Inside("pbs", "echo ran > x"))];

        await Task.WhenAll(orders.Select(site.Succeed));

        Assert.All(orders, order => Assert.Equal("ran\n", Made(site, order)));
    }

    [RequiresTool("podman", "runc")]
    public async Task The_agent_enforces_the_memory_limit_where_podman_has_no_memory_controller()
    {
        // Like rootless podman with cgroups v1, it lists no controller and limits nothing.
        string rootless = _folder.Write("rootless/podman", """
            #!/bin/sh
            for argument; do
              shift
              [ "$argument" = info ] && { echo '[]'; exit; }
              if [ "$argument" = --memory ]; then skip=yes; elif [ "$skip" ]; then skip=
              else set -- "$@" "$argument"; fi
            done
            exec podman "$@"
            """, executable: true);
        ExecutionOptions options = PrivatePodman.OptionsIn(_folder);
        TestSite site = await SiteAsync(options with { Containers = [rootless, .. options.Containers.Skip(1)] });
        Resources needs = new(1000, 64 << 20);

        await site.Succeed(Orders.Single(Inside("shell", "sleep 0.5; echo > x") with { Resources = needs }));
        ActivityOutcome.Failed greedy = await site.Fail(Orders.Single(
            Inside("shell", "(head -c 200M /dev/zero; sleep 60) | tail -c 200M > x") with { Resources = needs }));

        Assert.Equal(ErrorCode.OutOfMemory, greedy.Code);
    }

    [RequiresTool("apptainer", "/usr/bin/python3")]
    public async Task A_rank_that_is_started_on_a_terminal_keeps_its_output_and_its_exit_code()
    {
        string mpirun = _folder.Write("mpirun", """
            #!/usr/bin/python3
            import os, subprocess, sys
            reader, terminal = os.openpty()
            place = {"PMIX_RANK": "0", "OMPI_COMM_WORLD_SIZE": "2"}
            code = subprocess.call(sys.argv[1:], stdout=terminal, env={**os.environ, **place})
            os.close(terminal)
            print(code, os.read(reader, 1000).decode())
            """, executable: true);
        TestSite site = await SiteAsync(LocalApptainer.Options);
        string[] rank = ["sh", "-c", "[ -t 1 ] || echo $PMI_PORT; exit 7"];
        ActivitySpec spec = Spec("pbs", rank, "x", (CommonOptions.Container, Image), ("launcher", mpirun));
        RunOrder order = Orders.Single(spec.Reads(Image) with { StandardOutput = "x" });

        await site.Succeed(order);

        Assert.StartsWith("7 Swarm (this MPI library lacks PMIx", Made(site, order), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Docker_is_refused_only_for_activities_in_containers()
    {
        const string Refusal = "is Docker, which is not supported; install podman or Apptainer";
        string docker = WriteDocker("echo 'unknown flag: --conmon-pidfile' >&2; exit 125");
        ExecutionOptions options = new() { Containers = [docker] };
        TestSite site = await SiteAsync(options);

        await site.Succeed(Orders.Single(Sh("plain", "true")));
        Assert.Contains(Refusal, (await site.Fail(Orders.Single(Inside("shell", "true")))).Message);
        Assert.Contains(Refusal, (await site.Fail(Orders.Single(Inside("pbs", "true")))).Message);
        Assert.Contains(
            Refusal, await new HostTrials(options, TimeProvider.System).ContainerAsync(docker, CancellationToken.None));
    }

    [RequiresTool("podman", "runc")]
    public async Task A_docker_that_takes_the_options_of_podman_works()
    {
        ExecutionOptions options = PrivatePodman.OptionsIn(_folder);
        string docker = WriteDocker($"exec {string.Join(' ', options.Containers)} \"$@\"");
        TestSite site = await SiteAsync(options with { Containers = [docker] });

        await site.Succeed(Orders.Single(Inside("shell", "echo > x")));
    }

    // The node has device files that the agent's host lacks; the runtime is a stand-in that records its arguments.
    [Theory]
    [InlineData("apptainer", "/dev/nvidiactl", 1, "--device=/dev/infiniband", "--nv")]
    [InlineData("singularity", "/dev/nvidiactl", 1, "--userns", "--nv")]
    [InlineData("apptainer", "/dev/kfd", 1, "--userns", "--rocm")]
    [InlineData("apptainer", "/dev/nvidiactl", 0, "--userns", "")]
    [InlineData("podman", "/dev/nvidiactl /run/cdi/nvidia.yaml", 1, "--init", "nvidia.com/gpu=all")]
    [InlineData("podman", "/dev/nvidiactl /run/cdi/nvidia.yaml", 1, "--gpus=all", "")]
    [InlineData("podman", "/dev/kfd", 1, "--init", "/dev/kfd /dev/dri")]
    public async Task A_job_gets_the_GPUs_of_its_node(string runtime, string files, int gpus, string own, string passed)
    {
        Skips.For(RequiresToolAttribute.GetSkipReason("bwrap"));
        string devices = string.Join(' ', files.Split(' ').Select(file => $"--ro-bind /dev/null {file}"));
        OnNode($"bwrap --bind / / --dev /dev --tmpfs /run {devices}");
        string record = _folder.Below("arguments");
        string standIn = _folder.Write(
            $"stand-in/{runtime}", $"#!/bin/sh\nprintf '%s\\n' \"$@\" >> {record}\n", executable: true);
        TestSite site = await SiteAsync(new ExecutionOptions { Containers = [standIn], ContainerRun = [own] });

        await site.Succeed(Orders.Single(
            Inside("pbs", "true") with { Outputs = [], Resources = new Resources(1000) { Gpus = gpus } }));

        string[] known = ["--nv", "--rocm", "nvidia.com/gpu=all", "/dev/kfd", "/dev/dri"];
        Assert.Equal(passed, string.Join(' ', (await File.ReadAllLinesAsync(record)).Where(known.Contains)));
        Assert.Equal(runtime == "podman", (await File.ReadAllLinesAsync(record)).Contains("label=disable"));
        Assert.Equal(
            runtime == "podman" && !Environment.IsPrivilegedProcess,
            (await File.ReadAllLinesAsync(record)).Contains("run.oci.keep_original_groups=1"));
    }

    [RequiresTool("apptainer")]
    public async Task A_job_in_Apptainer_gets_its_streams_and_the_GPU_variables_of_the_batch_system()
    {
        OnNode("env CUDA_VISIBLE_DEVICES=2,3 ZE_AFFINITY_MASK=1");
        TestSite site = await SiteAsync(LocalApptainer.Options);
        site.Write("in", "abc\n");
        RunOrder order = Orders.Single(
            Inside("pbs", "cat; echo $CUDA_VISIBLE_DEVICES $ZE_AFFINITY_MASK").Reads("alpha://in") with
            {
                StandardInput = "in",
                StandardOutput = "x",
            });

        await site.Succeed(order);

        Assert.Equal("abc\n2,3 1\n", Made(site, order));
    }

    [RequiresTool("apptainer")]
    public async Task Apptainer_gets_read_only_mounts_and_the_standard_streams()
    {
        TestSite alpha = await SiteAsync(LocalApptainer.Options);
        TestSite beta = _net.Add("beta", LocalApptainer.Options);
        string[] names = ["m.txt", "with space", "a,b:c", "quote\"d", "ref/genome.fa"];
        Array.ForEach(names, name => alpha.Write($"raw/{name}", "original\n"));
        ActivitySpec spec = Inside("shell", """
            for file in m.txt 'with space' ref/genome.fa; do
              if (echo edited >> "$file") 2>/dev/null; then exit 3; fi
            done
            echo index > ref/new || exit 4
            cat - m.txt 'with space' a,b:c 'quote"d' ref/genome.fa; echo note >&2
            """);
        spec = spec with
        {
            Inputs =
            [
                .. spec.Inputs,
                .. names.Select(name => name.Split('/')[0]).Select(
                    name => new ActivityInput(DataRef.Parse($"alpha://raw/{name}"), name) { IsReadOnly = true }),
            ],
            StandardInput = "m.txt",
            StandardOutput = "x",
            StandardError = "x",
        };

        // At alpha the originals are mounted, at beta the files of its store.
        foreach (TestSite site in new[] { alpha, beta })
        {
            RunOrder order = Orders.Single(spec);
            await site.Succeed(order);
            Assert.Equal(string.Concat(Enumerable.Repeat("original\n", 6)) + "note\n", Made(site, order));
        }

        Assert.False(File.Exists(Path.Combine(alpha.Root, "raw", "ref", "new")));
    }

    [RequiresTool("podman", "runc")]
    public Task Podman_waits_for_a_background_writer() => WaitsForWritersAsync(PrivatePodman.OptionsIn(_folder));

    [RequiresTool("apptainer")]
    public Task Apptainer_waits_for_a_background_writer() => WaitsForWritersAsync(LocalApptainer.Options);

    [RequiresTool("podman", "runc")]
    public Task Podman_runs_an_image_without_a_shell() => RunsWithoutShellAsync(PrivatePodman.OptionsIn(_folder));

    [RequiresTool("apptainer")]
    public Task Apptainer_runs_an_image_without_a_shell() => RunsWithoutShellAsync(LocalApptainer.Options);

    [RequiresTool("podman", "runc")]
    public async Task A_program_in_podman_gets_the_signal_to_end()
    {
        TestSite site = await SiteAsync(PrivatePodman.OptionsIn(_folder) with { KillGrace = TimeSpan.FromMinutes(1) });
        RunOrder order = Orders.Single(
            Inside("shell", "trap 'sleep 0.3; echo saved; exit' TERM; echo ready; while :; do sleep 0.1; done"));
        _ = site.Start(order);
        string log = site.Folders.OutputLog(order.Activity, order.Attempt);
        await Until.HoldsAsync(() => File.Exists(log), TimeSpan.FromMinutes(2), "it has started");

        RunFigures used = await site.CancelAsync(order);

        Assert.Equal("ready\nsaved\n", await File.ReadAllTextAsync(log));
        Assert.True(used is { RunMicros: > 0, Usage.ReadBytes: > 0 }, $"{used}");
    }

    [RequiresTool("apptainer")]
    public async Task Apptainer_gets_back_the_files_that_a_purge_took_from_its_image()
    {
        TestSite site = await SiteAsync(LocalApptainer.Options);
        await site.Succeed(Orders.Single(Inside("shell", "ls > x")));
        string image = Assert.Single(Directory.GetDirectories(site.Folders.Images));

        File.Delete($"{image}/bin/ls");
        File.SetLastWriteTimeUtc($"{image}.count", DateTime.UnixEpoch);
        await site.Succeed(Orders.Single(Inside("shell", "ls > x")));

        // An image of 0.3.0 has no count.
        Directory.Delete($"{image}/bin", recursive: true);
        File.Delete($"{image}.count");
        await site.Succeed(Orders.Single(Inside("pbs", "ls > x")));
    }

    [Fact]
    public async Task A_sandbox_that_AppArmor_denies_names_the_profile()
    {
        ActivityOutcome.Failed failed = await _net.Add("alpha").Fail(Orders.Single(
            Sh("use", "echo 'bwrap: loopback: Failed RTM_NEWADDR: Operation not permitted' >&2; exit 1")));

        Assert.Contains("bwrap-userns-restrict", failed.Message, StringComparison.Ordinal);
    }

    [RequiresTool("podman", "runc", "apptainer")]
    public async Task An_option_keeps_the_entry_point_that_activates_an_image()
    {
        ExecutionOptions options = PrivatePodman.OptionsIn(_folder);
        string podman = string.Join(' ', options.Containers);
        TestSite alpha = await SiteAsync(options, $"""
            {PrivatePodman.SmallImage}
            echo 'export BEAM=7; exec "$@"' > r/activate; tar -C r -cf image.tar .
            {podman} import --quiet --change 'ENTRYPOINT ["/bin/sh", "/activate"]' image.tar localhost/tool:1
            rm image.tar; {podman} save --quiet --output image.tar localhost/tool:1
            """);
        foreach (TestSite site in new[] { alpha, _net.Add("beta", LocalApptainer.Options) })
        {
            foreach (string plugin in new[] { "shell", "pbs" })
            {
                (string, string)[] kept = [(CommonOptions.Container, Image), (CommonOptions.EntryPoint, "yes")];
                RunOrder order =
                    Orders.Single(Spec(plugin, ["sh", "-c", "echo $BEAM '$a\"' > x"], "x", kept).Reads(Image));

                await site.Succeed(order);

                Assert.Equal("7 $a\"\n", Made(site, order));
            }
        }
    }

    [RequiresTool("podman", "runc", "apptainer")]
    public async Task A_container_can_use_its_memory_as_shared_memory()
    {
        ExecutionOptions options = PrivatePodman.OptionsIn(_folder);
        TestSite site = await SiteAsync(options);
        string settings = _folder.Write("containers.conf", "[containers]\nipcns = \"host\"\n");
        TestSite sharing = _net.Add(
            "beta", options with { Containers = ["env", $"CONTAINERS_CONF={settings}", .. options.Containers] });
        const string Fill = "head -c 80M /dev/zero > /dev/shm/a && echo > x";
        Resources needs = new(1000, 256 << 20);

        await site.Succeed(Orders.Single(Inside("shell", Fill) with { Resources = needs }));
        await site.Succeed(Orders.Single(Inside("pbs", Fill) with { Resources = needs }));
        await sharing.Succeed(Orders.Single(Inside("shell", "echo > x") with { Resources = needs }));
        await _net.Add("gamma", LocalApptainer.Options).Succeed(Orders.Single(Inside("shell", Fill)));
    }

    [RequiresTool("podman", "runc")]
    public async Task A_podman_whose_rm_has_no_time_option_leaves_no_container()
    {
        ExecutionOptions options = PrivatePodman.OptionsIn(_folder);
        string old = _folder.Write("old/podman", """
            #!/bin/sh
            case " $* " in *" rm "*" --time "*) echo 'unknown flag: --time' >&2; exit 125 ;; esac
            exec podman "$@"
            """, executable: true);
        TestSite site = await SiteAsync(options with { Containers = [old, .. options.Containers.Skip(1)] });
        RunOrder order = Orders.Single(Inside("shell", "trap '' TERM; echo ready; sleep 60") with { Outputs = [] });
        _ = site.Start(order);
        string log = site.Folders.OutputLog(order.Activity, order.Attempt);
        await Until.HoldsAsync(() => File.Exists(log), TimeSpan.FromMinutes(2), "it has started");

        site.Runner.Cancel(order.Activity, order.Attempt, "no longer wanted");
        await site.WaitUntilIdleAsync();

        ToolDaemon.Run("sh", ["-c", $"{string.Join(' ', options.Containers)} ps --quiet > {_folder.Below("left")}"]);
        Assert.Equal("", await File.ReadAllTextAsync(_folder.Below("left")));
    }

    [RequiresTool("podman", "runc", "xz")]
    public Task Podman_runs_a_compressed_archive() => RunsCompressedAsync(PrivatePodman.OptionsIn(_folder));

    [RequiresTool("apptainer", "xz")]
    public Task Apptainer_runs_a_compressed_archive() => RunsCompressedAsync(LocalApptainer.Options);

    private async Task RunsCompressedAsync(ExecutionOptions options)
    {
        const string Save = """
            mv image.tar layer.tar
            printf '{"architecture":"%s","os":"linux","rootfs":{"type":"layers","diff_ids":["sha256:%s"]}}' \
              "$(uname -m | sed 's/x86_64/amd64/; s/aarch64/arm64/')" "$(sha256sum <layer.tar | cut -c1-64)" >c.json
            echo '[{"Config":"c.json","RepoTags":["localhost/packed:1"],"Layers":["layer.tar"]}]' >manifest.json
            tar -c manifest.json c.json layer.tar
            """;
        TestSite site = _net.Add("alpha", options);
        foreach ((string tool, string plugin) in new[] { ("gzip", "shell"), ("xz", "pbs") })
        {
            using TempFolder folder = new();
            string image = Path.Combine(site.Root, "image.tar");
            File.Delete(image);
            await PrivatePodman.MakeAsync(folder, $"{PrivatePodman.SmallImage}\n{Save} | {tool} -1 >image.tar", image);
            RunOrder order = Orders.Single(Inside(plugin, "echo ran > x"));

            await site.Succeed(order);

            Assert.Equal("ran\n", Made(site, order));
        }
    }

    private async Task WaitsForWritersAsync(ExecutionOptions options)
    {
        TestSite site = await SiteAsync(options);
        foreach (string plugin in new[] { "shell", "pbs" })
        {
            // The writers outlast the time that any process gets.
            RunOrder[] orders =
            [
                Orders.Single(Inside(plugin, "sleep 300 & exec > x; echo 1; { sleep 4; echo 2; } &")),
                Orders.Single(Inside(plugin, "echo 1; { sleep 4; echo 2; } &") with { StandardOutput = "x" }),
            ];

            await Task.WhenAll(orders.Select(site.Succeed));

            Assert.All(orders, order => Assert.Equal("1\n2\n", Made(site, order)));
        }
    }

    private async Task RunsWithoutShellAsync(ExecutionOptions options)
    {
        TestSite site = await SiteAsync(options, $"{PrivatePodman.SmallImage}; rm r/bin/sh; tar -C r -cf image.tar .");
        foreach (string plugin in new[] { "shell", "pbs" })
        {
            RunOrder order =
                Orders.Single(Inside(plugin, "") with { Arguments = ["/bin/ls", "/bin/cat"], StandardOutput = "x" });

            await site.Succeed(order);

            Assert.Equal("/bin/cat\n", Made(site, order));
        }
    }

    private string WriteDocker(string line) => _folder.Write(
        "stand-in/docker",
        $"#!/bin/sh\n[ \"$1\" = --version ] && exec echo 'Docker version 27.0.0, build 0'\n{line}\n",
        executable: true);

    // The scripted qstat runs the jobs, so what wraps it is their node.
    private void OnNode(string wrapper) => _folder.Write(
        "node/qstat", $"#!/bin/sh\nexec {wrapper} {_folder.Below("batch/qstat")} \"$@\"\n", executable: true);

    private async Task<TestSite> SiteAsync(ExecutionOptions options, string image = PrivatePodman.SmallImage)
    {
        TestSite site = _net.Add("alpha", options);
        await PrivatePodman.MakeAsync(_folder, image, Path.Combine(site.Root, "image.tar"));
        return site;
    }

    private static ActivitySpec Inside(string plugin, string line) =>
        Spec(plugin, ["sh", "-c", line], "x", (CommonOptions.Container, Image)).Reads(Image);

    private static string Made(TestSite site, RunOrder order) =>
        site.Read($"campaigns/{order.Activity.Campaign}/make/x");
}
