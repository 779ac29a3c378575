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

namespace Swarm.UnitTests.Core.Signing;

/// <summary>
/// The verifier strips invalid signatures from entries, and the replicated state counts the remaining votes.
/// </summary>
public sealed class EntryGateTests
{
    private static readonly Batch s_batch = new([]);

    [Fact]
    public void A_decision_stands_with_a_quorum_of_signatures_that_hold_and_not_without() =>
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

            (ReplicatedState fold, ApplyResult news) = Read(swarm);

            Assert.Equal(good >= quorum.Size, news.IgnoreReason is null);
            Assert.Equal(good >= quorum.Size ? 1 : 0, fold.NextSlot(0).Number);
        }));

    [Fact]
    public void A_decision_that_stood_does_not_stand_again()
    {
        SignedSwarm swarm = new(4);
        LogEntry.Assigned decided = Decide(swarm, new Slot(swarm.Epoch, 0, 0));
        swarm.Append(swarm.Names[0], decided);
        swarm.Append(swarm.Names[1], decided);

        (ReplicatedState fold, ApplyResult news) = Read(swarm);

        Assert.Equal(1, fold.NextSlot(0).Number);
        Assert.NotNull(news.IgnoreReason);
    }

    [Fact]
    public void A_decision_of_an_epoch_that_is_past_does_not_stand()
    {
        SignedSwarm swarm = new(4);
        LogEntry.Assigned decided = Decide(swarm, new Slot(swarm.Epoch, 0, 0));
        swarm.Install(AgentId.Parse("m1"));
        Assert.Equal(2, swarm.Epoch);
        swarm.Append(swarm.Names[0], new LogEntry.MemberBanned(Lie(swarm, 1)));
        swarm.Install(AgentId.Parse("m1"));
        Assert.Equal(3, swarm.Epoch);
        swarm.Append(swarm.Names[0], decided);

        (ReplicatedState fold, ApplyResult news) = Read(swarm);

        Assert.Equal(0, fold.NextSlot(0).Number);
        Assert.NotNull(news.IgnoreReason);
    }

    [Fact]
    public void Votes_beyond_a_quorum_are_not_checked()
    {
        SignedSwarm swarm = new(7);
        Slot slot = new(swarm.Epoch, 0, 0);
        LogEntry.Assigned decided = Decide(swarm, slot);
        CountingSignatures counting = new();
        LogEntryVerifier gate = new(counting);
        foreach (AgentInput.LogEntryRead entry in swarm.Log)
        {
            gate.Check(entry);
        }

        counting.Count = 0;
        gate.Check(swarm.Append(swarm.Names[0], decided));
        int first = counting.Count;
        gate.Check(swarm.Append(swarm.Names[1], decided));

        Assert.Equal(new Quorum(7).Size, first);
        Assert.Equal(first, counting.Count);
        Assert.Equal(0, gate.ForgedCount);
    }

    [Fact]
    public void A_view_stands_only_with_votes_that_hold()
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
    public void A_liar_is_barred_by_what_it_signed_and_loses_its_seat_in_the_next_view(VotePhase phase)
    {
        SignedSwarm swarm = new(5);
        AgentId liar = swarm.Names[2];
        EquivocationProof lie = Lie(swarm, 2);
        lie = lie with { First = swarm.Sign(lie.First with { Phase = phase }) };
        swarm.Append(swarm.Names[0], new LogEntry.MemberBanned(lie));
        (ReplicatedState before, ApplyResult news) = Read(swarm);
        Assert.Null(news.IgnoreReason);
        Assert.Equal(5, before.CommitteeOf(0).Members.Count);

        swarm.Install(liar);
        (ReplicatedState after, _) = Read(swarm);
        Assert.Equal(5, after.View.Members.Count);
        Assert.DoesNotContain(after.CommitteeOf(0).Members, member => member.Agent == liar);
        Assert.Equal(4, after.CommitteeOf(0).Members.Count);
    }

    [Fact]
    public void Nobody_is_barred_by_what_it_did_not_sign()
    {
        SignedSwarm swarm = new(4);
        EquivocationProof good = Lie(swarm, 2);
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

            (ReplicatedState fold, ApplyResult news) = Read(swarm);

            Assert.NotNull(news.IgnoreReason);
            Assert.Empty(fold.Views.Bans.Agents);
        }
    }

    [Fact]
    public void What_was_forgiven_bars_nobody_again()
    {
        SignedSwarm swarm = new(4);
        AgentId liar = swarm.Names[2];
        LogEntry.MemberBanned proof = new(Lie(swarm, 2));
        swarm.Append(swarm.Names[0], proof);
        swarm.Append(liar, new LogEntry.MemberCleared(liar));
        Assert.True(Read(swarm).Fold.Views.Bans.Has(liar));

        swarm.Append(swarm.Names[1], new LogEntry.MemberCleared(liar));
        swarm.Append(swarm.Names[0], proof);

        (ReplicatedState fold, ApplyResult news) = Read(swarm);
        Assert.NotNull(news.IgnoreReason);
        Assert.Empty(fold.Views.Bans.Agents);
    }

    [Fact]
    public void What_was_forgiven_is_not_brought_up_for_ever()
    {
        SignedSwarm swarm = new(4);
        AgentId liar = swarm.Names[2];
        EquivocationProof lie = Lie(swarm, 2);
        Assert.Single(PublishedOf(lie, Read(swarm).Fold));

        swarm.Append(swarm.Names[0], new LogEntry.MemberBanned(lie));
        swarm.Append(swarm.Names[1], new LogEntry.MemberCleared(liar));

        Assert.Empty(PublishedOf(lie, Read(swarm).Fold));
    }

    private static IReadOnlyList<Effect> PublishedOf(EquivocationProof lie, ReplicatedState fold)
    {
        EvidencePool book = new(SignedSwarm.Settings, fold, new AppendTracker(SignedSwarm.Settings));
        Outbox outbox = new();
        book.Add(lie, 0, default);
        book.Publish(default, outbox);
        return outbox.Effects;
    }

    [Fact]
    public void Whom_an_operator_puts_out_is_no_member_until_cleared()
    {
        SignedSwarm swarm = new(4);
        AgentId out1 = swarm.Names[3];
        swarm.Append(out1, new LogEntry.MemberEvicted(out1, "by itself"));
        Assert.NotNull(Read(swarm).News.IgnoreReason);
        swarm.Append(AgentId.Parse("stranger"), new LogEntry.MemberEvicted(out1, "by a stranger"));
        Assert.NotNull(Read(swarm).News.IgnoreReason);

        swarm.Append(swarm.Names[0], new LogEntry.MemberEvicted(out1, "by an operator"));
        Assert.Null(Read(swarm).News.IgnoreReason);
        swarm.Install();
        Assert.Equal(2, swarm.Epoch);
        swarm.Append(out1, new LogEntry.MemberCleared(out1));
        swarm.Install();
        Assert.Equal(2, swarm.Epoch);

        swarm.Append(swarm.Names[1], new LogEntry.MemberCleared(out1));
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

    private static EquivocationProof Lie(SignedSwarm swarm, int member)
    {
        Slot slot = new(swarm.Epoch, 0, 4);
        return new EquivocationProof(
            swarm.Vote(member, slot, 1, VotePhase.Commit, Digest.Of([1])),
            swarm.Vote(member, slot, 1, VotePhase.Commit, Digest.Of([2])));
    }

    private static (ReplicatedState Fold, ApplyResult News) Read(SignedSwarm swarm)
    {
        ReplicatedState fold = new(SignedSwarm.Settings);
        ApplyResult news = new();
        LogEntryVerifier gate = SignedSwarm.NewGate();
        foreach (AgentInput.LogEntryRead entry in swarm.Log)
        {
            fold.Apply(gate.Check(entry), news);
        }

        return (fold, news);
    }

    /// <summary>Counts verifications.</summary>
    private sealed class CountingSignatures : ISignatureVerifier
    {
        private readonly StandInSignatures _inner = new();

        internal int Count { get; set; }

        public bool Verify(in SignatureClaim claim)
        {
            Count++;
            return _inner.Verify(claim);
        }
    }
}
