using Swarm.Core.Local.Scheduling;
using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Model;
using Xunit;

namespace Swarm.UnitTests.Core.Scheduling;

/// <summary>Size queries, the cache of staged inputs, and run times that contradict a configured speed.</summary>
public sealed class InputPriceTests
{
    private static readonly DataRef.At s_file = (DataRef.At)DataRef.Parse("a://reference");

    private readonly LogBuilder _log = new();

    [Fact]
    public void Only_the_reply_of_the_holder_counts_and_it_is_refreshed_after_a_minute()
    {
        MemberKey holder = _log.Found("a");
        InputSizeTable sizes = new(_log.State);
        DataRequest query = Assert.Single(Queries(sizes, 0));
        PeerMessage.DataReply answer = new(query.Number, new DataOffer(holder.Agent, "a:1", 216, default, 0));

        Assert.True(query.IsSizeOnly);
        Assert.False(sizes.OnReply(AgentId.Parse("other"), answer, default));
        Assert.Null(sizes.SizeOf(s_file));
        Assert.True(sizes.OnReply(holder.Agent, answer, default));
        Assert.Equal(216, sizes.SizeOf(s_file));
        Assert.Empty(Queries(sizes, 59));
        Assert.Single(Queries(sizes, 60));
    }

    [Fact]
    public void Queries_to_a_silent_holder_back_off()
    {
        _log.Found("a");
        InputSizeTable sizes = new(_log.State);

        Assert.Equal([0, 1, 3, 7, 15], Enumerable.Range(0, 20).Where(second => Queries(sizes, second).Length > 0));
    }

    [Fact]
    public void An_agent_on_the_oldest_protocol_is_not_queried_because_it_would_hash_the_input()
    {
        _log.Found("a", ProtocolVersion.Oldest);
        InputSizeTable sizes = new(_log.State);

        Assert.False(sizes.Want(s_file, default));
        Assert.Empty(Queries(sizes, 0));
    }

    [Fact]
    public void A_staged_input_is_cached_until_it_changes_or_is_old()
    {
        StagedInputs staged = new();
        StagedInputs.Key key = new(s_file);
        staged.Add(key, 100, 0);

        Assert.True(staged.Has(key, 100, 1));
        Assert.True(staged.Has(key, null, 1));
        Assert.False(staged.Has(key, 101, 1));
        Assert.False(staged.Has(key, 100, StagedInputs.MaxAgeMicros));
    }

    [Theory]
    [InlineData(0, 1_000_000)]
    [InlineData(1, 2_000_000)]
    [InlineData(9, 4_000_000)]
    public void Observed_run_times_correct_the_configured_slowness(int extraSeconds, long expected)
    {
        MemberKey fast = _log.Found("a");
        MemberKey slow = _log.Join("b", _log.Settings.Capabilities with { SpeedPermille = 250 });
        _log.Install([fast], fast, slow);
        CampaignGraph graph = _log.Submit(("first", []), ("second", []), ("third", []));
        static ActivityOutcome Ran(long micros) =>
            new ActivityOutcome.Succeeded(OutputManifest.Empty, new RunFigures(RunMicros: micros));

        // The log's entries are one second apart.
        _log.Run(graph, 0, fast, Ran(1_000_000));
        Assert.Equal(4_000_000, _log.State.Performance.Corrected(4_000_000, slow.Agent, graph, 2));
        (ActivityId, Attempt) run = _log.Assign(graph, 1, slow);
        for (int i = 0; i < extraSeconds; i++)
        {
            _log.Read("a", new LogEntry.Running(fast, []));
        }

        _log.End(run, slow, Ran(4_000_000));

        Assert.InRange(_log.State.Performance.Corrected(4_000_000, slow.Agent, graph, 2), expected * 9 / 10, expected);
    }

    private static DataRequest[] Queries(InputSizeTable sizes, int second)
    {
        Outbox outbox = new();
        sizes.Want(s_file, new Instant(second * 1_000_000L));
        sizes.Send(default, outbox);
        return [.. outbox.Effects.OfType<Effect.Send>().Select(send => ((PeerMessage.DataQuery)send.Message).Request)];
    }
}
