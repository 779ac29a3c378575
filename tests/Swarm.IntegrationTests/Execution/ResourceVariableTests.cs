using Swarm.Agent.Configuration;
using Swarm.Agent.Programs;
using Swarm.Core.Messages;
using Swarm.IntegrationTests.Staging;
using Swarm.Model;
using Xunit;

namespace Swarm.IntegrationTests.Execution;

/// <summary>The variables that tell programs their GPUs, threads and memory.</summary>
public sealed class ResourceVariableTests : IAsyncLifetime
{
    private const string Cuda = "CUDA_VISIBLE_DEVICES";
    private const string Rocr = "ROCR_VISIBLE_DEVICES";

    private readonly TestNet _net = TestNet.Create();

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public async ValueTask DisposeAsync() => await _net.DisposeAsync();

    [Fact]
    public async Task Concurrent_activities_get_different_devices_of_the_agents_list()
    {
        _net.Gpus = Pool(Cuda);
        TestSite site = _net.Add("alpha");
        string seen = Path.GetDirectoryName(site.WriteOutside("seen/.keep", ""))!;

        // Each takes its device exclusively, and ends only when both devices have been in use.
        ActivitySpec train = Orders.Sh("train", $"""
            cd {seen}; mkdir lock${Cuda} || exit 1; touch ${Cuda}
            until test -e 2 && test -e 3; do sleep 0.01; done; rmdir lock${Cuda}
            """) with
        { Resources = new Resources(Gpus: 1) };
        await Task.WhenAll(Enumerable.Range(0, 4).Select(_ => site.Succeed(Orders.Single(train))));

        Assert.Equal("2,3", await ValueAsync(site, Cuda, new Resources(Gpus: 2)));
        Assert.Equal("", await ValueAsync(site, Cuda, Resources.OneCore));
        Assert.Equal("7", await ValueAsync(site, Cuda, new Resources(Gpus: 1), (Cuda, "7")));
    }

    [RequiresTool("bwrap")]
    public async Task A_sandbox_gets_its_devices_too()
    {
        _net.Gpus = Pool(Cuda);
        TestSite site = _net.Add("alpha", new() { Sandbox = SandboxUse.Always });

        Assert.Equal("2", await ValueAsync(site, Cuda, new Resources(Gpus: 1)));
    }

    [Fact]
    public async Task On_AMD_the_CUDA_variable_does_not_hide_the_assigned_device()
    {
        _net.Gpus = Pool(Rocr);
        TestSite site = _net.Add("alpha");

        Assert.Equal("2", await ValueAsync(site, Rocr, new Resources(Gpus: 1)));
        Assert.Equal("unset", await ValueAsync(site, Cuda, new Resources(Gpus: 1)));
    }

    [Theory]
    [InlineData(GpuDevices.Nvidia, "CUDA_VISIBLE_DEVICES=1,3 CUDA_DEVICE_ORDER=PCI_BUS_ID")]
    [InlineData(GpuDevices.Amd, "ROCR_VISIBLE_DEVICES=1,3 HIP_VISIBLE_DEVICES=0,1 CUDA_DEVICE_ORDER=PCI_BUS_ID")]
    public void A_host_sets_only_the_device_variables_of_its_vendor_and_keeps_their_order(string driver, string set)
    {
        GpuPool pool = new(4, name => name == "CUDA_DEVICE_ORDER" ? "PCI_BUS_ID" : null, path => path == driver);

        Assert.Equal(set, string.Join(' ', pool.VariablesOf([1, 3]).Select(one => $"{one.Key}={one.Value}")));
    }

    [Fact]
    public async Task Threads_and_memory_follow_the_declared_needs_unless_the_activity_sets_them()
    {
        TestSite site = _net.Add("alpha");
        Resources needs = new(3000, 500L << 20);

        Assert.Equal("3", await ValueAsync(site, "OMP_NUM_THREADS", needs));
        Assert.Equal("3", await ValueAsync(site, "OPENBLAS_NUM_THREADS", needs));
        Assert.Equal("8", await ValueAsync(site, "OMP_NUM_THREADS", needs, ("OMP_NUM_THREADS", "8")));
        Assert.Equal("unset", await ValueAsync(site, "MKL_NUM_THREADS", needs, ("OMP_NUM_THREADS", "8")));
        Assert.Equal("500", await ValueAsync(site, "SWARM_MEMORY_MIB", needs));
        foreach (string name in new[] { "OMP_NUM_THREADS", "SWARM_MEMORY_BYTES", Cuda })
        {
            Assert.Equal("unset", await ValueAsync(site, name, Resources.OneCore));
        }
    }

    [Fact]
    public async Task The_elements_of_a_map_share_its_cores()
    {
        await _net.Add("alpha").Succeed(Orders.Single(
            Orders.Spec("map", ["sh", "-c", "test $OMP_NUM_THREADS = 2"], null, ("count", "2"), ("at-once", "2")) with
            {
                Resources = new Resources(4000),
            }));
    }

    [Fact]
    public async Task Intel_GPUs_are_assigned_by_their_mask()
    {
        const string Mask = "ZE_AFFINITY_MASK";
        _net.Gpus = Pool(Mask);
        TestSite site = _net.Add("alpha");

        Assert.Equal("2", await ValueAsync(site, Mask, new Resources(Gpus: 1)));
        Assert.Equal("unset", await ValueAsync(site, Mask, Resources.OneCore));
        Assert.Equal("5", new GpuPool(6, _ => null, _ => false).VariablesOf([5]).ToDictionary()[Mask]);
    }

    private static GpuPool Pool(string variable) => new(2, name => name == variable ? "2, 3" : null, _ => false);

    private static async Task<string> ValueAsync(
        TestSite site, string name, Resources needs, params (string Name, string Value)[] environment)
    {
        RunOrder order = Orders.Single(Orders.Sh("show", $"printf %s \"${{{name}-unset}}\" > value", "value") with
        {
            Resources = needs,
            Environment = environment.ToDictionary(),
        });
        await site.Succeed(order);
        return site.Read($"campaigns/{order.Activity.Campaign}/show/value");
    }
}
