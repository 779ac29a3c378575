using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.Settings;
using Swarm.Core.Verification;
using Swarm.Core.Views;
using Swarm.Model;
using Swarm.Simulation;

namespace Swarm.UnitTests.Core.Verification;

/// <summary>The log of a small swarm, with helpers to sign anything as any member.</summary>
internal sealed class SignedSwarm
{
    private readonly List<AgentInput.LogEntryRead> _log = [];
    private readonly LogEntryVerifier _verifier;

    internal SignedSwarm(int members, AgreementMode mode = AgreementMode.AllToAll)
    {
        _verifier = NewVerifier();
        Names = [.. Enumerable.Range(0, members).Select(i => AgentId.Parse($"m{i}"))];
        Append(Names[0], new LogEntry.Founded(
            Digest.Of([1]), new SwarmRules(mode, 31), FakeSignatures.KeyOf(Names[0]), "m0:1", s_offer));
        foreach (AgentId name in Names.Skip(1))
        {
            Append(name, new LogEntry.Joining(
                Digest.Of([2]), FakeSignatures.KeyOf(name), $"{name}:1", s_offer));
        }

        Members = [.. Names.Select((name, i) => new MemberKey(name, new Incarnation((ulong)i + 1)))];
        Install();
    }

    private static readonly Capabilities s_offer = new(["noop"], [], [], new Resources(2000, 1L << 30, 0), 1000);

    internal IReadOnlyList<AgentId> Names { get; }

    internal IReadOnlyList<MemberKey> Members { get; }

    internal IReadOnlyList<AgentInput.LogEntryRead> Log => _log;

    internal KeyTable Keys => _verifier.Keys;

    internal Digest Swarm => _verifier.Keys.Swarm;

    internal long Epoch => _verifier.Keys.Epoch;

    internal Committee Committee => Keys.CommitteeOf(new Slot(Epoch, 0, 0))!;

    internal static CoreSettings Settings { get; } = new()
    {
        Capabilities = s_offer,
        PublicKey = FakeSignatures.KeyOf(AgentId.Parse("reader")),
        Endpoint = "reader:1",
    };

    internal static LogEntryVerifier NewVerifier() => new(new FakeSignatures());

    /// <summary>Installs the next view with all members and all their votes.</summary>
    internal void Install(params AgentId[] barred)
    {
        MemberView view = MemberView.Of(
            Epoch + 1, Members.Select((key, i) => new Member(key, KeyOf(i), $"{key.Agent}:1", s_offer)), barred);
        Append(Names[0], new LogEntry.ViewInstalled(
            view, [.. Members.Select((_, i) => Cut(i, Epoch + 1, view.DigestIn(Swarm)))], 0));
    }

    internal AgentInput.LogEntryRead Append(AgentId author, LogEntry entry)
    {
        AgentInput.LogEntryRead next = new((ulong)_log.Count + 1, author, 1_000_000 * _log.Count, entry);
        _log.Add(next);
        _verifier.Check(next);
        return next;
    }

    internal static PublicKey KeyOf(int member) => FakeSignatures.KeyOf(AgentId.Parse($"m{member}"));

    internal SignedVote Vote(int member, Slot slot, int ballot, VotePhase phase, Digest batch) =>
        Sign(new SignedVote(slot, ballot, phase, batch, Members[member], default));

    internal SignedVote Sign(SignedVote vote) =>
        vote with { Signature = FakeSignatures.Sign(vote.Voter.Agent, Statement.Of(vote, Swarm)) };

    internal BallotChange Sign(BallotChange change) =>
        change with { Signature = FakeSignatures.Sign(change.Voter.Agent, Statement.Of(change, Swarm)) };

    internal ViewVote Cut(int member, long epoch, Digest view)
    {
        ViewVote vote = new(epoch, view, Members[member], default);
        return vote with { Signature = FakeSignatures.Sign(Names[member], Statement.Of(vote, Swarm)) };
    }
}
