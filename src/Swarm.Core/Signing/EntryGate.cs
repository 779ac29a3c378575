using Swarm.Core.Consensus;
using Swarm.Core.Membership;
using Swarm.Core.Overlay;

namespace Swarm.Core.Signing;

/// <summary>
/// Verifies the signatures in log entries, once each, before the core sees them. Invalid signatures are removed, so the
/// core can trust those that remain. It tracks the keys by reading the log itself, because the core may be behind.
/// </summary>
public sealed class EntryGate
{
    private readonly ISignatures _signatures;
    private readonly ViewLog _views = new();
    private readonly DecisionLog _decisions = new();
    private long _brokerMicros;

    /// <summary>Creates a verifier that has read no entry.</summary>
    public EntryGate(ISignatures signatures) => _signatures = signatures;

    /// <summary>The valid keys at the current log position.</summary>
    public KeyTable Keys { get; private set; } = KeyTable.Empty;

    /// <summary>The number of invalid signatures found in entries.</summary>
    public long Forged { get; private set; }

    /// <summary>Verifies the next entry.</summary>
    /// <returns>The entry without its invalid signatures.</returns>
    public AgentInput.PoolEntry Check(AgentInput.PoolEntry entry)
    {
        AgentInput.PoolEntry good = entry.Event switch
        {
            PoolEvent.Assigned assigned => entry with { Event = Check(assigned) },
            PoolEvent.ViewInstalled installed => entry with { Event = Check(installed) },
            PoolEvent.MemberBarred barred => entry with { Event = Check(barred) },
            PoolEvent.RingsInstalled rings => entry with { Event = Check(rings) },
            _ => entry,
        };
        _brokerMicros = entry.Event is PoolEvent.ProtocolActivated || !entry.Event.IsKnownIn(_views.Protocol)
            ? _brokerMicros : Math.Max(_brokerMicros, entry.BrokerMicros);
        if (good.Event is PoolEvent.Assigned decided)
        {
            _decisions.Apply(decided);
        }
        else if (ViewLog.Concerns(good.Event))
        {
            Follow(good);
        }

        return good;
    }

    // Verifies only a quorum of votes, and none if the entry would be ignored anyway.
    private PoolEvent.Assigned Check(PoolEvent.Assigned assigned)
    {
        IReadOnlyList<SignedVote> votes = [];
        if (_decisions.PlaceProblemOf(assigned.Slot) is null)
        {
            int enough = _decisions.CommitteeOf(assigned.Slot.Bucket).Quorum.Size;
            votes = [.. assigned.Certificate.Commits.Take(enough).Where(Holds)];
        }

        return assigned with { Certificate = assigned.Certificate with { Commits = votes } };
    }

    private PoolEvent.ViewInstalled Check(PoolEvent.ViewInstalled installed) => installed with
    {
        Evidence =
        [
            .. installed.Evidence.Where(vote => vote.Epoch == _views.View.Epoch + 1)
                .DistinctBy(vote => vote.Voter.Agent)
                .Where(Holds),
        ],
    };

    private PoolEvent.RingsInstalled Check(PoolEvent.RingsInstalled rings) => rings with
    {
        Evidence =
        [
            .. rings.Evidence.Where(vote => vote.Epoch == _views.View.Epoch).DistinctBy(vote => vote.Voter)
                .Take(RingLog.Seats).Where(Holds),
        ],
    };

    private PoolEvent.MemberBarred Check(PoolEvent.MemberBarred barred)
    {
        bool holds = Holds(barred.Proof.First) && Holds(barred.Proof.Second);
        return holds ? barred : barred with { Proof = barred.Proof with { First = Unsigned(barred.Proof.First) } };
    }

    private static SignedVote Unsigned(SignedVote vote) => vote with { Signature = default };

    private void Follow(AgentInput.PoolEntry entry)
    {
        long epoch = _views.View.Epoch;
        if (_views.Apply(entry, _brokerMicros) is not null)
        {
            return;
        }

        if (entry.Event is PoolEvent.Founded or PoolEvent.Joining)
        {
            Keys = Keys.With(_views.Roster.Find(entry.Author)!);
        }

        if (_views.View.Epoch != epoch)
        {
            Keys = Keys.With(_views);
            _decisions.Use(_views);
        }
    }

    private bool Holds(SignedVote vote) =>
        Holds(Keys.KeyOf(vote.Voter, vote.Slot.Epoch), Statement.Of(vote, _views.Swarm), vote.Signature);

    private bool Holds(CutVote vote) =>
        Holds(Keys.NewestKeyOf(vote.Voter), Statement.Of(vote, _views.Swarm), vote.Signature);

    private bool Holds(RingVote vote) =>
        Holds(Keys.KeyOf(vote.Voter, vote.Epoch), Statement.Of(vote, _views.Swarm), vote.Signature);

    private bool Holds(PublicKey? key, Digest statement, ReadOnlyMemory<byte> signature)
    {
        bool holds = key is not null && _signatures.Holds(new Claim(key, statement, signature));
        Forged += holds ? 0 : 1;
        return holds;
    }
}
