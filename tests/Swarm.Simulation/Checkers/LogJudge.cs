using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.Queries;
using Swarm.Core.Verification;
using Swarm.Core.Views;
using Swarm.Simulation.Rooms;

namespace Swarm.Simulation.Checkers;

/// <summary>
/// An independent model of the log's rules: which entries apply, and which attempts they open and close. The core must
/// agree with it.
/// </summary>
internal sealed class LogJudge(ISeals seals, SwarmRules rules, LimitChecker limits)
{
    private readonly Dictionary<int, long> _nextSlots = [];
    private readonly ViewJudge _views = new(seals);
    private readonly StoryJudge _stories = new(limits.IsHeldBack);
    private readonly RingJudge _rings = new(seals);
    private readonly ProtocolJudge _protocol = new();

    /// <summary>The number of applied decisions.</summary>
    internal int Decisions { get; private set; }

    /// <summary>The number of accepted results.</summary>
    internal int Results => _stories.Results;

    /// <summary>How many activities are completed.</summary>
    internal int Completed => _stories.Completed;

    /// <summary>The number of members removed from a view.</summary>
    internal int Cuts => _views.Cuts;

    /// <summary>The active protocol version.</summary>
    internal int Protocol => _protocol.Active;

    /// <summary>The members that the last entry removed, each with the size of the previous view.</summary>
    internal IReadOnlyList<(MemberKey Member, int Members)> LastCut => _views.LastCut;

    /// <summary>The slot that a bucket decides next.</summary>
    internal Slot NextSlot(int bucket) =>
        new(_views.View.Epoch, bucket, _nextSlots.GetValueOrDefault(bucket));

    /// <summary>Checks an entry against the events of the first process that applied it.</summary>
    internal string? Judge(AgentInput.LogEntryRead entry, List<AgentEvent> news, CoreQueries reading)
    {
        bool stands = !news.Any(seen => seen is AgentEvent.EntryIgnored);
        if (entry.Event is LogEntry.ProtocolActivated)
        {
            return _protocol.Judge(entry, stands, reading);
        }

        string? wrong = entry.Event is LogEntry.Assigned assigned ? JudgeDecision(assigned, stands, reading) : null;
        wrong ??= entry.Event is LogEntry.RingsInstalled rings
            ? _rings.Judge(rings, stands, _views.View, reading.Swarm) : null;
        wrong ??= _stories.Judge(entry, news, stands, _views.View);
        MemberView before = _views.View;
        wrong ??= _views.Judge(entry, stands, reading);
        wrong ??= _protocol.Judge(entry, stands, reading);
        if (wrong is null && _views.View.Epoch != before.Epoch)
        {
            _nextSlots.Clear();
            wrong = _stories.JudgeView(entry.Sequence, news, _views.View);
        }

        return wrong;
    }

    /// <summary>Checks that a starting run was assigned to this process by an applied entry.</summary>
    internal string? OnRun(MemberKey self, RunOrder order) =>
        _stories.WinnerOf(order.Activity, order.Attempt) is { } winner && winner == self
            ? null : $"{self} runs attempt {order.Attempt} of {order.Activity}, which was not assigned to it";

    private string? JudgeDecision(LogEntry.Assigned assigned, bool stands, CoreQueries reading)
    {
        bool should = ShouldStand(assigned, reading.Swarm);
        if (should)
        {
            Decisions++;
            _nextSlots[assigned.Slot.Bucket] = assigned.Slot.Number + 1;
        }

        return should == stands ? null
            : stands ? $"the decision of slot {assigned.Slot} was applied but should be ignored"
            : $"the decision of slot {assigned.Slot} was ignored but should be applied";
    }

    private bool ShouldStand(LogEntry.Assigned assigned, Digest swarm)
    {
        Slot slot = assigned.Slot;
        MemberView view = _views.View;
        if (slot.Epoch != view.Epoch || slot.Bucket < 0 || slot.Bucket >= view.Buckets
            || slot.Number != _nextSlots.GetValueOrDefault(slot.Bucket))
        {
            return false;
        }

        Digest batch = assigned.Batch.DigestIn(swarm, slot);
        Committee committee = Committee.Of(swarm, view, slot.Bucket, rules.Seats);
        int quorum = AgreementChecker.QuorumOf(committee.Members.Count);

        // Votes beyond a quorum are not examined.
        int votes = assigned.Certificate.Commits.Take(quorum)
            .Where(vote => vote.Phase == VotePhase.Commit && vote.Slot == slot && vote.Batch == batch
                && vote.Ballot == assigned.Certificate.Ballot)
            .Where(vote => seals.Verify(
                new SignatureClaim(seals.KeyOf(vote.Voter.Agent), Statement.Of(vote, swarm), vote.Signature)))
            .Select(vote => vote.Voter).Distinct().Count(committee.Members.Contains);
        return votes >= quorum && assigned.Certificate.Slot == slot && assigned.Certificate.Batch == batch;
    }
}
