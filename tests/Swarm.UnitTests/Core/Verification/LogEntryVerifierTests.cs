using FsCheck;
using FsCheck.Fluent;
using Swarm.Core.Local.Appends;
using Swarm.Core.Local.Consensus;
using Swarm.Core.Messages;
using Swarm.Core.State;
using Swarm.Core.State.Ledger;
using Swarm.Core.Verification;
using Swarm.Core.Views;
using Swarm.Model;
using Swarm.Simulation;
using Xunit;

namespace Swarm.UnitTests.Core.Verification;

/// <summary>
/// The verifier strips invalid signatures from entries, and the replicated state counts the remaining votes.
/// </summary>
public sealed class LogEntryVerifierTests
{
    private static readonly Batch s_batch = new([]);

    [Fact]
    public void A_decision_applies_only_with_a_quorum_of_valid_signatures() =>
        Check.QuickThrowOnFailure(Prop.ForAll(Certificates.ToArbitrary(), one =>
        {
            (int members, int ballot, (int Member, Forgery Forgery)[] votes) = one;
            SignedSwarm swarm = new(members);
            Slot slot = new(swarm.Epoch, 0, 0);
            Digest digest = s_batch.DigestIn(swarm.Swarm, slot);
            SignedVote[] commits =
            [
                .. votes.Select(vote => Forgeries.Of(
                    swarm, swarm.Vote(vote.Member % members, slot, ballot, VotePhase.Commit, digest), vote.Forgery)),
            ];
            Quorum quorum = new(members);
            int good = votes.Take(quorum.Size).Where(vote => vote.Forgery == Forgery.None)
                .Select(vote => vote.Member % members).Distinct().Count();
            swarm.Append(swarm.Names[0], new LogEntry.Assigned(
                slot, s_batch, new Certificate(slot, ballot, digest, commits)));

            (ReplicatedState state, ApplyResult result) = Read(swarm);

            Assert.Equal(good >= quorum.Size, result.IgnoreReason is null);
            Assert.Equal(good >= quorum.Size ? 1 : 0, state.NextSlot(0).Number);
        }));

    [Fact]
    public void A_decision_is_not_applied_twice()
    {
        SignedSwarm swarm = new(4);
        LogEntry.Assigned decided = Decide(swarm, new Slot(swarm.Epoch, 0, 0));
        swarm.Append(swarm.Names[0], decided);
        swarm.Append(swarm.Names[1], decided);

        (ReplicatedState state, ApplyResult result) = Read(swarm);

        Assert.Equal(1, state.NextSlot(0).Number);
        Assert.NotNull(result.IgnoreReason);
    }

    [Fact]
    public void A_decision_of_a_past_epoch_is_ignored()
    {
        SignedSwarm swarm = new(4);
        LogEntry.Assigned decided = Decide(swarm, new Slot(swarm.Epoch, 0, 0));
        swarm.Install(AgentId.Parse("m1"));
        Assert.Equal(2, swarm.Epoch);
        swarm.Append(swarm.Names[0], new LogEntry.MemberBanned(Equivocation(swarm, 1)));
        swarm.Install(AgentId.Parse("m1"));
        Assert.Equal(3, swarm.Epoch);
        swarm.Append(swarm.Names[0], decided);

        (ReplicatedState state, ApplyResult result) = Read(swarm);

        Assert.Equal(0, state.NextSlot(0).Number);
        Assert.NotNull(result.IgnoreReason);
    }

    [Fact]
    public void Votes_beyond_a_quorum_are_not_checked()
    {
        SignedSwarm swarm = new(7);
        Slot slot = new(swarm.Epoch, 0, 0);
        LogEntry.Assigned decided = Decide(swarm, slot);
        CountingSignatures counting = new();
        LogEntryVerifier verifier = new(counting);
        foreach (AgentInput.LogEntryRead entry in swarm.Log)
        {
            verifier.Check(entry);
        }

        counting.Count = 0;
        verifier.Check(swarm.Append(swarm.Names[0], decided));
        int first = counting.Count;
        verifier.Check(swarm.Append(swarm.Names[1], decided));

        Assert.Equal(new Quorum(7).Size, first);
        Assert.Equal(first, counting.Count);
        Assert.Equal(0, verifier.ForgedCount);
    }

