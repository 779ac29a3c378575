using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.Queries;
using Swarm.Core.Verification;
using Swarm.Core.Views;
using Swarm.Simulation.World;

namespace Swarm.Simulation.Checkers;

/// <summary>
/// An independent model of the log's rules: which entries apply, and which attempts they open and close. The core must
/// agree with it.
/// </summary>
internal sealed class LogChecker(ISimSigner signer, SwarmRules rules, LimitChecker limits)
{
    private readonly Dictionary<int, long> _nextSlots = [];
    private readonly ViewChecker _views = new(signer);
    private readonly LifecycleChecker _lifecycles = new(limits.IsHeldBack);
    private readonly RingChecker _rings = new(signer);
    private readonly ProtocolChecker _protocol = new();
    private readonly ShareChecker _shares = new(rules.Seats);

    /// <summary>The number of applied decisions.</summary>
    internal int Decisions { get; private set; }

    // The view before an entry. Offers of workers change its capabilities without installing a new one.
    private MemberView _viewWithWorkers = MemberView.None;

    /// <summary>The number of accepted results.</summary>
    internal int Results => _lifecycles.Results;

    /// <summary>How many activities are completed.</summary>
    internal int Completed => _lifecycles.Completed;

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
    internal string? Check(AgentInput.LogEntryRead entry, List<AgentEvent> events, CoreQueries queries)
    {
        bool isApplied = !events.Any(seen => seen is AgentEvent.EntryIgnored);
        if (entry.Event is LogEntry.ProtocolActivated)
        {
            return _protocol.Check(entry, isApplied, queries);
        }

        string? wrong = entry.Event is LogEntry.Assigned assigned ? CheckDecision(assigned, isApplied, queries) : null;
        wrong ??= entry.Event is LogEntry.RingsInstalled rings
            ? _rings.Check(rings, isApplied, _views.View, queries.Swarm) : null;
        LogEntry allowed = isApplied && entry.Event is LogEntry.Assigned decided
            ? _shares.Apply(decided, events, queries) : entry.Event;
        _lifecycles.Protocol = Protocol;
        wrong ??= _lifecycles.Check(entry with { Event = allowed }, events, isApplied, _viewWithWorkers);
        _viewWithWorkers = queries.View;
        MemberView before = _views.View;
        wrong ??= _views.Check(entry, isApplied, queries);
        wrong ??= _protocol.Check(entry, isApplied, queries);
        if (wrong is null && _views.View.Epoch != before.Epoch)
        {
            _nextSlots.Clear();
            _shares.OnView(_views.View, Protocol);
            wrong = _lifecycles.CheckView(entry.Sequence, events, _views.View, Protocol);
        }

        return wrong;
    }

    /// <summary>Checks that a starting run was assigned to this agent by an applied entry.</summary>
    internal string? OnRun(MemberKey self, RunOrder order) =>
        _lifecycles.WinnerOf(order.Activity, order.Attempt) is { } winner
        && (winner == self || (Protocol >= ProtocolVersion.Leases && winner.Agent == self.Agent))
            ? null : $"{self} runs attempt {order.Attempt} of {order.Activity}, which was not assigned to it";

    private string? CheckDecision(LogEntry.Assigned assigned, bool isApplied, CoreQueries queries)
    {
        bool should = ShouldApply(assigned, queries.Swarm);
        if (should)
        {
            Decisions++;
            _nextSlots[assigned.Slot.Bucket] = assigned.Slot.Number + 1;
        }

        return should == isApplied ? null
            : isApplied ? $"the decision of slot {assigned.Slot} was applied but should be ignored"
            : $"the decision of slot {assigned.Slot} was ignored but should be applied";
    }

    private bool ShouldApply(LogEntry.Assigned assigned, Digest swarm)
    {
        Slot slot = assigned.Slot;
        MemberView view = _views.View;
        if (slot.Epoch != view.Epoch || slot.Bucket < 0 || slot.Bucket >= view.Buckets
            || slot.Number != _nextSlots.GetValueOrDefault(slot.Bucket))
        {
            return false;
        }

        Digest batch = (_shares.Rotates ? assigned.Batch : new Batch(assigned.Batch.Items)).DigestIn(swarm, slot);
        Committee committee = Committee.Of(swarm, view, slot.Bucket, rules.Seats);
        int quorum = AgreementChecker.QuorumOf(committee.Members.Count);

        // Votes beyond a quorum are not examined.
        int votes = assigned.Certificate.Commits.Take(quorum)
            .Where(vote => vote.Phase == VotePhase.Commit && vote.Slot == slot && vote.Batch == batch
                && vote.Ballot == assigned.Certificate.Ballot)
            .Where(vote => signer.Verify(
                new SignatureClaim(signer.KeyOf(vote.Voter.Agent), Statement.Of(vote, swarm), vote.Signature)))
            .Select(vote => vote.Voter).Distinct().Count(committee.Members.Contains);
        return votes >= quorum && assigned.Certificate.Slot == slot && assigned.Certificate.Batch == batch;
    }
}
