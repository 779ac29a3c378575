using Swarm.Agent.Configuration;
using Swarm.Agent.Platform;
using Swarm.Core.Messages;
using Swarm.IntegrationTests.Execution;
using Swarm.IntegrationTests.Staging;
using Swarm.Model;
using Xunit;
using static Swarm.IntegrationTests.Staging.Orders;

namespace Swarm.IntegrationTests.Plugins;

/// <summary>Workflow engines in containers, which see only their image.</summary>
[Trait("Tier", "Full")]
public sealed class FlowContainerTests : IAsyncLifetime
{
    private const string Image = "alpha://image.tar";

    // Debian's Python and Dask, the libraries that they load, and a shell.
    private const string DaskImage = """
        set -e; mkdir -p r/tmp r/bin r/usr/bin; cp /bin/dash r/bin/sh; cp /usr/bin/python3 r/usr/bin
        (cd /
        for p in 'dask*' 'distributed*' click cloudpickle heapdict.py jinja2 locket markupsafe msgpack packaging \
          psutil sortedcontainers tblib tlz toolz tornado typing_extensions.py yaml zict; do
          ls -d usr/lib/python3/*/$p
        done | tar -c --exclude='config-*' --exclude=test --exclude=tests -T - usr/lib/python3.*) | tar -C r -x
        rm -rf r/usr/lib/python3.*/dist-packages/numpy   # a stub that would be imported as an empty package
        for f in $(find r -name '*.so' -o -name python3 -type f -o -name sh | xargs ldd |
          awk '/\(0x/ {print $(NF - 1)}' | grep ^/ | sort -u); do mkdir -p "r$(dirname "$f")"; cp -L "$f" "r$f"; done
        tar -C r -cf image.tar .
        """;

    // An empty image with a mount point for the host's programs, which are mounted read-only.
    private const string EngineImage = """
        set -e; mkdir -p r/usr r/tmp; for d in bin lib lib64; do ln -s usr/$d r/$d; done; tar -C r -cf image.tar .
        """;

    private readonly TempFolder _folder = new();
    private readonly TestNet _net = TestNet.Create();

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public async ValueTask DisposeAsync()
    {
        await _net.DisposeAsync();
        _folder.Dispose();
    }

    [RequiresTool("podman", "runc")]
    public async Task Each_element_of_a_map_is_in_a_container()
    {
        TestSite site = await MakeAsync(PrivatePodman.OptionsIn(_folder), PrivatePodman.SmallImage);
        string line = "test ! -e /usr && echo $SWARM_ELEMENT {n} >> x";
        RunOrder order = InContainer(Spec("map", ["sh", "-c", line], "x", ("each", "n\na\nb")));
        await site.Succeed(order);

        Assert.Equal("0 a\n1 b\n", Made(site, order));
    }

    [RequiresTool("podman", "runc", "/usr/lib/python3/dist-packages/distributed/__init__.py")]
    public Task Python_and_a_whole_dask_cluster_are_in_containers() =>
        FlowsAreInsideAsync(PrivatePodman.OptionsIn(_folder));

    [RequiresTool("apptainer", "/usr/lib/python3/dist-packages/distributed/__init__.py")]
    public Task Python_and_a_whole_dask_cluster_are_in_containers_by_apptainer() =>
        FlowsAreInsideAsync(LocalApptainer.Options);

    [RequiresTool("podman", "runc", "snakemake")]
    public async Task A_snakemake_workflow_is_in_a_container()
    {
        TestSite site = await MakeAsync(EngineOptions, EngineImage);
        site.Write("Snakefile", """
            rule all:
                input: "x"
            rule one:
                output: "one"
                shell: "test ! -e /var/lib && echo 1 > {output}"
            rule two:
                input: "one"
                output: "x"
                shell: "cat {input} {input} > {output}"
            """);
        RunOrder order = InContainer(Spec("snakemake", ["alpha://Snakefile"], "x").Reads("alpha://Snakefile"));
        await site.Succeed(order);

        Assert.Equal("1\n1\n", Made(site, order));
    }

    // Most tools name their own image, but there is no docker inside the container.
    [RequiresTool("podman", "runc", "cwltool")]
    public async Task A_cwl_tool_runs_in_the_activitys_container_instead_of_its_own()
    {
        TestSite site = await MakeAsync(EngineOptions, EngineImage);
        site.Write("say.cwl", """
            cwlVersion: v1.2
            class: CommandLineTool
            baseCommand: [sh, -c, 'test ! -e /var/lib && echo "$0"']
            stdout: x
            hints:
              DockerRequirement: {dockerPull: "debian:12"}
            inputs:
              word: {type: string, inputBinding: {position: 1}}
            outputs:
              said: {type: stdout}
            """);
        RunOrder order = InContainer(
            Spec("cwltool", ["alpha://say.cwl", "--word", "beam"], "x").Reads("alpha://say.cwl") with
            {
                Environment = new Dictionary<string, string> { ["CWLTOOL_OPTIONS"] = "--no-container" },
            });
        await site.Succeed(order);

        Assert.Equal("beam\n", Made(site, order));
    }

    private async Task FlowsAreInsideAsync(ExecutionOptions options)
    {
        TestSite site = await MakeAsync(options, DaskImage);
        site.Write("say.py", "import os, sys; open('x', 'w').write(f\"{sys.argv[1:]} {os.path.exists('/var/lib')}\")");
        RunOrder python = InContainer(Spec("python", ["alpha://say.py", "a b"], "x").Reads("alpha://say.py"));
        await site.Succeed(python);
        Assert.Equal("['a b'] False", Made(site, python));

        site.Write("sum.py", """
            import os
            from distributed import Client
            if __name__ == "__main__":
                with Client() as client:
                    total = sum(client.gather(client.map(lambda i: i * i, range(100))))
                    places = [client.submit(os.path.exists, "/var/lib").result(),
                              client.run_on_scheduler(os.path.exists, "/var/lib")]
                    open("x", "w").write(f"{total} {places}")
            """);
        RunOrder dask = InContainer(
            Spec("dask", ["alpha://sum.py"], "x", ("python", "/usr/bin/python3")).Reads("alpha://sum.py"));
        await site.Succeed(dask);
        Assert.Equal("328350 [False, False]", Made(site, dask));
        Assert.Empty(ProcessTable.WithVariable($"SWARM_CAMPAIGN={dask.Activity.Campaign}"));
    }

    private ExecutionOptions EngineOptions
    {
        get
        {
            ExecutionOptions options = PrivatePodman.OptionsIn(_folder);
            return options with { ContainerRun = [.. options.ContainerRun, "--volume", "/usr:/usr:ro"] };
        }
    }

    private static RunOrder InContainer(ActivitySpec spec) => Orders.Single(spec.Reads(Image) with
    {
        Options = new Dictionary<string, string>(spec.Options) { [CommonOptions.Container] = Image },
    });

    private async Task<TestSite> MakeAsync(ExecutionOptions options, string image)
    {
        TestSite site = _net.Add("alpha", options);
        await PrivatePodman.MakeAsync(_folder, image, Path.Combine(site.Root, "image.tar"));
        return site;
    }

    private static string Made(TestSite site, RunOrder order) =>
        site.Read($"campaigns/{order.Activity.Campaign}/make/x");
}
