using Swarm.Core.Messages;
using Swarm.Model;
using Xunit;

namespace Swarm.UnitTests.Core;

/// <summary>Brief runs share log entries, and nothing waits for a tick because of that.</summary>
public sealed class BriefRunTests
{
    private const int Count = 600;

    private readonly SoloSwarm _swarm = new();

    public BriefRunTests()
    {
        ActivitySpec[] parts =
            [.. Enumerable.Range(0, Count).Select(i => new ActivitySpec { Name = $"part-{i}", Plugin = "noop" })];
        _swarm.Submit([.. parts, new() { Name = "sum", Plugin = "noop", After = [.. parts.Select(one => one.Name)] }]);
    }

    private IEnumerable<LogEntry.Finished> Finished => _swarm.Log.Select(one => one.Event).OfType<LogEntry.Finished>();

    [Fact]
    public void The_results_of_a_fan_in_share_entries_and_its_reader_starts_with_the_last()
    {
        EndRuns(Count);

        Assert.Equal("sum", _swarm.Runs[^1].Spec.Name);
        Assert.Equal(Count, Finished.Sum(entry => entry.Runs.Count));
        Assert.InRange(Finished.Count(), 1, Count / 10);
    }

    [Fact]
    public void Collected_results_are_reported_although_the_next_run_is_long()
    {
        EndRuns(200);

        _swarm.Pass(200_000);

        Assert.Equal(200, Finished.Sum(entry => entry.Runs.Count));
    }

    private void EndRuns(int count)
    {
        for (int i = 0; i < count; i++)
        {
            _swarm.EndAfter(_swarm.Runs[i], 1_000);
        }
    }
}