    [Fact]
    public void A_view_applies_only_with_valid_votes()
    {
        foreach (int forged in Enumerable.Range(0, 3))
        {
            SignedSwarm swarm = new(4);
            MemberView view = MemberView.Of(
                swarm.Epoch + 1,
                swarm.Members.Take(3).Select((key, i) => new Member(
                    key, SignedSwarm.KeyOf(i), $"{key.Agent}:1", SignedSwarm.Settings.Capabilities)),
                []);
            ViewVote[] votes =
            [
                .. Enumerable.Range(0, 3).Select(i => swarm.Cut(i, view.Epoch, view.DigestIn(swarm.Swarm))),
            ];
            votes[forged] = votes[forged] with { Signature = votes[(forged + 1) % 3].Signature };
            swarm.Append(swarm.Names[0], new LogEntry.ViewInstalled(view, votes, 0));
            Assert.Equal(2, swarm.Epoch);

            votes[forged] = swarm.Cut(forged, view.Epoch, view.DigestIn(swarm.Swarm));
            swarm.Append(swarm.Names[0], new LogEntry.ViewInstalled(view, votes, 0));
            Assert.Equal(3, swarm.Epoch);
        }
    }

    [Theory]
    [InlineData(VotePhase.Prepare)]
    [InlineData(VotePhase.Commit)]
    public void An_equivocator_is_banned_and_leaves_the_committee_in_the_next_view(VotePhase phase)
    {
        SignedSwarm swarm = new(5);
        AgentId byzantine = swarm.Names[2];
        EquivocationProof equivocation = Equivocation(swarm, 2);
        equivocation = equivocation with { First = swarm.Sign(equivocation.First with { Phase = phase }) };
        swarm.Append(swarm.Names[0], new LogEntry.MemberBanned(equivocation));
        (ReplicatedState before, ApplyResult result) = Read(swarm);
        Assert.Null(result.IgnoreReason);
        Assert.Equal(5, before.CommitteeOf(0).Members.Count);

        swarm.Install(byzantine);
        (ReplicatedState after, _) = Read(swarm);
        Assert.Equal(5, after.View.Members.Count);
        Assert.DoesNotContain(after.CommitteeOf(0).Members, member => member.Agent == byzantine);
        Assert.Equal(4, after.CommitteeOf(0).Members.Count);
    }

    [Fact]
    public void An_invalid_proof_bans_no_member()
    {
        SignedSwarm swarm = new(4);
        EquivocationProof good = Equivocation(swarm, 2);
        EquivocationProof[] wrong =
        [
            good with { Second = good.First },
            good with { Second = good.Second with { Signature = default } },
            good with { Second = Forgeries.Of(swarm, good.Second, Forgery.FlippedBit) },
            good with { First = Forgeries.Of(swarm, good.First, Forgery.OfAnotherSwarm) },
            good with { First = swarm.Sign(good.First with { Ballot = 3 }) },
            good with { First = swarm.Sign(good.Second with { Phase = VotePhase.Prepare }) },
            good with { First = swarm.Sign(good.First with { Slot = good.First.Slot.Next }) },
            good with { First = swarm.Sign(good.First with { Voter = swarm.Members[1] }) },
        ];
        foreach (EquivocationProof proof in wrong)
        {
            swarm.Append(swarm.Names[0], new LogEntry.MemberBanned(proof));

            (ReplicatedState state, ApplyResult result) = Read(swarm);

            Assert.NotNull(result.IgnoreReason);
            Assert.Empty(state.Views.Bans.Agents);
        }
    }

    [Fact]
    public void A_proof_cannot_be_reused_after_a_pardon()
    {
        SignedSwarm swarm = new(4);
        AgentId byzantine = swarm.Names[2];
        LogEntry.MemberBanned proof = new(Equivocation(swarm, 2));
        swarm.Append(swarm.Names[0], proof);
        swarm.Append(byzantine, new LogEntry.MemberCleared(byzantine));
        Assert.True(Read(swarm).Fold.Views.Bans.Has(byzantine));

        swarm.Append(swarm.Names[1], new LogEntry.MemberCleared(byzantine));
        swarm.Append(swarm.Names[0], proof);

        (ReplicatedState state, ApplyResult result) = Read(swarm);
        Assert.NotNull(result.IgnoreReason);
        Assert.Empty(state.Views.Bans.Agents);
    }

