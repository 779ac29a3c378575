using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.Queries;
using Swarm.Core.Views;
using Swarm.Simulation.World;

namespace Swarm.Simulation.Byzantine;

/// <summary>Forges plausible decisions, views and results that no quorum agreed to.</summary>
internal sealed class EntryForger(SimWorld world, Rng rng)
{
    private const int OldEpoch = 8;
    private const int Variants = 10;

    private readonly ByzantineSigner _signer = new(world);

    /// <summary>The next forged entry of an agent; null when there is nothing to forge.</summary>
    internal LogEntry? Make(SimProcess byzantine)
    {
        CoreQueries queries = byzantine.Core.Queries;
        return !queries.View.Has(byzantine.Self) ? null
            : rng.Below(4) switch
            {
                0 => MakeView(byzantine, queries),
                1 => MakeResult(byzantine, queries),
                _ => MakeDecision(byzantine, queries),
            };
    }

    private LogEntry.Assigned? MakeDecision(SimProcess byzantine, CoreQueries queries)
    {
        (ActivityId activity, Attempt attempt)? ready = Find(queries, state => state == ActivityState.Queued);
        if (ready is not { } wanted)
        {
            return null;
        }

        int bucket = (int)rng.Below(queries.View.Buckets);
        int variant = (int)rng.Below(Variants);
        Slot slot = world.Monitor.NextSlot(bucket);
        if (slot.Epoch != queries.View.Epoch)
        {
            // Its view is stale, and a sub-quorum of that view might be a quorum of the current one.
            return null;
        }

        slot = variant == OldEpoch ? slot with { Epoch = slot.Epoch - 1 } : slot;
        Batch batch = new([new BatchItem(wanted.activity, wanted.attempt, byzantine.Self)]);
        Digest digest = batch.DigestIn(queries.Swarm, slot);
        SignedVote right = new(slot, 0, VotePhase.Commit, digest, byzantine.Self, default);
        SignedVote[] votes = [.. Votes(variant, right, queries, Committee.Of(
            queries.Swarm, queries.View, bucket, world.Rules.Seats), byzantine)];
        return new LogEntry.Assigned(slot, batch, new Certificate(slot, 0, digest, votes));
    }

    // Each variant has one defect, so it must be ignored even if signed with every member's key.
    private IEnumerable<SignedVote> Votes(
        int variant, SignedVote right, CoreQueries queries, Committee committee, SimProcess byzantine)
    {
        MemberKey[] members = [.. queries.View.Members.Select(member => member.Key)];
        SignedVote Stolen(SignedVote vote) => _signer.SignAs(vote.Voter.Agent, byzantine, vote);
        Slot slot = right.Slot;
        return variant switch
        {
            0 => [_signer.Sign(byzantine, right)],
            1 => members.Select(_ => _signer.Sign(byzantine, right)),
            2 => members.Select(member => Stolen(right with { Voter = member, Phase = VotePhase.Prepare })),
            3 => members.Select(member => Stolen(
                right with { Voter = member, Slot = slot with { Number = slot.Number + 1 } })),
            4 => members.Select(member => Stolen(right with { Voter = member, Batch = Digest.Of([1]) })),
            5 => members.Select(member => Stolen(right with { Voter = member, Ballot = 1 })),
            6 => members.Select(member => Stolen(right with { Voter = NonMember(member) })),
            7 => members.Where(member => committee.RankOf(member) < 0)
                .Concat(committee.Members.Take(committee.Quorum.Size - 1))
                .Select(member => Stolen(right with { Voter = member })),
            OldEpoch => members.Select(member => Stolen(right with { Voter = member })),
            _ => members.Select(member => _signer.Sign(byzantine, right with { Voter = member })),
        };
    }

    private static MemberKey NonMember(MemberKey member) =>
        member with { Incarnation = new Incarnation(member.Incarnation.Sequence + 1_000_000) };

    // A view without one member, backed by a repeated vote or by invalid votes.
    private LogEntry.ViewInstalled? MakeView(SimProcess byzantine, CoreQueries queries)
    {
        IReadOnlyList<Member> members = queries.View.Members;
        Member victim = members[(int)rng.Below(members.Count)];
        if (victim.Key == byzantine.Self)
        {
            return null;
        }

        MemberView view = MemberView.Of(
            queries.View.Epoch + 1, members.Where(member => member != victim), queries.View.Barred);
        ViewVote own = new(view.Epoch, view.DigestIn(queries.Swarm), byzantine.Self, default);
        ViewVote Stolen(ViewVote vote) => _signer.SignAs(vote.Voter.Agent, byzantine, vote);
        IEnumerable<ViewVote> votes = rng.Below(4) switch
        {
            0 => members.Select(_ => Stolen(own)),
            1 => members.Select(member => Stolen(own with { Voter = NonMember(member.Key) })),
            2 => members.Select(member => Stolen(
                own with { Voter = member.Key, View = queries.View.DigestIn(queries.Swarm) })),
            _ => members.Select(
                member => _signer.SignAs(byzantine.Agent.Id, byzantine, own with { Voter = member.Key })),
        };
        return new LogEntry.ViewInstalled(view, [.. votes], 0);
    }

    // A result for another agent's attempt, or for a past attempt.
    private LogEntry.Finished? MakeResult(SimProcess byzantine, CoreQueries queries)
    {
        (ActivityId activity, Attempt attempt)? open = Find(queries, state => state.IsOpen());
        if (open is not { } other)
        {
            return null;
        }

        ActivitySnapshot now = queries.Find(other.activity.Campaign)!.Activity(other.activity.Index);
        bool isOwn = now.Agent == byzantine.Agent.Id;
        Attempt attempt = isOwn ? new Attempt(Math.Max(0, other.attempt.Number - 1)) : other.attempt;

        // A delegated attempt has no holder in this view.
        MemberKey? holder = now.Agent is { } agent ? queries.View.Find(agent)?.Key : null;
        MemberKey author = isOwn || rng.Below(2) == 0 ? byzantine.Self : holder ?? byzantine.Self;
        return new LogEntry.Finished(author, [new RunResult(
            other.activity, attempt, new ActivityOutcome.Succeeded(OutputManifest.Empty, RunFigures.None))]);
    }

    private (ActivityId, Attempt)? Find(CoreQueries queries, Func<ActivityState, bool> fits)
    {
        foreach (CampaignId id in queries.Campaigns)
        {
            CampaignQueries campaign = queries.Find(id)!;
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
