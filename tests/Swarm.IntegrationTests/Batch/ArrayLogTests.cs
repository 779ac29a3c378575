using Swarm.Agent.Configuration;
using Swarm.Core.Messages;
using Swarm.IntegrationTests.Staging;
using Swarm.Model;
using Xunit;

namespace Swarm.IntegrationTests.Batch;

/// <summary>The output of array elements on a real cluster.</summary>
[Trait("Tier", "Full")]
public sealed class ArrayLogTests(SlurmFixture slurm) : SlurmTestBase(slurm), IClassFixture<SlurmFixture>
{
    [RequiresTool("slurmctld", "slurmd", "munged", "sbatch")]
    public async Task No_two_elements_write_the_same_file()
    {
        RunOrder order = Elements(
            6, "readlink /proc/$$/fd/1 /proc/$$/fd/2; seq 5000 >&2; ls ../../job0/words$SWARM_ELEMENT");

        await _site.Succeed(order);

        Assert.Equal(18, Output(order).Split('\n', StringSplitOptions.RemoveEmptyEntries).Distinct().Count());
        Assert.Equal(
            Enumerable.Repeat(6, 5000),
            File.ReadLines(_site.Folders.ErrorLog(order.Activity, order.Attempt))
                .CountBy(line => line).Select(same => same.Value));
    }

    [RequiresTool("slurmctld", "slurmd", "munged", "sbatch")]
    public async Task Whole_lines_appear_while_they_run_and_only_once_after_reattaching()
    {
        string gate = Path.Combine(_site.Root, "gate");
        RunOrder first = Elements(2, $"printf 'one\\ntw'; {Await(gate + 1)}; echo o; {Await(gate + 2)}; printf .");
        RunOrder second = first with { Attempt = new Attempt(2) };
        _ = _site.Start(first);
        await ShowsAsync(first, "one\none\n");

        _site.Runner.Cancel(first.Activity, first.Attempt, "the agent is gone", leavesJobs: true);
        await File.WriteAllTextAsync(gate + 1, "");
        Task<OutputManifest> run = _site.Succeed(second);
        await ShowsAsync(second, "one\none\ntwo\ntwo\n");
        await File.WriteAllTextAsync(gate + 2, "");
        await run;

        Assert.Equal("one\none\ntwo\ntwo\n..", Output(second));
    }

    [RequiresTool("slurmctld", "slurmd", "munged", "sbatch")]
    public async Task An_array_of_an_older_agent_that_appends_to_the_log_itself_is_reattached()
    {
        string gate = Path.Combine(_site.Root, "gate");
        RunOrder first = Elements(1, $"echo one; {Await(gate)}; echo two >> $(cat {gate})");
        RunOrder second = first with { Attempt = new Attempt(2) };
        _ = _site.Start(first);
        await ShowsAsync(first, "one\n");
        _site.Runner.Cancel(first.Activity, first.Attempt, "the agent is gone", leavesJobs: true);
        Directory.Delete($"{_site.Folders.Run(first.Activity, first.Attempt)}/element-logs", recursive: true);
        await File.WriteAllTextAsync($"{gate}.new", _site.Folders.OutputLog(first.Activity, first.Attempt));
        File.Move($"{gate}.new", gate);

        await _site.Succeed(second);

        Assert.Equal("one\ntwo\n", Output(second));
    }

    [RequiresTool("slurmctld", "slurmd", "munged", "sbatch")]
    public async Task A_canceled_array_keeps_its_unfinished_lines()
    {
        RunOrder order = Elements(2, "printf 'one\\n.'; sleep 300");
        _ = _site.Start(order);
        await ShowsAsync(order, "one\none\n");
        await Cluster.HoldsAsync(
            () => Task.FromResult(
                _site.Seen.Any(seen => seen is AgentInput.RunAdvanced { Report.State: ActivityState.Running })),
            "it is seen to run");

        RunFigures used = await _site.CancelAsync(order);

        Assert.Equal("one\none\n..", Output(order));
        Assert.True(used.RunMicros > 0 && used.Usage == ProgramUsage.None, $"{used}");
    }

    [RequiresTool("slurmctld", "slurmd", "munged", "sbatch")]
    public async Task The_size_limit_holds_for_the_log_and_for_the_files_of_running_elements()
    {
        _site = _net.Add("beta", new ExecutionOptions { MaxLogBytes = 100_000 });
        RunOrder order = Elements(2, "seq 99999; while [ $(stat -Lc %s /proc/$$/fd/1) -gt 100000 ]; do sleep 1; done");

        await _site.Succeed(order);

        Assert.Equal(100_000, Output(order).Length);
    }

    private static string Await(string gate) => $"while [ ! -e {gate} ]; do sleep 0.1; done";

    private static RunOrder Elements(int count, string line) =>
        Orders.Single(Orders.Spec("slurm", ["sh", "-c", line], "x", ("elements", $"{count}")) with { Outputs = [] });

    private Task ShowsAsync(RunOrder order, string text) =>
        Cluster.HoldsAsync(() => Task.FromResult(Output(order) == text), $"the log is '{text}'");

    private string Output(RunOrder order)
    {
        string log = _site.Folders.OutputLog(order.Activity, order.Attempt);
        return File.Exists(log) ? File.ReadAllText(log) : "";
    }
}
