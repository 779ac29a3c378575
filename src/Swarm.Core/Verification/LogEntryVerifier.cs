using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.State;
using Swarm.Core.State.Decisions;
using Swarm.Core.State.Membership;
using Swarm.Core.State.Overlay;
using Swarm.Core.State.Snapshots;

namespace Swarm.Core.Verification;

/// <summary>
/// Verifies the signatures in log entries, once each, before the core sees them. Invalid signatures are removed, so the
/// core can trust those that remain. It tracks the keys by reading the log itself, because the core may be behind.
/// </summary>
public sealed class LogEntryVerifier
{
    private readonly ISignatureVerifier _signatures;
    private readonly MembershipState _views = new();
    private readonly DecisionState _decisions = new();
    private readonly SnapshotState _snapshots = new();
    private long _brokerMicros;

    /// <summary>Creates a verifier that has read no entry.</summary>
    public LogEntryVerifier(ISignatureVerifier signatures) => _signatures = signatures;

    /// <summary>The valid keys at the current log position.</summary>
    public KeyTable Keys { get; private set; } = KeyTable.Empty;

    /// <summary>The number of invalid signatures found in entries.</summary>
    public long ForgedCount { get; private set; }

    /// <summary>
    /// The sequence number of the last snapshot up to the current log position; 0 if there is none.
    /// </summary>
    public ulong LastSnapshot => _snapshots.Last;

    /// <summary>Continues after a snapshot, instead of at the start of the log.</summary>
    public void Load(StateImage image)
    {
        _brokerMicros = ReplicatedState.LoadAgreement(new SnapshotReader(image.State), _views, _decisions);
        _snapshots.Load(image);
        Keys = KeyTable.Of(_views);
    }

    /// <summary>Verifies the next entry.</summary>
    /// <returns>The entry without its invalid signatures.</returns>
    public AgentInput.LogEntryRead Check(AgentInput.LogEntryRead entry)
    {
        AgentInput.LogEntryRead verified = entry.Event switch
        {
            LogEntry.Assigned assigned => entry with { Event = Check(assigned) },
            LogEntry.ViewInstalled installed => entry with { Event = Check(installed) },
            LogEntry.MemberBanned barred => entry with { Event = Check(barred) },
            LogEntry.RingsInstalled rings => entry with { Event = Check(rings) },
            _ => entry,
        };
        _brokerMicros = entry.Event is LogEntry.ProtocolActivated or { IsForHost: true }
            || !entry.Event.IsKnownIn(_views.Protocol)
            ? _brokerMicros : Math.Max(_brokerMicros, entry.BrokerMicros);
        if (verified.Event is LogEntry.Assigned decided)
        {
            _decisions.Apply(decided);
        }
        else if (entry.Event is LogEntry.SnapshotRequested request && request.IsKnownIn(_views.Protocol))
        {
            _snapshots.Apply(entry, request, _views);
        }
        else if (MembershipState.IsMembershipEntry(verified.Event))
        {
            ApplyMembership(verified);
        }

        return verified;
    }

    // Verifies only a quorum of votes, and none if the entry would be ignored anyway.
    private LogEntry.Assigned Check(LogEntry.Assigned assigned)
    {
        IReadOnlyList<SignedVote> votes = [];
        if (_decisions.ValidateSlot(assigned.Slot) is null)
        {
            int enough = _decisions.CommitteeOf(assigned.Slot.Bucket).Quorum.Size;
            votes = [.. assigned.Certificate.Commits.Take(enough).Where(Verify)];
        }

        return assigned with { Certificate = assigned.Certificate with { Commits = votes } };
    }

    private LogEntry.ViewInstalled Check(LogEntry.ViewInstalled installed) => installed with
    {
        Evidence =
        [
            .. installed.Evidence.Where(vote => vote.Epoch == _views.View.Epoch + 1)
                .DistinctBy(vote => vote.Voter.Agent)
                .Where(Verify),
        ],
    };

    private LogEntry.RingsInstalled Check(LogEntry.RingsInstalled rings) => rings with
    {
        Evidence =
        [
            .. rings.Evidence.Where(vote => vote.Epoch == _views.View.Epoch).DistinctBy(vote => vote.Voter)
                .Take(RingState.Seats).Where(Verify),
        ],
    };

    private LogEntry.MemberBanned Check(LogEntry.MemberBanned barred)
    {
        bool isValid = Verify(barred.Proof.First) && Verify(barred.Proof.Second);
        return isValid ? barred : barred with { Proof = barred.Proof with { First = Unsigned(barred.Proof.First) } };
    }

    private static SignedVote Unsigned(SignedVote vote) => vote with { Signature = default };

    private void ApplyMembership(AgentInput.LogEntryRead entry)
    {
        long epoch = _views.View.Epoch;
        if (_views.Apply(entry, _brokerMicros) is not null)
        {
            return;
        }

        if (entry.Event is LogEntry.Founded or LogEntry.Joining)
        {
            Keys = Keys.With(_views.Roster.Find(entry.Author)!);
        }

        if (_views.View.Epoch != epoch)
        {
            Keys = Keys.With(_views);
            _decisions.Reset(_views);
        }
    }

    private bool Verify(SignedVote vote) =>
        Verify(Keys.KeyOf(vote.Voter, vote.Slot.Epoch), Statement.Of(vote, _views.Swarm), vote.Signature);

    private bool Verify(ViewVote vote) =>
        Verify(Keys.NewestKeyOf(vote.Voter), Statement.Of(vote, _views.Swarm), vote.Signature);

    private bool Verify(RingVote vote) =>
        Verify(Keys.KeyOf(vote.Voter, vote.Epoch), Statement.Of(vote, _views.Swarm), vote.Signature);

    private bool Verify(PublicKey? key, Digest statement, ReadOnlyMemory<byte> signature)
    {
        bool isValid = key is not null && _signatures.Verify(new SignatureClaim(key, statement, signature));
        ForgedCount += isValid ? 0 : 1;
        return isValid;
    }
}
