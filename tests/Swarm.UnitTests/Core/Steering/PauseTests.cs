using Swarm.Core.Messages;
using Swarm.Core.State.Ledger;
using Swarm.Model;
using Xunit;
using static Swarm.Model.ActivityState;

namespace Swarm.UnitTests.Core.Steering;

/// <summary>An activity with a pause stays out of the ready set until its time.</summary>
public sealed class PauseTests
{
    private const long Hour = 3_600_000_000;

    private static readonly ActivitySpec s_rest = SteeringLog.Step("rest") with { Pause = new(Hour, 0) };

    private readonly SteeringLog _log = new();

    private CampaignLedger Ledger => _log.Builder.State.Ledger;

    private long Now => _log.Builder.State.BrokerMicros;

    [Fact]
    public void It_counts_from_the_end_of_its_parents_and_says_until_when()
    {
        CampaignRecord campaign = _log.Submit(null, SteeringLog.Step("mix"), s_rest with { After = ["mix"] });
        Pass(2 * Hour);

        _log.Complete(campaign, 0);

        Assert.Equal(Now + Hour, Ledger.NextWakeMicros);
        Assert.Equal(new Wait(WaitKind.Time) { UntilMicros = Now + Hour }, campaign.NoteOf(1).Facts.Wait);
        _log.AssertSnapshotIsExact();
        Pass(Hour - 3_000_000);
        Assert.Equal((Created, 0), (campaign.Activities[1].State, Ledger.Ready.CountIn(0)));
        Pass(0);
        Assert.Equal((Queued, long.MaxValue), (campaign.Activities[1].State, Ledger.NextWakeMicros));
    }

    [Theory]
    [InlineData(-Hour, Queued)]
    [InlineData(Hour, Created)]
    public void A_time_that_has_passed_holds_nothing_back(long fromNow, ActivityState state) =>
        Assert.Equal(state, _log.Submit(null, s_rest with { Pause = new(0, Now + fromNow) }).Activities[0].State);

    [Fact]
    public void A_requeue_does_not_begin_it_anew()
    {
        CampaignRecord campaign = _log.Submit(null, s_rest);
        Pass(Hour);

        _log.Builder.Run(campaign.Graph, 0, new ActivityOutcome.Released(ErrorCode.Draining, "drained"));

        Assert.Equal(Queued, campaign.Activities[0].State);
    }

    [Fact]
    public void A_cancellation_stops_it_and_a_retry_keeps_its_end()
    {
        CampaignRecord campaign = _log.Submit(null, s_rest, SteeringLog.Step("other"));
        long end = Ledger.NextWakeMicros;

        _log.Builder.Read("a", new LogEntry.ActivitiesCanceled(campaign.Graph.Id, [0], ""));
        Assert.Equal(long.MaxValue, Ledger.NextWakeMicros);
        _log.AssertSnapshotIsExact();
        _log.Builder.Read("a", new LogEntry.CampaignRetried(campaign.Graph.Id, []));

        Assert.Equal(end, Ledger.NextWakeMicros);
    }

    [Fact]
    public void It_counts_anew_after_a_parent_that_runs_again()
    {
        CampaignRecord campaign = _log.Submit(null, SteeringLog.Step("mix"), s_rest with { After = ["mix"] });
        _log.Complete(campaign, 0);

        _log.Builder.Read(
            "a", new LogEntry.CampaignRetried(campaign.Graph.Id, []) { Lost = [new(0, Attempt.First, true)] });
        Pass(2 * Hour);
        _log.Complete(campaign, 0);

        Assert.Equal((Created, Now + Hour), (campaign.Activities[1].State, Ledger.NextWakeMicros));
    }

    [Fact]
    public void A_negative_length_is_refused_and_the_longest_does_not_overflow()
    {
        Assert.Throws<CampaignInvalidException>(() => _log.Submit(null, s_rest with { Pause = new(-1, 0) }));
        Assert.Equal(Created, _log.Submit(null, s_rest with { Pause = new(long.MaxValue, 0) }).Activities[0].State);
    }

    private void Pass(long micros)
    {
        _log.Builder.Wait(micros);
        _log.Builder.Read("a", new LogEntry.Running(_log.A, []));
    }
}
