using System.Diagnostics;
using System.Globalization;
using Swarm.Agent.Platform;
using Swarm.Core.Messages;
using Swarm.IntegrationTests.Execution;
using Swarm.IntegrationTests.Staging;
using Swarm.Model;
using Xunit;
using static Swarm.IntegrationTests.Staging.Orders;

namespace Swarm.IntegrationTests.Plugins;

/// <summary>No process of a Dask cluster outlives its activity, however that ends.</summary>
[Trait("Tier", "Full")]
public sealed class DaskCleanupTests : IAsyncLifetime
{
    private const string Package = "/usr/lib/python3/dist-packages/distributed/__init__.py";

    private readonly TestNet _net = TestNet.Create();
    private readonly TestSite _site;
    private readonly string _pids;

    public DaskCleanupTests()
    {
        _site = _net.Add("alpha");
        _pids = _site.WriteOutside("pids/none", "") + "-there";
    }

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public async ValueTask DisposeAsync() => await _net.DisposeAsync();

    [RequiresTool(Package)]
    public async Task No_process_is_left_after_the_script_exits()
    {
        RunOrder order = Order("");
        await _site.Succeed(order);

        Assert.Equal(3, (await PidsAsync()).Distinct().Count());
        Assert.Empty(ProgramsOf(order));
    }

    [RequiresTool(Package)]
    public async Task No_process_is_left_after_cancellation()
    {
        RunOrder order = Order("time.sleep(300)");
        Task<ActivityOutcome> end = _site.Start(order);
        int[] all = await PidsAsync();
        Assert.Subset(ProgramsOf(order).ToHashSet(), all.ToHashSet());

        _site.Runner.Cancel(order.Activity, order.Attempt, "no longer wanted");
        await _site.WaitUntilIdleAsync();

        Assert.False(end.IsCompleted);
        Assert.Empty(ProgramsOf(order));
    }

    [RequiresTool(Package)]
    public async Task No_process_is_left_after_the_time_limit()
    {
        RunOrder order = Order("time.sleep(300)", TimeSpan.FromSeconds(3));
        ActivityOutcome.Failed failed = await _site.Fail(order);

        Assert.Equal(ErrorCode.TimedOut, failed.Code);
        Assert.Empty(ProgramsOf(order));
    }

    [RequiresTool(Package)]
    public async Task No_process_is_left_after_the_scheduler_is_killed()
    {
        RunOrder order = Order("time.sleep(300)");
        Task<ActivityOutcome> end = _site.Start(order);

        Process.GetProcessById((await PidsAsync())[2]).Kill();

        ActivityOutcome.Failed failed = Assert.IsType<ActivityOutcome.Failed>(await end);
        Assert.Equal(ErrorCode.Signal, failed.Code);
        Assert.Contains("the Dask scheduler ended before the work did: ended by signal 9", failed.Message,
            StringComparison.Ordinal);
        Assert.Empty(ProgramsOf(order));
    }

    // A script that writes the PIDs of itself, its worker and its scheduler, and then runs the given line.
    private RunOrder Order(string last, TimeSpan? limit = null)
    {
        _site.Write("say.py", $$"""
            import os, time
            from distributed import Client
            if __name__ == "__main__":
                client = Client()
                client.wait_for_workers(1, timeout=60)
                worker = client.submit(os.getpid).result()
                scheduler = client.run_on_scheduler(os.getpid)
                open("pids.new", "w").write(f"{os.getpid()} {worker} {scheduler}")
                os.rename("pids.new", os.environ["PIDS"])
                {{last}}
            """);
        return Orders.Single(
            Spec("dask", ["alpha://say.py"], null, ("python", "/usr/bin/python3")).Reads("alpha://say.py") with
            {
                Environment = new Dictionary<string, string> { ["PIDS"] = _pids },
                TimeLimit = limit,
            });
    }

    private static IEnumerable<int> ProgramsOf(RunOrder order) =>
        ProcessTable.WithVariable($"SWARM_CAMPAIGN={order.Activity.Campaign}");

    private async Task<int[]> PidsAsync()
    {
        await TempFolder.WaitForFileAsync(_pids);
        string text = await File.ReadAllTextAsync(_pids);
        return [.. text.Split(' ').Select(pid => int.Parse(pid, CultureInfo.InvariantCulture))];
    }
}
