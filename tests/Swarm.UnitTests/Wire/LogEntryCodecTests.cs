using System.Text;
using FsCheck;
using FsCheck.Fluent;
using Google.Protobuf;
using Swarm.Agent.EventLog.Connection;
using Swarm.Agent.Wire;
using Swarm.Core.Authorisation;
using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Model;
using Swarm.Protocol;
using Swarm.UnitTests.Protocol;
using Xunit;
using Raw = Swarm.Protocol.V1;

namespace Swarm.UnitTests.Wire;

public sealed class LogEntryCodecTests
{
    private static CampaignOwner Ann { get; } = new("ann", ["lab", "operator"])
    {
        Proof = new OwnerProof([new byte[] { 1, 2 }, new byte[] { 3 }], new byte[64]),
    };

    private static Gen<byte[]> Bytes => Gen.OneOf(
        LogEntryGenerators.All.Select(LogEntryCodec.Encode),
        CampaignGenerators.Graphs.Select(graph => LogEntryCodec.EncodeSubmission(CampaignCodec.Encode(graph), Ann)),
        Gen.Constant(LogEntryCodec.EncodePart("part"u8.ToArray())),
        Gen.Constant(LogEntryCodec.EncodeInParts(new DecodedEntry.InParts(Digest.Of([1]), 1 << 20, [1, 2], Ann))));

    [Fact]
    public void Every_entry_round_trips() => Check.QuickThrowOnFailure(Prop.ForAll(
        LogEntryGenerators.All.ToArbitrary(),
        entry => Assert.Equal(Shape.Of(entry), Shape.Of(Complete(LogEntryCodec.Encode(entry))))));

    [Fact]
    public void Every_entry_has_a_subject_that_names_its_author()
    {
        LogSubjects subjects = new("test");
        AgentId author = AgentId.Parse("ann");

        Assert.All(LogEntryGenerators.All.Sample(2000), entry => Assert.True(
            subjects.TryAuthor(subjects.Of(author, entry), out AgentId found) && found == author));
    }

    [Fact]
    public void The_generator_covers_every_entry_type()
    {
        IEnumerable<Type> cases = typeof(LogEntry).GetNestedTypes()
            .Where(type => type != typeof(LogEntry.CampaignSubmitted) && !type.IsAbstract);
        HashSet<Type> made =
            [.. LogEntryGenerators.All.Sample(2000, new Rnd(1), 50).Select(entry => entry.GetType())];

        Assert.Equal(cases.ToHashSet(), made);
    }

    [Fact]
    public void A_submission_round_trips_with_the_digest_of_its_bytes() => Check.QuickThrowOnFailure(Prop.ForAll(
        CampaignGenerators.Graphs.ToArbitrary(),
        graph =>
        {
            ReadOnlyMemory<byte> body = CampaignCodec.Encode(graph);

            LogEntry.CampaignSubmitted read =
                Assert.IsType<LogEntry.CampaignSubmitted>(Complete(LogEntryCodec.EncodeSubmission(body, Ann)));

            Assert.Equal(Shape.Of(graph), Shape.Of(read.Graph));
            Assert.Equal(Digest.Of(body.Span), read.Body);
            Assert.Equal(Shape.Of(Ann), Shape.Of(read.Owner));
        }));

    [Fact]
    public void An_unsigned_submission_is_anonymous()
    {
        byte[] entry = LogEntryCodec.EncodeSubmission(
            CampaignCodec.Encode(CampaignGenerators.Graphs.Sample(1).First()), CampaignOwner.Anonymous);

        Assert.Equal(
            CampaignOwner.Anonymous, Assert.IsType<LogEntry.CampaignSubmitted>(Complete(entry)).Owner);
    }

    [Fact]
    public void A_large_campaign_is_decoded_from_its_parts()
    {
        CampaignGraph graph = CampaignGenerators.Graphs.Sample(1).First();
        ReadOnlyMemory<byte> body = CampaignCodec.Encode(graph);
        DecodedEntry.InParts large = new(Digest.Of(body.Span), body.Length, [3, 5], Ann);

        DecodedEntry.InParts read =
            Assert.IsType<DecodedEntry.InParts>(LogEntryCodec.Decode(LogEntryCodec.EncodeInParts(large)));
        DecodedEntry.Part part = Assert.IsType<DecodedEntry.Part>(LogEntryCodec.Decode(LogEntryCodec.EncodePart(body)));

        Assert.Equal(Shape.Of(large), Shape.Of(read));
        LogEntry.CampaignSubmitted submitted =
            Assert.IsType<LogEntry.CampaignSubmitted>(LogEntryCodec.Decode(read, part.Content).Entry);
        Assert.Equal(Shape.Of(graph), Shape.Of(submitted.Graph));
        Assert.Throws<FormatException>(() => LogEntryCodec.Decode(read, body[1..]));
    }

