using Swarm.Agent.Runtime;
using Swarm.Agent.Sites.Context;
using Swarm.Core.Authorisation;
using Swarm.Core.Messages;
using Swarm.Model;
using Swarm.UnitTests.Support;
using Xunit;

namespace Swarm.UnitTests.Runtime;

/// <summary>The author of an entry learns what became of it. The tests play the broker and the event loop.</summary>
public sealed class LogWriterTests : IDisposable
{
    private static readonly TimeSpan s_limit = TimeSpan.FromSeconds(10);
    private static readonly LogEntry s_valid = new LogEntry.ReplicaReported(Array.Empty<byte>());
    private static readonly LogEntry s_invalid = new LogEntry.CampaignCanceled(CampaignId.Parse("none"), "");
    private static readonly WriteOutcome s_ignored = new WriteOutcome.Ignored("there is nothing to cancel");

    private readonly CancellationTokenSource _hung = new(TimeSpan.FromSeconds(60));
    private readonly ObservedTimeProvider _time = new();
    private readonly ScriptedLog _log = new();
    private readonly AgentMailbox _mailbox = new();
    private readonly CoreQueryQueue _queries;
    private readonly LogWriter _writer;

    public LogWriterTests()
    {
        _queries = new CoreQueryQueue(_mailbox, null!, _time);
        _writer = _log.WriterOf(_queries, _time);
    }

    public void Dispose() => _hung.Dispose();

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task The_wait_ends_when_the_entry_is_applied(bool isValid)
    {
        LogEntry entry = isValid ? s_valid : s_invalid;
        _log.Answer = _ => new AppendOutcome.Stored(_log.Next + 1);

        Task<WriteOutcome> writing = WriteAsync(entry);
        _log.Apply(isValid ? s_invalid : s_valid);
        _queries.RunPending(_log.Core);
        _log.Apply(entry);

        Assert.Equal(isValid ? new WriteOutcome.Applied() : s_ignored, await RunLoopAsync(writing));
    }

    [Fact]
    public async Task An_entry_may_be_applied_before_it_is_acknowledged()
    {
        Assert.Equal(s_ignored, await RunLoopAsync(WriteAsync(s_invalid)));
        Assert.IsType<WriteOutcome.Applied>(await RunLoopAsync(WriteAsync(s_valid)));
    }

    [Fact]
    public async Task An_entry_in_a_restored_log_does_not_get_the_outcome_of_the_one_that_it_replaces()
    {
        ulong old = _log.Apply(s_valid);
        _log.Answer = _ => new AppendOutcome.Stored(old);

        Assert.Equal(old, Assert.IsType<WriteOutcome.Unknown>(await RunLoopAsync(WriteAsync(s_invalid))).Sequence);
    }

    [Fact]
    public async Task A_lost_acknowledgement_is_repeated_with_the_same_id_and_gets_the_first_outcome()
    {
        ulong first = _log.Next;
        _log.Answer = _ => _log.Ids.Count == 1 ? new AppendOutcome.Unknown("lost") : new AppendOutcome.Stored(first);

        Task<WriteOutcome> writing = _log.WriterOf(_log, _time).WriteAsync(s_invalid, s_limit, _hung.Token);
        Assert.Single(_log.Ids);
        _log.Apply(s_invalid);
        _log.Apply(s_valid);
        _time.Advance(LogWriter.RetryDelay);

        Assert.Equal(s_ignored, await writing);
        Assert.Equal([_log.Ids[0], _log.Ids[0]], _log.Ids);
    }

    [Fact]
    public async Task A_silent_broker_and_a_lagging_agent_leave_the_outcome_unknown()
    {
        _log.Answer = entry =>
            entry == s_valid ? new AppendOutcome.Stored(_log.Next) : new AppendOutcome.Unknown("no leader");
        (Task<WriteOutcome> silent, Task<WriteOutcome> lagging) = (WriteAsync(s_invalid), WriteAsync(s_valid));

        _time.Advance(s_limit);

        Assert.Equal(new WriteOutcome.Unknown("the broker did not answer in time (no leader)", 0), await silent);
        Assert.Equal(new WriteOutcome.Unknown("this agent has not caught up yet", _log.Next), await lagging);
    }

    [Fact]
    public async Task An_entry_that_the_reader_dropped_is_ignored()
    {
        _log.Answer = _ => new AppendOutcome.Stored(_log.Next);
        Task<WriteOutcome> writing = WriteAsync(s_valid);

        _log.Apply(s_valid, skipped: 1);

        Assert.Contains("could not read it", Assert.IsType<WriteOutcome.Ignored>(await RunLoopAsync(writing)).Reason);
    }

