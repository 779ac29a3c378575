using Swarm.Agent.Runtime;
using Swarm.Core.Messages;
using Swarm.Model;
using Xunit;

namespace Swarm.IntegrationTests.EventLog;

/// <summary>The contract of every event log implementation.</summary>
public abstract class EventLogContract : IAsyncLifetime
{
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(30);
    private readonly CancellationTokenSource _limit = new(Limit);

    protected static AgentId Alice => AgentId.Parse("alice");

    protected static AgentId Bob => AgentId.Parse("bob");

    protected CancellationToken Ct => _limit.Token;

    /// <summary>Opens the log as an agent. All agents of a test share one log.</summary>
    internal abstract Task<IEventLog> OpenLogAsync(AgentId agent);

    public abstract ValueTask InitializeAsync();

    public virtual ValueTask DisposeAsync()
    {
        _limit.Dispose();
        return ValueTask.CompletedTask;
    }

    [Fact]
    public async Task An_empty_log_is_caught_up_at_once()
    {
        IEventLog pool = await OpenLogAsync(Alice);

        Assert.IsType<AgentInput.CaughtUp>((await TakeAsync(pool, 0, 1)).Single());
    }

    [Fact]
    public async Task Entries_are_read_in_order_with_their_author_and_time()
    {
        IEventLog alice = await OpenLogAsync(Alice);
        IEventLog bob = await OpenLogAsync(Bob);
        DateTimeOffset before = TimeProvider.System.GetUtcNow().AddSeconds(-1);

        AppendOutcome one = await alice.AppendAsync(TestEntries.Numbered(10), Ct);
        AppendOutcome two = await bob.AppendAsync(TestEntries.Numbered(20), Ct);
        List<AgentInput> read = await TakeAsync(alice, 0, 3);

        Assert.Equal(new AppendOutcome.Stored(1), one);
        Assert.Equal(new AppendOutcome.Stored(2), two);
        AgentInput.LogEntryRead first = Assert.IsType<AgentInput.LogEntryRead>(read[0]);
        AgentInput.LogEntryRead second = Assert.IsType<AgentInput.LogEntryRead>(read[1]);
        Assert.IsType<AgentInput.CaughtUp>(read[2]);
        Assert.Equal((1UL, Alice), (first.Sequence, first.Author));
        Assert.Equal((2UL, Bob), (second.Sequence, second.Author));
        Assert.Equal(TestEntries.Numbered(10), first.Event);
        Assert.InRange(
            first.BrokerMicros, MicrosOf(before), MicrosOf(TimeProvider.System.GetUtcNow().AddSeconds(1)));
        Assert.True(first.BrokerMicros <= second.BrokerMicros);
    }

    [Fact]
    public async Task Reading_starts_after_a_sequence_and_follows_later_appends()
    {
        IEventLog pool = await OpenLogAsync(Alice);
        for (ulong i = 1; i <= 5; i++)
        {
            await pool.AppendAsync(TestEntries.Numbered(i), Ct);
        }

        List<AgentInput> read = [];
        await foreach (AgentInput input in pool.ReadAsync(3, Ct))
        {
            read.Add(input);
            if (input is AgentInput.CaughtUp)
            {
                await pool.AppendAsync(TestEntries.Numbered(6), Ct);
            }

            if (read.Count == 4)
            {
                break;
            }
        }

        Assert.Equal([4UL, 5UL], read.Take(2).Select(TestEntries.NumberOf));
        Assert.IsType<AgentInput.CaughtUp>(read[2]);
        Assert.Equal(6UL, TestEntries.NumberOf(read[3]));
    }

    [Fact]
    public async Task CaughtUp_is_reported_once()
    {
        IEventLog pool = await OpenLogAsync(Alice);
        await pool.AppendAsync(TestEntries.Numbered(1), Ct);
        List<AgentInput> read = [];
        await foreach (AgentInput input in pool.ReadAsync(0, Ct))
        {
            read.Add(input);
            if (read.Count == 12)
            {
                break;
            }

            if (read.Count >= 2)
            {
                await pool.AppendAsync(TestEntries.Numbered((ulong)read.Count), Ct);
            }
        }

        Assert.Single(read.OfType<AgentInput.CaughtUp>());
    }