    [Fact]
    public void Corrupt_bytes_throw_only_documented_exceptions() => Check.One(
        Config.QuickThrowOnFailure.WithMaxTest(2000),
        Prop.ForAll(
            Damage.To(Bytes).ToArbitrary(),
            bytes =>
            {
                Exception? refusal = Record.Exception(() => LogEntryCodec.Decode(bytes));

                Assert.True(refusal is null or FormatException or SwarmException, refusal?.ToString());
            }));

    [Fact]
    [Trait("Tier", "Full")]
    public void Out_of_range_fields_throw_only_documented_exceptions() => Check.One(
        Config.QuickThrowOnFailure.WithMaxTest(5000),
        Prop.ForAll(
            MutatedMessages.From(Bytes.Select(bytes => Raw.PoolEntry.Parser.ParseFrom(bytes))).ToArbitrary(),
            entry =>
            {
                Exception? refusal = Record.Exception(() => LogEntryCodec.Decode(entry.ToByteArray()));

                Assert.True(refusal is null or FormatException or SwarmException, refusal?.ToString());
            }));

    [Fact]
    public void An_assignment_takes_only_a_few_bytes()
    {
        MemberKey[] winners = [KeyOf("instrument", 12), KeyOf("cluster", 13), KeyOf("archive", 14)];
        CampaignId campaign = CampaignId.New();
        BatchItem[] items =
        [
            .. Enumerable.Range(0, Batch.MaxItems)
                .Select(i => new BatchItem(new ActivityId(campaign, 10_000 + i), Attempt.First, winners[i % 3])),
        ];
        Slot slot = new(3, 0, 1000);
        Digest digest = Digest.Of([1]);
        Certificate certificate = new(slot, 0, digest, [.. winners.Select(
            winner => new SignedVote(slot, 0, VotePhase.Commit, digest, winner, default))]);

        int sizeBytes = LogEntryCodec.Encode(new LogEntry.Assigned(slot, new Batch(items), certificate)).Length;

        Assert.InRange(sizeBytes, Batch.MaxItems, (Batch.MaxItems * 5) + 256);
    }

    [Fact]
    public void The_encoding_of_known_entries_is_stable()
    {
        MemberKey author = KeyOf("a", 2);
        Slot slot = new(3, 1, 7);
        BatchItem[] items =
        [
            new(new ActivityId(CampaignId.Parse("c"), 5), Attempt.First, author),
            new(new ActivityId(CampaignId.Parse("d"), 6), Attempt.First.Next, default),
        ];
        SignedVote vote = new(slot, 1, VotePhase.Commit, default, author, Enumerable.Repeat((byte)0xEE, 64).ToArray());
        ActivityOutcome outcome = new ActivityOutcome.Released(ErrorCode.InputMissing, "m", 4);

        // Checked with protoc --decode. Stored entries must stay readable by later versions.
        Assert.Equal(
            "529a010a1d0a01630a016412050a016110021a020001220205062a0201023202010012790a060803100118071001"
            + "1a220a20000000000000000000000000000000000000000000000000000000000000000022490a050a016110021240"
            + new StringBuilder().Insert(0, "ee", 64),
            HexOf(new LogEntry.Assigned(slot, new Batch(items), new Certificate(slot, 1, default, [vote]))));
        Assert.Equal(
            "621c0a050a016110021201641a1010061801220a1a0808ac0212016d1805",
            HexOf(new LogEntry.Finished(author, [new RunResult(items[1].Activity, Attempt.First, outcome.AsRead())])));
        Assert.Equal(
            "621e0a050a016110021201641a1210061801220c1a0808ac0212016d18052a00",
            HexOf(new LogEntry.Finished(author, [new RunResult(items[1].Activity, Attempt.First, outcome)])));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(-1)]
    [InlineData((256L * 1024 * 1024) + 1)]
    public void A_large_campaign_of_an_impossible_length_is_refused(long sizeBytes) =>
        Assert.Throws<FormatException>(() => LogEntryCodec.Decode(
            LogEntryCodec.EncodeInParts(new DecodedEntry.InParts(default, sizeBytes, [1], CampaignOwner.Anonymous))));