    [Fact]
    public void The_outcome_is_unknown_before_a_snapshot_and_beyond_the_bound()
    {
        EntryOutcomes outcomes = new();
        outcomes.OnStep(new AgentInput.SnapshotLoaded(new StateImage(10, default, [], [])), []);
        Read(11, isIgnored: false);
        Assert.IsType<WriteOutcome.Unknown>(outcomes.Of(10));
        Assert.IsType<WriteOutcome.Applied>(outcomes.Of(11));

        for (ulong sequence = 12; sequence <= 12 + EntryOutcomes.Capacity; sequence++)
        {
            Read(sequence, isIgnored: true);
        }

        Assert.IsType<WriteOutcome.Unknown>(outcomes.Of(12));
        Assert.Equal(new WriteOutcome.Ignored("entry 13"), outcomes.Of(13));

        void Read(ulong sequence, bool isIgnored) => outcomes.OnStep(
            new AgentInput.LogEntryRead(sequence, default, 0, s_valid),
            isIgnored ? [new Effect.Observe(new AgentEvent.EntryIgnored(sequence, default, $"entry {sequence}"))] : []);
    }

    [Fact]
    public async Task The_end_of_the_loop_ends_open_and_later_waits()
    {
        _log.Answer = _ => new AppendOutcome.Stored(_log.Next);
        Task<WriteOutcome> open = WriteAsync(s_valid);

        _mailbox.Close();
        _queries.Close();

        WriteOutcome stopping = new WriteOutcome.Unknown("this agent is stopping", _log.Next);
        Assert.Equal([stopping, stopping], await Task.WhenAll(open, WriteAsync(s_valid)));
    }

    [Fact]
    public async Task Waits_beyond_the_bound_are_held_back_and_ended_waits_make_room()
    {
        int evaluated = 0;
        Task<bool>[] waits =
            [.. Enumerable.Range(0, 1025).Select(_ => _queries.WaitAsync(_ => ++evaluated < 0, s_limit, _hung.Token))];

        _queries.RunPending(_log.Core);
        _time.Advance(s_limit);

        Assert.Equal(1024, evaluated);
        Assert.DoesNotContain(true, await Task.WhenAll(waits));
        Assert.IsType<WriteOutcome.Applied>(await RunLoopAsync(WriteAsync(s_valid)));
    }

    [Fact]
    public async Task A_refusal_is_not_repeated_and_is_logged_once_while_it_lasts()
    {
        _log.Answer = _ => new AppendOutcome.Refused(ErrorCode.PoolFull, "the pool is full");

        WriteOutcome[] outcomes = [await WriteAsync(s_valid), await WriteAsync(s_invalid)];

        Assert.Equal([new WriteOutcome.Refused(ErrorCode.PoolFull, "the pool is full", false)], outcomes.Distinct());
        Assert.Equal(2, _log.Ids.Count);
        Assert.Equal(["the broker refused an entry (ReplicaReported): the pool is full"], _log.Messages);
    }

    [Fact]
    public async Task A_gateway_pauses_after_an_ignored_submission_and_repeats_it_with_a_new_id()
    {
        SiteLog site = new(_log, _log.WriterOf(_log, _time), _time);
        CampaignGraph graph =
            CampaignGraph.Create(CampaignId.Parse("c"), "c", [new ActivitySpec { Name = "a", Plugin = "noop" }], []);
        CampaignDocument campaign = new(default, Digest.Of([1]), graph) { Owner = CampaignOwner.Remote("ann", "lab") };

        for (int i = 0; i < 2; i++)
        {
            Task<WriteOutcome> submitting = site.SubmitAsync(campaign, _hung.Token);
            Assert.False(submitting.IsCompleted);
            _time.Advance(TimeSpan.FromSeconds(1));
            Assert.Equal(new WriteOutcome.Ignored("its site is not linked"), await submitting);
        }

        Assert.Equal(2, _log.Ids.Distinct().Count());
    }

    [Fact]
    public async Task A_gateway_gives_up_on_an_entry_that_is_too_large()
    {
        _log.Answer = _ => new AppendOutcome.Refused(ErrorCode.CampaignTooLarge, "raise max_payload");

        Task appending = new SiteLog(_log, _log.WriterOf(_log, _time), _time).AppendAsync(s_valid, _hung.Token);
        _time.Advance(TimeSpan.FromSeconds(1));

        SwarmException refused = await Assert.ThrowsAsync<SwarmException>(() => appending);
        Assert.Equal((ErrorCode.BrokerRefused, "raise max_payload"), (refused.Code, refused.Message));
    }

    private Task<WriteOutcome> WriteAsync(LogEntry entry) => _writer.WriteAsync(entry, s_limit, _hung.Token);

    private Task<WriteOutcome> RunLoopAsync(Task<WriteOutcome> writing)
    {
        _queries.RunPending(_log.Core);
        return writing;
    }
}
