using Swarm.Core.Primitives;
using Swarm.Core.Views;
using Swarm.Model;
using Xunit;

namespace Swarm.UnitTests.Core.Scheduling;

/// <summary>An agent's claimed speed is corrected by the run times in the log.</summary>
public sealed class TrackRecordTests
{
    private static readonly Capabilities s_boast = new(["noop"], [], [], Resources.OneCore, 1_000_000);

    private readonly FoldedLog _log = new();
    private readonly MemberKey _honest;
    private readonly MemberKey _boaster;
    private readonly CampaignGraph _graph;

    public TrackRecordTests()
    {
        _honest = _log.Found("a");
        _boaster = _log.Join("b", s_boast);
        _log.Install([_honest], _honest, _boaster);
        _graph = _log.Submit([.. Enumerable.Range(0, 20).Select(i => ($"t{i}", Array.Empty<string>()))]);
    }

    [Fact]
    public void Who_says_that_it_is_a_thousand_times_as_fast_is_believed_until_its_runs_show_otherwise()
    {
        Assert.Equal(1_000_000, SpeedOf(_boaster));

        Run(6, micros: 900_000);

        Assert.Equal(1000, SpeedOf(_honest));
        Assert.InRange(SpeedOf(_boaster), 500, 2000);
    }

    [Fact]
    public void What_a_boaster_says_of_its_runs_does_not_change_what_is_expected_of_others()
    {
        Run(10, micros: 900_000);

        Assert.InRange(_log.Fold.History.ExpectedMicros(_graph, 19, 1000), 500_000, 5_000_000);
    }

    [Fact]
    public void A_run_took_no_longer_than_the_log_shows()
    {
        Run(10, micros: 3_600_000_000);

        Assert.InRange(_log.Fold.History.ExpectedMicros(_graph, 19, 1000), 500_000, 5_000_000);
    }

    private int SpeedOf(MemberKey member) => _log.Fold.Performance.SpeedOf(_log.Fold.View.Find(member.Agent)!);

    // The two members alternate; each run takes one second of log time.
    private void Run(int activities, long micros)
    {
        for (int i = 0; i < activities; i++)
        {
            _log.Run(_graph, i, i % 2 == 0 ? _honest : _boaster, new ActivityOutcome.Succeeded(
                OutputManifest.Empty, RunFigures.None with { RunMicros = micros }));
        }
    }
}
