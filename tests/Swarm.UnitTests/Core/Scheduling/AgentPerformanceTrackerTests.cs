using Swarm.Core.Primitives;
using Swarm.Core.Views;
using Swarm.Model;
using Xunit;

namespace Swarm.UnitTests.Core.Scheduling;

/// <summary>An agent's claimed speed is corrected by the run times in the log.</summary>
public sealed class AgentPerformanceTrackerTests
{
    private static readonly Capabilities s_overstated = new(["noop"], [], [], Resources.OneCore, 1_000_000);

    private readonly LogBuilder _log = new();
    private readonly MemberKey _honest;
    private readonly MemberKey _overstating;
    private readonly CampaignGraph _graph;

    public AgentPerformanceTrackerTests()
    {
        _honest = _log.Found("a");
        _overstating = _log.Join("b", s_overstated);
        _log.Install([_honest], _honest, _overstating);
        _graph = _log.Submit([.. Enumerable.Range(0, 20).Select(i => ($"t{i}", Array.Empty<string>()))]);
    }

    [Fact]
    public void An_overstated_speed_is_corrected_by_observed_runs()
    {
        Assert.Equal(1_000_000, SpeedOf(_overstating));

        Run(6, micros: 900_000);

        Assert.Equal(1000, SpeedOf(_honest));
        Assert.InRange(SpeedOf(_overstating), 500, 2000);
    }

    [Fact]
    public void An_overstated_speed_does_not_distort_the_estimates_of_others()
    {
        Run(10, micros: 900_000);

        Assert.InRange(_log.State.History.ExpectedMicros(_graph, 19, 1000), 500_000, 5_000_000);
    }

    [Fact]
    public void Reported_run_time_is_capped_by_log_time()
    {
        Run(10, micros: 3_600_000_000);

        Assert.InRange(_log.State.History.ExpectedMicros(_graph, 19, 1000), 500_000, 5_000_000);
    }

    private int SpeedOf(MemberKey member) => _log.State.Performance.SpeedOf(_log.State.View.Find(member.Agent)!);

    // The two members alternate; each run takes one second of log time.
    private void Run(int activities, long micros)
    {
        for (int i = 0; i < activities; i++)
        {
            _log.Run(_graph, i, i % 2 == 0 ? _honest : _overstating, new ActivityOutcome.Succeeded(
                OutputManifest.Empty, RunFigures.None with { RunMicros = micros }));
        }
    }
}