    [Fact]
    public void A_pardoned_proof_is_not_published_again()
    {
        SignedSwarm swarm = new(4);
        AgentId byzantine = swarm.Names[2];
        EquivocationProof equivocation = Equivocation(swarm, 2);
        Assert.Single(PublishedOf(equivocation, Read(swarm).Fold));

        swarm.Append(swarm.Names[0], new LogEntry.MemberBanned(equivocation));
        swarm.Append(swarm.Names[1], new LogEntry.MemberCleared(byzantine));

        Assert.Empty(PublishedOf(equivocation, Read(swarm).Fold));
    }

    private static IReadOnlyList<Effect> PublishedOf(EquivocationProof equivocation, ReplicatedState state)
    {
        EvidencePool pool = new(SignedSwarm.Settings, state, new AppendTracker(SignedSwarm.Settings));
        Outbox outbox = new();
        pool.Add(equivocation, 0, default);
        pool.Publish(default, outbox);
        return outbox.Effects;
    }

    [Fact]
    public void An_evicted_agent_cannot_be_a_member_until_cleared()
    {
        SignedSwarm swarm = new(4);
        AgentId evicted = swarm.Names[3];
        swarm.Append(evicted, new LogEntry.MemberEvicted(evicted, "by itself"));
        Assert.NotNull(Read(swarm).News.IgnoreReason);
        swarm.Append(AgentId.Parse("stranger"), new LogEntry.MemberEvicted(evicted, "by a stranger"));
        Assert.NotNull(Read(swarm).News.IgnoreReason);

        swarm.Append(swarm.Names[0], new LogEntry.MemberEvicted(evicted, "by an operator"));
        Assert.Null(Read(swarm).News.IgnoreReason);
        swarm.Install();
        Assert.Equal(2, swarm.Epoch);
        swarm.Append(evicted, new LogEntry.MemberCleared(evicted));
        swarm.Install();
        Assert.Equal(2, swarm.Epoch);

        swarm.Append(swarm.Names[1], new LogEntry.MemberCleared(evicted));
        swarm.Install();
        Assert.Equal(3, swarm.Epoch);
    }

    private static Gen<(int Members, int Ballot, (int Member, Forgery Forgery)[] Votes)> Certificates =>
        from members in Gen.Choose(1, 10)
        from ballot in Gen.Choose(0, 2)
        from votes in Votes.ListOf(members + 2)
        from order in Gen.Shuffle(Enumerable.Range(0, members).ToArray())
        select (members, ballot, votes.Select((vote, i) => i < members ? (order[i], vote) : (i, vote)).ToArray());

    // Most votes are valid, so that about half of the certificates are.
    private static Gen<Forgery> Votes => Gen.Frequency(
        (12, Gen.Constant(Forgery.None)), (1, Gen.Elements(Enum.GetValues<Forgery>())));

    private static LogEntry.Assigned Decide(SignedSwarm swarm, Slot slot)
    {
        Digest digest = s_batch.DigestIn(swarm.Swarm, slot);
        return new LogEntry.Assigned(slot, s_batch, new Certificate(
            slot, 0, digest, [.. swarm.Members.Select((_, i) => swarm.Vote(i, slot, 0, VotePhase.Commit, digest))]));
    }

    private static EquivocationProof Equivocation(SignedSwarm swarm, int member)
    {
        Slot slot = new(swarm.Epoch, 0, 4);
        return new EquivocationProof(
            swarm.Vote(member, slot, 1, VotePhase.Commit, Digest.Of([1])),
            swarm.Vote(member, slot, 1, VotePhase.Commit, Digest.Of([2])));
    }

    private static (ReplicatedState Fold, ApplyResult News) Read(SignedSwarm swarm)
    {
        ReplicatedState state = new(SignedSwarm.Settings);
        ApplyResult result = new();
        LogEntryVerifier verifier = SignedSwarm.NewVerifier();
        foreach (AgentInput.LogEntryRead entry in swarm.Log)
        {
            state.Apply(verifier.Check(entry), result);
        }

        return (state, result);
    }

    /// <summary>Counts verifications.</summary>
    private sealed class CountingSignatures : ISignatureVerifier
    {
        private readonly FakeSignatures _inner = new();

        internal int Count { get; set; }

        public bool Verify(in SignatureClaim claim)
        {
            Count++;
            return _inner.Verify(claim);
        }
    }
}