    // Regression: thirty such bytes caused a 2 GB allocation or an out-of-range index.
    [Theory]
    [InlineData("5afeffffff07130a050a0110f6021201632201052a010132c0ffffff0704")]
    [InlineData("5affffffff07130affffff070a0161100201632201052a0101320104")]
    [InlineData("0affffffff070affffffff0708")]
    [InlineData("5a080afeffffff070801")]
    [InlineData("5a0a0a0812feffffff070801")]
    public void An_overflowing_length_is_refused_without_allocating(string hex)
    {
        byte[] bytes = Convert.FromHexString(hex);
        Assert.Throws<FormatException>(() => LogEntryCodec.Decode(bytes));
        long before = GC.GetAllocatedBytesForCurrentThread();

        FormatException refusal = Assert.Throws<FormatException>(() => LogEntryCodec.Decode(bytes));

        Assert.Contains("a length in them is wrong", refusal.Message, StringComparison.Ordinal);
        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 1 << 20);
    }

    [Theory]
    [InlineData("a00601", "a number")]
    [InlineData("a1060102030405060708", "eight bytes")]
    [InlineData("a206020102", "a text, bytes or a message")]
    [InlineData("a50601020304", "four bytes")]
    public void A_field_of_a_later_version_is_ignored(string hex, string kind)
    {
        LogEntry entry = new LogEntry.LossRefuted(7);
        byte[] bytes = [.. LogEntryCodec.Encode(entry), .. Convert.FromHexString(hex)];

        Assert.True(entry == Complete(bytes), kind);
    }

    [Fact]
    public void An_entry_of_an_unknown_kind_is_refused()
    {
        Assert.Throws<FormatException>(() => LogEntryCodec.Decode(ReadOnlyMemory<byte>.Empty));
        Assert.Throws<FormatException>(() => LogEntryCodec.Decode(new byte[] { 0xFA, 0x01, 0x00 }));
    }

    [Fact]
    public void A_batch_with_too_many_assignments_is_refused() => RefusesBatch(
        batch =>
        {
            int[] many = [.. Enumerable.Repeat(1, Batch.MaxItems + 1)];
            batch.Index.AddRange(many);
            batch.Attempt.AddRange(many);
            batch.Winner.AddRange(many.Select(_ => 0));
        },
        "512 are allowed");

    [Fact]
    public void An_assignment_that_points_outside_its_table_is_refused() => RefusesBatch(
        batch =>
        {
            batch.Index.Add(1);
            batch.Attempt.Add(1);
            batch.Winner.Add(2);
        },
        "table of 0");

    [Theory]
    [InlineData(-1, 1, "index is -1")]
    [InlineData(1, 0, "attempt is 0")]
    [InlineData(1, int.MinValue, "attempt is -2147483648")]
    public void An_assignment_with_an_invalid_number_is_refused(int index, int attempt, string expected) =>
        RefusesBatch(
        batch =>
        {
            batch.Index.Add(index);
            batch.Attempt.Add(attempt);
            batch.Winner.Add(0);
        },
        expected);

    [Fact]
    public void Columns_of_unequal_length_are_refused() => RefusesBatch(
        batch =>
        {
            batch.Index.Add(1);
            batch.Winner.Add(0);
        },
        "column");

    [Fact]
    public void A_run_report_with_a_final_state_is_refused()
    {
        Raw.PoolEntry entry = new()
        {
            Running = new() { Author = new() { Agent = "a", Incarnation = 1 } },
        };
        entry.Running.Campaigns.Add("c");
        entry.Running.Index.Add(0);
        entry.Running.Attempt.Add(1);
        entry.Running.State.Add(Raw.ActivityState.Completed);

        Assert.Contains("Completed", Refusal(entry), StringComparison.Ordinal);
    }

    private static string HexOf(LogEntry entry) => Convert.ToHexStringLower(LogEntryCodec.Encode(entry));

    private static MemberKey KeyOf(string agent, ulong sequence) =>
        new(AgentId.Parse(agent), new Incarnation(sequence));

    private static LogEntry Complete(byte[] bytes) =>
        Assert.IsType<DecodedEntry.Complete>(LogEntryCodec.Decode(bytes)).Entry;

    private static void RefusesBatch(Action<Raw.Batch> corrupt, string expected)
    {
        Raw.Batch batch = new() { Campaigns = { "c" } };
        corrupt(batch);
        Raw.PoolEntry entry = new()
        {
            Assigned = new()
            {
                Batch = batch,
                Certificate = new() { Slot = new(), Batch = new() { Sha256 = ByteString.CopyFrom(new byte[32]) } },
            },
        };

        Assert.Contains(expected, Refusal(entry), StringComparison.Ordinal);
    }

    private static string Refusal(Raw.PoolEntry entry) =>
        Assert.Throws<FormatException>(() => LogEntryCodec.Decode(entry.ToByteArray())).Message;
}
