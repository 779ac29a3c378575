using Swarm.Core.Authorisation;
using Swarm.Core.Local.Runs;
using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.State;
using Swarm.Core.State.Ledger;
using Swarm.Model;
using Xunit;

namespace Swarm.UnitTests.Core;

/// <summary>How long the log waits for the attempt of an unreachable agent.</summary>
public sealed class LeaseTests
{
    private static readonly ActivitySpec s_job = new() { Name = "job", Plugin = "noop" };

    private readonly LogBuilder _log = new();
    private MemberKey _other;
    private MemberKey _holder;
    private CampaignRecord _campaign = null!;
    private (ActivityId Activity, Attempt Attempt) _run;

    private CampaignLedger Ledger => _log.State.Ledger;

    private int MinutesLeft =>
        (int)Math.Round(Ledger.Awaited.Sum(one => one.UntilMicros - _log.State.BrokerMicros) / 60e6);

    [Theory]
    [InlineData(0, 0, 0)]
    [InlineData(0, 5, 5)]
    [InlineData(0, 600, 40)]
    [InlineData(20, 0, 20)]
    [InlineData(20, 5, 25)]
    public void The_lease_grows_with_the_time_in_a_queue_and_the_run_time(int queued, int ran, int minutes)
    {
        Start(s_job);
        Work(ActivityState.StagingIn, queued);
        Work(ActivityState.Running, ran);
        Remove();

        Assert.Equal(minutes, MinutesLeft);
        Assert.Equal(minutes > 0, _campaign.Activities[0].State.IsOpen());
    }

    [Theory]
    [InlineData(0)]
    [InlineData(300)]
    public void The_authors_lease_replaces_the_rule(int minutes)
    {
        Start(s_job with { Lease = TimeSpan.FromMinutes(minutes), Placement = Placement.Parse("b") });
        Work(ActivityState.Running, 10);
        Remove();

        Assert.Equal(minutes, MinutesLeft);
    }

    [Fact]
    public void An_older_protocol_has_no_leases()
    {
        Start(s_job, ProtocolVersion.Leases - 1);
        Work(ActivityState.Running, 10);
        Remove();

        Assert.Equal(ActivityState.Queued, _campaign.Activities[0].State);
    }

    [Theory]
    [InlineData(10, 30, 10)]
    [InlineData(0, 30, 1)]
    [InlineData(0, 0, 0)]
    public void Work_on_the_holders_files_is_awaited_for_days_and_then_for_its_lease_once_it_could_move(
        int ran, int absent, int minutes)
    {
        Start(s_job with { Inputs = [new ActivityInput(DataRef.Parse("b://raw"), "raw")] });
        Work(ActivityState.Running, ran);
        Remove();
        Assert.Equal(72 * 60, MinutesLeft);

        Pass(absent);
        MemberKey mirror = _log.Join("c", _log.Settings.Capabilities with { Aliases = ["b"] });
        _log.Install([_other], _other, mirror);

        Assert.Equal(minutes, MinutesLeft);
    }

    [Fact]
    public void An_eviction_ends_the_wait()
    {
        Start(s_job with { Placement = Placement.Parse("b") });
        Remove();
        Assert.Empty(Ledger.OverdueIn(0));

        _log.Read("a", new LogEntry.MemberEvicted(_holder.Agent, "burnt"));
        _log.Decide(new Batch([.. Ledger.OverdueIn(0)]));

        Assert.Contains(_log.LastResult.Changes, change => change.Message == "b was evicted");
        Assert.Empty(Ledger.LostWith(_run.Activity));
    }

    [Fact]
    public void Joining_again_and_again_without_a_report_does_not_extend_the_lease()
    {
        Start(s_job);
        Work(ActivityState.Running, 2);
        Remove();
        long until = Ledger.Awaited.Single().UntilMicros;

        for (int i = 0; i < 120 && _campaign.Activities[0].State.IsOpen(); i++)
        {
            _holder = _log.Join("b");
            _log.Install([_other, _holder], _other, _holder);
            _log.Read("b", new LogEntry.Leaving(_holder.Incarnation) { IsRestart = true });
        }

        Assert.Equal(ActivityState.Queued, _campaign.Activities[0].State);

        // It has one wait for the report of its attempt, and one for that of the next, which keeps the run.
        Assert.InRange(_campaign.Activities[0].ReadyMicros - until, 90_000_000, 96_000_000);
    }

