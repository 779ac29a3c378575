using Swarm.Core.Local.Appends;
using Swarm.Core.Local.Consensus;
using Swarm.Core.Local.Membership;
using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.Settings;
using Swarm.Core.Views;

namespace Swarm.Simulation.ModelChecking;

/// <summary>A fresh production replica of one member, driven by a sequence of inputs.</summary>
internal sealed class ExploredReplica
{
    /// <summary>The input for a ballot timeout.</summary>
    internal const int Timeout = -1;

    /// <summary>The input that makes it propose, if it is its turn.</summary>
    internal const int Propose = -2;

    /// <summary>The input that restarts it as a new incarnation.</summary>
    internal const int Restart = -3;

    // Far longer than any timeout. Each ballot has a fixed time, so time is not part of the state.
    private const long BallotTime = 1_000_000_000_000;

    private readonly CommitteeFixture _fixture;
    private readonly int _rank;
    private readonly int _lastBallot;
    private ConsensusReplica _replica;

    internal ExploredReplica(CommitteeFixture fixture, int rank, int lastBallot)
    {
        _fixture = fixture;
        _rank = rank;
        _lastBallot = lastBallot;
        _replica = Begin(fixture.At(rank));
    }

    /// <summary>Its round for the slot, or null.</summary>
    internal Round? Round => _replica.Next(_fixture.Slot.Bucket);

    /// <summary>Applies an input.</summary>
    /// <returns>The distinct messages sent.</returns>
    internal IReadOnlyList<PeerMessage> Take(int input, IReadOnlyList<ExploredMessage> messages)
    {
        Outbox outbox = new();
        Round? round = Round;
        Instant now = new((round?.Ballot ?? 0) * BallotTime);
        switch (input)
        {
            case Restart:
                MemberKey before = _fixture.At(_rank);
                _replica = Begin(before with { Incarnation = new Incarnation(before.Incarnation.Sequence + 100) });
                break;
            case Timeout when round is { Decided: null } && round.Ballot < _lastBallot:
                _replica.OnTick(_ => false, now.Plus(BallotTime), outbox);
                break;
            case Propose when round is { IsMyTurn: true }:
                _replica.Propose(round, () => _fixture.Batches[_rank], now, outbox);
                break;
            case >= 0:
                Receive(messages[input], now, outbox);
                break;
            default:
                break;
        }

        IEnumerable<PeerMessage> signed = SignDrafts(now, outbox);
        return [.. outbox.Effects.OfType<Effect.Send>().Select(send => send.Message).Concat(signed).Distinct()];
    }

    /// <summary>Its full state as text.</summary>
    internal string Text(StateText text) => text.Of(_replica);

    private ConsensusReplica Begin(MemberKey self)
    {
        CoreSettings settings = _fixture.Settings;
        ConsensusReplica replica = new(
            _fixture.State,
            new BallotTimeout(settings, _fixture.State, new FailureDetector(settings)),
            new EvidencePool(settings, _fixture.State, new AppendTracker(settings)));
        replica.Reset(self);
        replica.Next(_fixture.Slot.Bucket)?.StartTimer(default);
        return replica;
    }

    private void Receive(ExploredMessage message, Instant now, Outbox outbox)
    {
        MemberKey from = _fixture.At(message.From);
        _replica.OnMessage(from, message.Message, now, outbox);
    }

    // Signs all drafts at once. A collector does not send its own votes, but they must still count.
    private List<PeerMessage> SignDrafts(Instant now, Outbox outbox)
    {
        List<PeerMessage> unsent = [];
        int done = 0;
        while (done < outbox.Effects.Count)
        {
            if (outbox.Effects[done++] is Effect.Sign sign)
            {
                PeerMessage signed = new AgentInput.Signed(sign.Draft, MessageTable.Signature).Message;
                _replica.OnSigned(signed, now, outbox);
                if (_fixture.State.Views.Rules.Mode == AgreementMode.Collector && signed is PeerMessage.VoteCast)
                {
                    unsent.Add(signed);
                }
            }
        }

        return unsent;
    }
}
