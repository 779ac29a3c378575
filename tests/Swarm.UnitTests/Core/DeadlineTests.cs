using Swarm.Core.Messages;
using Swarm.Core.State;
using Swarm.Core.State.Ledger;
using Swarm.Model;
using Xunit;

namespace Swarm.UnitTests.Core;

/// <summary>Whether an attempt is overdue depends only on the log.</summary>
public sealed class DeadlineTests
{
    private const long SecondMicros = 1_000_000;

    private readonly ReplicatedState _fold;
    private readonly ApplyResult _news = new();
    private readonly RunOrder _run;
    private long _micros;

    public DeadlineTests()
    {
        SoloSwarm swarm = new();
        swarm.Submit(new ActivitySpec { Name = "a", Plugin = "noop" });
        _run = Assert.Single(swarm.Runs);
        _fold = new ReplicatedState(swarm.Settings);
        foreach (AgentInput.LogEntryRead entry in swarm.Log.TakeWhile(entry => entry.Event is not LogEntry.Running))
        {
            _fold.Apply(entry, _news);
            _micros = entry.BrokerMicros;
        }
    }

    [Fact]
    public void A_run_is_overdue_when_its_first_report_is_and_not_before()
    {
        Pass(45);
        Assert.Empty(_fold.Ledger.OverdueIn(0));
        Assert.False(_fold.Ledger.IsOverdue(_run.Activity, _run.Attempt));

        Read(1, Nothing);
        Assert.Equal(new BatchItem(_run.Activity, _run.Attempt, default), Assert.Single(_fold.Ledger.OverdueIn(0)));
        Assert.True(_fold.Ledger.IsOverdue(_run.Activity, _run.Attempt));
    }

    [Fact]
    public void A_report_gives_it_the_longer_time_that_runs_have()
    {
        Pass(44);
        Read(1, Report);
        Pass(120);
        Assert.False(_fold.Ledger.IsOverdue(_run.Activity, _run.Attempt));

        Read(1, Nothing);
        Assert.True(_fold.Ledger.IsOverdue(_run.Activity, _run.Attempt));
    }

    /// <summary>
    /// A member that has applied more of the log than the proposer must not treat the proposal as Byzantine.
    /// </summary>
    [Fact]
    public void A_report_that_comes_too_late_voids_the_line_but_not_the_proposers_honesty()
    {
        Pass(50);
        Batch revocation = new([.. _fold.Ledger.OverdueIn(0)]);
        Read(1, Report);

        Assert.True(_fold.Ledger.IsOverdue(_run.Activity, _run.Attempt));
        Assert.Empty(_fold.Ledger.OverdueIn(0));

        Read(1, Decide(revocation));
        Assert.Null(_news.IgnoreReason);
        Assert.Empty(_news.Closed);
    }

    [Fact]
    public void A_run_that_is_overdue_is_taken_back_and_ready_anew_and_its_agent_is_silent_until_it_writes()
    {
        Pass(50);
        Read(1, Decide(new Batch([.. _fold.Ledger.OverdueIn(0)])));
        Assert.Single(_news.Closed);
        Assert.Equal(1, _fold.Ledger.Ready.Count);
        Assert.True(_fold.Ledger.IsSilent(Agent));

        Read(1, Nothing);
        Assert.False(_fold.Ledger.IsSilent(Agent));
    }

    /// <summary>No agent can report during a broker outage.</summary>
    [Fact]
    public void However_long_the_log_was_silent_a_holder_is_not_overdue_at_once()
    {
        Pass(20);
        Read(3600 * SecondMicros, Nothing);
        Assert.False(_fold.Ledger.IsOverdue(_run.Activity, _run.Attempt));

        Pass(6);
        Assert.True(_fold.Ledger.IsOverdue(_run.Activity, _run.Attempt));
    }

    private AgentId Agent => _fold.View.Members[0].Agent;

    private LogEntry Nothing => new LogEntry.Running(_fold.View.Members[0].Key, []);

    private LogEntry Report => new LogEntry.Running(
        _fold.View.Members[0].Key, [new RunReport(_run.Activity, _run.Attempt, ActivityState.Assigned)]);

    private LogEntry.Assigned Decide(Batch batch)
    {
        Slot slot = _fold.NextSlot(0);
        Digest digest = batch.DigestIn(_fold.Views.Swarm, slot);
        SignedVote vote = FoldedLog.Sign(
            new(slot, 0, VotePhase.Commit, digest, _fold.View.Members[0].Key, default), _fold.Views.Swarm);
        return new LogEntry.Assigned(slot, batch, new Certificate(slot, 0, digest, [vote]));
    }

    private void Pass(int seconds)
    {
        for (int i = 0; i < seconds; i++)
        {
            Read(SecondMicros, Nothing);
        }
    }

    private void Read(long afterMicros, LogEntry entry)
    {
        _micros += afterMicros;
        _fold.Apply(new AgentInput.LogEntryRead(_fold.AppliedSequence + 1, Agent, _micros, entry), _news);
    }
}
