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

    private readonly ReplicatedState _state;
    private readonly ApplyResult _result = new();
    private readonly RunOrder _run;
    private long _micros;

    public DeadlineTests()
    {
        SoloSwarm swarm = new();
        swarm.Submit(new ActivitySpec { Name = "a", Plugin = "noop", Lease = TimeSpan.Zero });
        _run = Assert.Single(swarm.Runs);
        _state = new ReplicatedState(swarm.Settings);
        foreach (AgentInput.LogEntryRead entry in swarm.Log.TakeWhile(entry => entry.Event is not LogEntry.Running))
        {
            _state.Apply(entry, _result);
            _micros = entry.BrokerMicros;
        }
    }

    [Fact]
    public void A_run_is_overdue_only_after_the_first_report_deadline()
    {
        Pass(45);
        Assert.Empty(_state.Ledger.OverdueIn(0));
        Assert.False(_state.Ledger.IsOverdue(_run.Activity, _run.Attempt));

        Read(1, EmptyReport);
        Assert.Equal(new BatchItem(_run.Activity, _run.Attempt, default), Assert.Single(_state.Ledger.OverdueIn(0)));
        Assert.True(_state.Ledger.IsOverdue(_run.Activity, _run.Attempt));
    }

    [Fact]
    public void A_report_extends_the_deadline()
    {
        Pass(44);
        Read(1, Report);
        Pass(120);
        Assert.False(_state.Ledger.IsOverdue(_run.Activity, _run.Attempt));

        Read(1, EmptyReport);
        Assert.True(_state.Ledger.IsOverdue(_run.Activity, _run.Attempt));
    }

    /// <summary>
    /// A member that has applied more of the log than the proposer must not treat the proposal as Byzantine.
    /// </summary>
    [Fact]
    public void A_late_report_cancels_the_revocation_without_blaming_the_proposer()
    {
        Pass(50);
        Batch revocation = new([.. _state.Ledger.OverdueIn(0)]);
        Read(1, Report);

        Assert.True(_state.Ledger.IsOverdue(_run.Activity, _run.Attempt));
        Assert.Empty(_state.Ledger.OverdueIn(0));

        Read(1, Decide(revocation));
        Assert.Null(_result.IgnoreReason);
        Assert.Empty(_result.Closed);
    }

    [Fact]
    public void An_overdue_run_is_requeued_and_its_agent_is_silent_until_it_writes()
    {
        Pass(50);
        Read(1, Decide(new Batch([.. _state.Ledger.OverdueIn(0)])));
        Assert.Single(_result.Closed);
        Assert.Equal(1, _state.Ledger.Ready.Count);
        Assert.True(_state.Ledger.IsSilent(Agent));

        Read(1, EmptyReport);
        Assert.False(_state.Ledger.IsSilent(Agent));
    }

    /// <summary>No agent can report during a broker outage.</summary>
    [Fact]
    public void A_gap_in_the_log_does_not_make_a_run_overdue_at_once()
    {
        Pass(20);
        Read(3600 * SecondMicros, EmptyReport);
        Assert.False(_state.Ledger.IsOverdue(_run.Activity, _run.Attempt));

        Pass(6);
        Assert.True(_state.Ledger.IsOverdue(_run.Activity, _run.Attempt));
    }

    private AgentId Agent => _state.View.Members[0].Agent;

    private LogEntry EmptyReport => new LogEntry.Running(_state.View.Members[0].Key, []);

    private LogEntry Report => new LogEntry.Running(
        _state.View.Members[0].Key, [new RunReport(_run.Activity, _run.Attempt, ActivityState.Assigned)]);

    private LogEntry.Assigned Decide(Batch batch)
    {
        Slot slot = _state.NextSlot(0);
        Digest digest = batch.DigestIn(_state.Views.Swarm, slot);
        SignedVote vote = LogBuilder.Sign(
            new(slot, 0, VotePhase.Commit, digest, _state.View.Members[0].Key, default), _state.Views.Swarm);
        return new LogEntry.Assigned(slot, batch, new Certificate(slot, 0, digest, [vote]));
    }

    private void Pass(int seconds)
    {
        for (int i = 0; i < seconds; i++)
        {
            Read(SecondMicros, EmptyReport);
        }
    }

    private void Read(long afterMicros, LogEntry entry)
    {
        _micros += afterMicros;
        _state.Apply(new AgentInput.LogEntryRead(_state.AppliedSequence + 1, Agent, _micros, entry), _result);
    }
}
