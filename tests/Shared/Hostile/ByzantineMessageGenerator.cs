using System.Security.Cryptography;
using Google.Protobuf;
using Swarm.Protocol.V1;

namespace Swarm.Tests;

/// <summary>Generates well-formed but invalid messages of a Byzantine member from a seed.</summary>
/// <param name="self">The member's identity in the view.</param>
/// <param name="others">The members to impersonate.</param>
/// <param name="epoch">The view's epoch.</param>
/// <param name="key">The member's signing key.</param>
/// <param name="random">The source of randomness.</param>
internal sealed class ByzantineMessageGenerator(
    MemberKey self, IReadOnlyList<string> others, long epoch, ECDsa key, Random random)
{
    private const int DigestBytes = 32;
    private const int SignatureBytes = 64;

    private long _heartbeats;

    /// <summary>Messages that were once valid, such as votes from the log, for replay.</summary>
    internal List<PeerEnvelope> Recorded { get; } = [];

    /// <summary>The swarm id that valid signatures cover.</summary>
    internal required byte[] Swarm { get; init; }

    /// <summary>The incarnation being impersonated.</summary>
    internal ulong Incarnation => self.Incarnation;

    /// <summary>The count of each kind of invalid message.</summary>
    internal SortedDictionary<string, long> Counts { get; } = new(StringComparer.Ordinal);

    /// <summary>A valid heartbeat, which keeps the member in the view.</summary>
    internal PeerEnvelope Heartbeat() =>
        new() { Heartbeat = new PeerEnvelope.Types.Heartbeat { Number = ++_heartbeats } };

    /// <summary>A frame with this many invalid messages.</summary>
    internal PeerFrame Frame(int count)
    {
        PeerFrame frame = new() { Incarnation = self.Incarnation };
        frame.Messages.Add(Heartbeat());
        for (int i = 0; i < count; i++)
        {
            frame.Messages.Add(NextInvalid());
        }

        if (random.Next(8) == 0)
        {
            Count("another incarnation");
            frame.Incarnation = (ulong)random.NextInt64(1, long.MaxValue);
        }

        return frame;
    }

    /// <summary>Two validly signed votes for different batches in one slot.</summary>
    internal IEnumerable<PeerEnvelope> Equivocate(long number)
    {
        Count("two votes in one place");
        Count("two votes in one place");
        VotePhase phase = (VotePhase)random.Next(2);
        for (int i = 0; i < 2; i++)
        {
            SignedVote vote = Vote(epoch, self, []);
            vote.Slot = new Slot { Epoch = epoch, Bucket = 0, Number = number };
            vote.Ballot = 0;
            vote.Phase = phase;
            yield return Cast(Sign(vote, Swarm, epoch));
        }
    }

    /// <summary>A vote signed with the member's key for another swarm.</summary>
    internal PeerEnvelope VoteOfAnotherSwarm() => Cast(Sign(VoteInPlace(), Bytes(DigestBytes), epoch));

    /// <summary>A vote signed with the member's key for another epoch.</summary>
    internal PeerEnvelope VoteOfAnotherEpoch() =>
        Cast(Sign(VoteInPlace(), Swarm, epoch + (random.Next(2) == 0 ? -1 : 1)));

    // Bucket 0 exists in every view. A vote for another bucket may be dropped before its signature is checked.
    private SignedVote VoteInPlace()
    {
        SignedVote vote = Vote(epoch, self, []);
        vote.Slot.Bucket = 0;
        return vote;
    }

    // Signs for the given epoch, whichever epoch the vote names.
    private SignedVote Sign(SignedVote vote, byte[] swarm, long of)
    {
        vote.Signature = ByteString.CopyFrom(key.SignHash(Statement(vote, swarm, of)));
        return vote;
    }

    // The protocol's encoding: variable-length fields are length-prefixed, and numbers are 8 bytes, big-endian.
    private static byte[] Statement(SignedVote vote, byte[] swarm, long of)
    {
        using MemoryStream bytes = new();
        Add(bytes, "swarm vote");
        bytes.Write(swarm);
        foreach (long number in (long[])
            [of, vote.Slot.Bucket, vote.Slot.Number, vote.Ballot, (long)vote.Phase])
        {
            Add(bytes, number);
        }

        bytes.Write(vote.Batch.Sha256.Span);
        Add(bytes, vote.Voter.Agent);
        Add(bytes, (long)vote.Voter.Incarnation);
        return SHA256.HashData(bytes.ToArray());
    }

    private static void Add(MemoryStream bytes, string text)
    {
        Add(bytes, text.Length);
        bytes.Write(System.Text.Encoding.ASCII.GetBytes(text));
    }

    private static void Add(MemoryStream bytes, long number)
    {
        Span<byte> eight = stackalloc byte[sizeof(long)];
        System.Buffers.Binary.BinaryPrimitives.WriteInt64BigEndian(eight, number);
        bytes.Write(eight);
    }

    private PeerEnvelope NextInvalid()
    {
        (string name, Func<PeerEnvelope> say)[] generators =
        [
            ("vote of another", () => Cast(Vote(epoch, Other(), Bytes(SignatureBytes)))),
            ("own vote, wrong signature", () => Cast(Vote(epoch, self, Bytes(SignatureBytes)))),
            ("own vote, signed for another swarm", VoteOfAnotherSwarm),
            ("own vote, signed for another epoch", VoteOfAnotherEpoch),
            ("own vote of a later epoch", () => TrueVote(epoch + random.Next(1, 1000))),
            ("own vote of a past epoch", () => TrueVote(Math.Max(0, epoch - random.Next(1, 3)))),
            ("vote without a signature", () => Cast(Vote(epoch, Other(), []))),
            ("proposal", Propose),
            ("ballot", ChangeBallot),
            ("prepares", Collect),
            ("view", Cut),
            ("bid that cannot be", Bid),
            ("replay", () => Recorded.Count > 0 ? Recorded[random.Next(Recorded.Count)] : TrueVote(1)),
            ("nothing", () => new PeerEnvelope()),
        ];
        (string name, Func<PeerEnvelope> say) kind = generators[random.Next(generators.Length)];
        Count(kind.name);
        return kind.say();
    }

    // Valid except for its epoch.
    private PeerEnvelope TrueVote(long of) => Cast(Sign(Vote(of, self, []), Swarm, of));

    private void Count(string kind) => Counts[kind] = Counts.GetValueOrDefault(kind) + 1;

    private static PeerEnvelope Cast(SignedVote vote) =>
        new() { Vote = new PeerEnvelope.Types.VoteCast { Vote = vote } };

    private SignedVote Vote(long of, MemberKey voter, byte[] signature) => new()
    {
        Slot = new Slot { Epoch = of, Bucket = random.Next(2), Number = random.Next(200) },
        Ballot = random.Next(3),
        Phase = (VotePhase)random.Next(2),
        Batch = RandomDigest(),
        Voter = voter,
        Signature = ByteString.CopyFrom(signature),
    };

    private PeerEnvelope Propose() => new()
    {
        Proposal = new PeerEnvelope.Types.Proposal
        {
            Slot = new Slot { Epoch = epoch, Bucket = 0, Number = random.Next(200) },
            Ballot = random.Next(5),
            Basis = (ulong)random.NextInt64(long.MaxValue),
            Batch = new Batch
            {
                Campaigns = { "no-such-campaign" },
                Winners = { self },
                Index = { random.Next() },
                Attempt = { 1 },
                Winner = { 1 },
            },
            Vote = Vote(epoch, self, SignNoise()),
        },
    };

    private PeerEnvelope ChangeBallot() => new()
    {
        BallotChanged = new PeerEnvelope.Types.BallotChanged
        {
            Change = new BallotChange
            {
                Slot = new Slot { Epoch = epoch, Bucket = 0, Number = random.Next(200) },
                Ballot = random.Next(1, 1_000_000),
                Lock = new BallotMark { Batch = RandomDigest(), Ballot = 1 },
                Voter = Other(),
                Signature = ByteString.CopyFrom(SignNoise()),
            },
        },
    };

    private PeerEnvelope Collect()
    {
        PeerEnvelope.Types.PreparesCollected collected = new()
        {
            Slot = new Slot { Epoch = epoch, Bucket = 0, Number = random.Next(200) },
            Batch = RandomDigest(),
        };
        collected.Prepares.AddRange(others.Select(_ => new Certificate.Types.Commit
        {
            Voter = Other(),
            Signature = ByteString.CopyFrom(Bytes(SignatureBytes)),
        }));
        return new PeerEnvelope { PreparesCollected = collected };
    }

    // A view that holds only the Byzantine member.
    private PeerEnvelope Cut() => new()
    {
        CutProposed = new PeerEnvelope.Types.CutProposed
        {
            Vote = new CutVote
            {
                Epoch = epoch + 1,
                View = RandomDigest(),
                Voter = Other(),
                Signature = ByteString.CopyFrom(SignNoise()),
            },
        },
    };

    private PeerEnvelope Bid() => new()
    {
        Bid = new PeerEnvelope.Types.Bid
        {
            Epoch = epoch,
            Bucket = random.Next(-5, 70),
            Number = long.MaxValue,
            BudgetMilliCores = int.MaxValue,
            BusyMicros = { long.MinValue, long.MaxValue },
            Campaigns = { "no-such-campaign" },
            Index = { random.Next(-3, 3), random.Next() },
            Attempt = { 0 },
            RunMicros = { long.MinValue, long.MaxValue },
        },
    };

    private MemberKey Other() => new()
    {
        Agent = others[random.Next(others.Count)],
        Incarnation = (ulong)random.Next(1, 20),
    };

    private Digest RandomDigest() => new() { Sha256 = ByteString.CopyFrom(Bytes(DigestBytes)) };

    private byte[] SignNoise() => key.SignData(Bytes(DigestBytes), HashAlgorithmName.SHA256);

    private byte[] Bytes(int count)
    {
        byte[] bytes = new byte[count];
        random.NextBytes(bytes);
        return bytes;
    }
}
