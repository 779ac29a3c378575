using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.Queries;
using Swarm.Core.Views;
using Swarm.Simulation.Rooms;

namespace Swarm.Simulation.Lies;

/// <summary>Forges plausible decisions, views and results that no quorum agreed to.</summary>
internal sealed class Forger(SimWorld world, Rng rng)
{
    private const int OldEpoch = 8;
    private const int Tricks = 10;

    private readonly Pen _pen = new(world);

    /// <summary>The next forged entry of an agent; null when there is nothing to forge.</summary>
    internal LogEntry? Make(SimProcess liar)
    {
        CoreQueries reading = liar.Core.Queries;
        return !reading.View.Has(liar.Self) ? null
            : rng.Below(4) switch
            {
                0 => MakeView(liar, reading),
                1 => MakeResult(liar, reading),
                _ => MakeDecision(liar, reading),
            };
    }

    private LogEntry.Assigned? MakeDecision(SimProcess liar, CoreQueries reading)
    {
        (ActivityId activity, Attempt attempt)? ready = Find(reading, state => state == ActivityState.Queued);
        if (ready is not { } wanted)
        {
            return null;
        }

        int bucket = (int)rng.Below(reading.View.Buckets);
        int trick = (int)rng.Below(Tricks);
        Slot slot = world.Watch.NextSlot(bucket);
        if (slot.Epoch != reading.View.Epoch)
        {
            // Its view is stale, and a sub-quorum of that view might be a quorum of the current one.
            return null;
        }

        slot = trick == OldEpoch ? slot with { Epoch = slot.Epoch - 1 } : slot;
        Batch batch = new([new BatchItem(wanted.activity, wanted.attempt, liar.Self)]);
        Digest digest = batch.DigestIn(reading.Swarm, slot);
        SignedVote right = new(slot, 0, VotePhase.Commit, digest, liar.Self, default);
        SignedVote[] votes = [.. Votes(trick, right, reading, Committee.Of(
            reading.Swarm, reading.View, bucket, world.Rules.Seats), liar)];
        return new LogEntry.Assigned(slot, batch, new Certificate(slot, 0, digest, votes));
    }

    // Each variant has one defect, so it must be ignored even if signed with every member's key.
    private IEnumerable<SignedVote> Votes(
        int trick, SignedVote right, CoreQueries reading, Committee committee, SimProcess liar)
    {
        MemberKey[] members = [.. reading.View.Members.Select(member => member.Key)];
        SignedVote Stolen(SignedVote vote) => _pen.SignAs(vote.Voter.Agent, liar, vote);
        Slot slot = right.Slot;
        return trick switch
        {
            0 => [_pen.Sign(liar, right)],
            1 => members.Select(_ => _pen.Sign(liar, right)),
            2 => members.Select(member => Stolen(right with { Voter = member, Phase = VotePhase.Prepare })),
            3 => members.Select(member => Stolen(
                right with { Voter = member, Slot = slot with { Number = slot.Number + 1 } })),
            4 => members.Select(member => Stolen(right with { Voter = member, Batch = Digest.Of([1]) })),
            5 => members.Select(member => Stolen(right with { Voter = member, Ballot = 1 })),
            6 => members.Select(member => Stolen(right with { Voter = Stranger(member) })),
            7 => members.Where(member => committee.RankOf(member) < 0)
                .Concat(committee.Members.Take(committee.Quorum.Size - 1))
                .Select(member => Stolen(right with { Voter = member })),
            OldEpoch => members.Select(member => Stolen(right with { Voter = member })),
            _ => members.Select(member => _pen.Sign(liar, right with { Voter = member })),
        };
    }

    private static MemberKey Stranger(MemberKey member) =>
        member with { Incarnation = new Incarnation(member.Incarnation.Sequence + 1_000_000) };

    // A view without one member, backed by a repeated vote or by invalid votes.
    private LogEntry.ViewInstalled? MakeView(SimProcess liar, CoreQueries reading)
    {
        IReadOnlyList<Member> members = reading.View.Members;
        Member victim = members[(int)rng.Below(members.Count)];
        if (victim.Key == liar.Self)
        {
            return null;
        }

        MemberView view = MemberView.Of(
            reading.View.Epoch + 1, members.Where(member => member != victim), reading.View.Barred);
        ViewVote own = new(view.Epoch, view.DigestIn(reading.Swarm), liar.Self, default);
        ViewVote Stolen(ViewVote vote) => _pen.SignAs(vote.Voter.Agent, liar, vote);
        IEnumerable<ViewVote> votes = rng.Below(4) switch
        {
            0 => members.Select(_ => Stolen(own)),
            1 => members.Select(member => Stolen(own with { Voter = Stranger(member.Key) })),
            2 => members.Select(member => Stolen(
                own with { Voter = member.Key, View = reading.View.DigestIn(reading.Swarm) })),
            _ => members.Select(member => _pen.SignAs(liar.Agent.Id, liar, own with { Voter = member.Key })),
        };
        return new LogEntry.ViewInstalled(view, [.. votes], 0);
    }

    // A result for another agent's attempt, or for a past attempt.
    private LogEntry.Finished? MakeResult(SimProcess liar, CoreQueries reading)
    {
        (ActivityId activity, Attempt attempt)? open = Find(reading, state => state.IsOpen());
        if (open is not { } other)
        {
            return null;
        }

        ActivitySnapshot now = reading.Find(other.activity.Campaign)!.Activity(other.activity.Index);
        bool isOwn = now.Agent == liar.Agent.Id;
        Attempt attempt = isOwn ? new Attempt(Math.Max(0, other.attempt.Number - 1)) : other.attempt;
        MemberKey author = isOwn || rng.Below(2) == 0 ? liar.Self : reading.View.Find(now.Agent!.Value)!.Key;
        return new LogEntry.Finished(author, [new RunResult(
            other.activity, attempt, new ActivityOutcome.Succeeded(OutputManifest.Empty, RunFigures.None))]);
    }

    private (ActivityId, Attempt)? Find(CoreQueries reading, Func<ActivityState, bool> fits)
    {
        foreach (CampaignId id in reading.Campaigns)
        {
            CampaignQueries campaign = reading.Find(id)!;
            int[] found = [.. Enumerable.Range(0, campaign.Graph.Activities.Count)
                .Where(index => fits(campaign.Activity(index).State))];
            if (found.Length > 0)
            {
                int chosen = found[rng.Below(found.Length)];
                return (new ActivityId(id, chosen), campaign.Activity(chosen).Attempt);
            }
        }

        return null;
    }
}