    [Theory]
    [InlineData("nothing", true)]
    [InlineData("another agent takes it", false)]
    [InlineData("it is canceled", false)]
    [InlineData("its agent is evicted", false)]
    public void A_run_may_go_on_after_its_lease_until_something_happens(string what, bool mayGoOn)
    {
        Start(s_job);
        Work(ActivityState.Running, 0);
        Remove();
        Assert.Equal(ActivityState.Queued, _campaign.Activities[0].State);

        Action happen = what switch
        {
            "nothing" => () => Pass(60),
            "another agent takes it" => () => _log.Assign(_campaign.Graph, 0, _other),
            "it is canceled" => () => _log.Read("a", new LogEntry.CampaignCanceled(_campaign.Graph.Id, "")),
            _ => () => _log.Read("a", new LogEntry.MemberEvicted(_holder.Agent, "burnt")),
        };
        happen();

        Assert.Equal(mayGoOn, Ledger.MayGoOn(_run.Activity, _run.Attempt));
        Assert.Equal(mayGoOn ? [] : [(_run.Activity, _run.Attempt, _holder)], _log.LastResult.Abandoned);
    }

    [Fact]
    public void A_kept_run_costs_no_requeue_and_has_the_lease_of_its_whole_age()
    {
        Start(s_job);
        Work(ActivityState.Running, 0);
        Remove();
        Pass(10);

        _holder = _log.Join("b");
        _log.Install([_other], _other, _holder);
        Assert.Equal([(_run.Activity, _run.Attempt, _holder)], _log.LastResult.Returned);
        _run.Attempt = Ledger.AttemptOf(_run.Activity, _run.Attempt);
        Work(ActivityState.Running, 0);
        Remove();

        Assert.Equal((2, (ushort)0, 10), (_run.Attempt.Number, _campaign.Activities[0].Releases, MinutesLeft));
        Assert.Empty(Ledger.LostWith(_run.Activity));
    }

    [Fact]
    public void A_suspended_host_keeps_its_attempt_and_the_rest_of_its_time_limit()
    {
        Start(s_job with { Placement = Placement.Parse("b"), TimeLimit = TimeSpan.FromMinutes(5) });
        Work(ActivityState.Running, 1, "step 7");
        Remove();
        Assert.Equal("unreachable, waiting until 2023-11-17 22:14:26 UTC; last: step 7", _campaign.NoteOf(0).Text);
        ReplicatedState loaded = new(_log.Settings);
        loaded.Load(_log.State.Save());
        Assert.Equal(Ledger.Awaited, loaded.Ledger.Awaited);

        Pass(60);
        _holder = _log.Join("b", _holder.Incarnation);
        _log.Install([_other], _other, _holder);
        Assert.False(Ledger.IsSecure(_run.Activity, _run.Attempt, _holder));
        Work(ActivityState.Running, 3);
        Assert.True(Ledger.IsSecure(_run.Activity, _run.Attempt, _holder));

        Work(ActivityState.Running, 12);
        _log.Decide(new Batch([.. Ledger.OverdueIn(0)]));
        Assert.Single(_log.LastResult.Closed);
    }

    [Fact]
    public void Storing_may_take_far_longer_than_the_time_limit()
    {
        Start(s_job with { TimeLimit = TimeSpan.FromMinutes(5) });
        Work(ActivityState.Running, 4);
        Work(ActivityState.StagingIn, 120, "uploading");
        Pass(30);

        Assert.Empty(Ledger.OverdueIn(0));
        Assert.Equal(ActivityState.Running, _campaign.Activities[0].State);
    }

    [Theory]
    [InlineData(0, ActivityState.Running)]
    [InlineData(120, ActivityState.StagingIn)]
    public void A_run_that_is_adopted_beyond_its_time_limit_is_not_reported_as_running(int minutes, ActivityState state)
    {
        Start(s_job with { TimeLimit = TimeSpan.FromMinutes(5) });
        Work(ActivityState.Running, 4);
        Work(ActivityState.StagingIn, minutes);
        LocalRunQueue queue =
            new(_log.Settings, _log.State, null!, null!, new(_log.Settings, _log.State, null!, (_, spec) => spec));

        queue.OnReturned(_run.Activity, _run.Attempt, default, new());

        Assert.Equal(state, Assert.Single(queue.Held).State);
    }

    private void Start(ActivitySpec job, int protocol = ProtocolVersion.Latest)
    {
        (_other, _holder) = (_log.Found("a", protocol), _log.Join("b"));
        _log.Install([_other], _other, _holder);
        _campaign = _log.Submit(CampaignOwner.Anonymous, null, [job]);
        _run = _log.Assign(_campaign.Graph, 0, _holder);
    }

    private void Remove() => _log.Install([_other, _holder], _other);

    private void Work(ActivityState state, int minutes, string note = "") =>
        Repeat(new LogEntry.Running(_holder, [new RunReport(_run.Activity, _run.Attempt, state, note)]), minutes);

    private void Pass(int minutes) => Repeat(new LogEntry.Running(_other, []), minutes);

    private void Repeat(LogEntry.Running entry, int minutes)
    {
        for (int i = 0; i <= 4 * minutes; i++)
        {
            _log.Wait(i == 0 ? 0 : 14_000_000);
            _log.Read(entry.Author.Agent.Text, entry);
        }
    }
}