    [Fact]
    public async Task Concurrent_appends_are_all_stored_once()
    {
        IEventLog pool = await OpenLogAsync(Alice);
        Task<AppendOutcome>[] appends =
            [.. Enumerable.Range(1, 500).Select(i => pool.AppendAsync(TestEntries.Numbered((ulong)i), Ct).AsTask())];

        AppendOutcome[] outcomes = await Task.WhenAll(appends);
        List<AgentInput> read = await TakeAsync(pool, 0, 501);

        ulong[] sequences = [.. outcomes.Cast<AppendOutcome.Stored>().Select(stored => stored.Sequence).Order()];
        Assert.Equal(Enumerable.Range(1, 500).Select(i => (ulong)i), sequences);
        Assert.Equal(
            Enumerable.Range(1, 500).Select(i => (ulong)i),
            read.OfType<AgentInput.LogEntryRead>().Select(TestEntries.NumberOf).Order());
    }

    [Theory]
    [InlineData(3)]
    [InlineData(4_000)]
    public async Task A_campaign_small_or_large_is_read_as_it_was_submitted(int activities)
    {
        IEventLog pool = await OpenLogAsync(Alice);
        CampaignDocument campaign = TestEntries.Campaign("c1", activities);

        AppendOutcome stored = await pool.SubmitAsync(campaign, Ct);
        AppendOutcome again = await pool.SubmitAsync(campaign, Ct);
        await pool.AppendAsync(TestEntries.Numbered(7), Ct);
        List<AgentInput> read = await TakeAsync(pool, 0, 3);

        AgentInput.LogEntryRead entry = Assert.IsType<AgentInput.LogEntryRead>(read[0]);
        Assert.Equal(new AppendOutcome.Stored(entry.Sequence), stored);
        Assert.Equal(stored, again);
        var submitted = Assert.IsType<LogEntry.CampaignSubmitted>(entry.Event);
        Assert.Equal(campaign.Digest, submitted.Body);
        Assert.Equal(activities, submitted.Graph.Activities.Count);
        Assert.Equal(("ann", "lab"), (submitted.Owner.Name, Assert.Single(submitted.Owner.Groups)));
        Assert.Equal(campaign.Owner.Proof!.Signature.ToArray(), submitted.Owner.Proof!.Signature.ToArray());
        Assert.Equal(7UL, TestEntries.NumberOf(read[1]));
        Assert.IsType<AgentInput.CaughtUp>(read[2]);
    }

    [Fact]
    public async Task An_entry_or_a_campaign_is_stored_once_for_each_message_id()
    {
        IEventLog pool = await OpenLogAsync(Alice);
        CampaignDocument campaign = TestEntries.Campaign("c1", 1);
        List<AppendOutcome> outcomes = [];

        foreach (string id in (string[])["first", "first", "second"])
        {
            outcomes.Add(await pool.AppendAsync(TestEntries.Numbered(7), id, Ct));
            outcomes.Add(await pool.SubmitAsync(campaign with { MessageId = id }, Ct));
        }

        ulong[] sequences = [.. outcomes.Select(outcome => Assert.IsType<AppendOutcome.Stored>(outcome).Sequence)];
        Assert.Equal([0UL, 1, 0, 1, 2, 3], sequences.Select(sequence => sequence - sequences[0]));
    }

    [Fact]
    public async Task A_blob_is_stored_under_its_digest_idempotently()
    {
        IEventLog alice = await OpenLogAsync(Alice);
        IEventLog bob = await OpenLogAsync(Bob);
        byte[] content = new byte[300_000];
        Random.Shared.NextBytes(content);
        Digest digest = Digest.Of(content);

        await alice.PutAsync(digest, new MemoryStream(content), Ct);
        await bob.PutAsync(digest, new MemoryStream(content), Ct);
        await using Stream? opened = await bob.OpenAsync(digest, Ct);

        Assert.NotNull(opened);
        using MemoryStream read = new();
        await opened.CopyToAsync(read, Ct);
        Assert.Equal(content, read.ToArray());
    }

    [Fact]
    public async Task A_missing_blob_is_null_and_a_mismatched_one_is_refused()
    {
        IEventLog pool = await OpenLogAsync(Alice);
        Digest digest = Digest.Of("one"u8);

        SwarmException refused = await Assert.ThrowsAsync<SwarmException>(
            async () => await pool.PutAsync(digest, new MemoryStream("two"u8.ToArray()), Ct));

        Assert.Equal(ErrorCode.ChecksumMismatch, refused.Code);
        Assert.Null(await pool.OpenAsync(digest, Ct));
    }

    private protected async Task<List<AgentInput>> TakeAsync(IEventLog pool, ulong after, int count)
    {
        List<AgentInput> read = [];
        await foreach (AgentInput input in pool.ReadAsync(after, Ct))
        {
            read.Add(input);
            if (read.Count == count)
            {
                break;
            }
        }

        return read;
    }

    private static long MicrosOf(DateTimeOffset time) =>
        (time - DateTimeOffset.UnixEpoch).Ticks / TimeSpan.TicksPerMicrosecond;
}
