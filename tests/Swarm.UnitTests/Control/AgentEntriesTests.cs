using Swarm.Agent.Control;
using Swarm.Core;
using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.Queries;
using Swarm.Model;
using Swarm.UnitTests.Core;
using Xunit;

namespace Swarm.UnitTests.Control;

/// <summary>Which agents are listed, in which state, and for how long after they are gone.</summary>
public sealed class AgentEntriesTests
{
    private readonly AgentId _self = AgentId.Parse("z");
    private readonly Instant _read = new(1_000_000);

    [Fact]
    public void Who_is_gone_is_listed_for_ten_minutes_and_then_only_when_all_are_wanted()
    {
        CoreQueries reading = ReadingOfThreeOfWhomTwoAreGone();

        Assert.Equal(["a member", "b lost", "c left"], List(reading, _read, false));
        Assert.Equal(["a suspected", "b lost", "c left"], List(reading, _read.Plus(590_000_000), false));
        Assert.Equal(["a suspected"], List(reading, _read.Plus(610_000_000), false));
        Assert.Equal(["a suspected", "b lost", "c left"], List(reading, _read.Plus(610_000_000), true));
    }

    [Fact]
    public void Since_when_they_are_gone_is_told_although_the_log_is_at_rest()
    {
        CoreQueries reading = ReadingOfThreeOfWhomTwoAreGone();

        AgentListBuilder entries = new(reading, _self, _read.Plus(60_000_000));
        long[] silent = [.. entries.List(false).Select(entry => entry.SilentMicros)];

        // The leave entry is the second to last, and entries are one second apart.
        Assert.Equal([60_000_000, 60_000_000, 61_000_000], silent);
    }

    [Fact]
    public void Who_asked_to_join_and_was_never_heard_is_listed_for_ten_minutes()
    {
        FoldedLog log = new();
        log.Found("a");
        log.Join("b");
        CoreQueries reading = Read(log);

        Assert.Equal(["a member", "b joining"], List(reading, _read, false));
        Assert.Equal(["a suspected", "b lost"], List(reading, _read.Plus(60_000_000), false));
        Assert.Equal(["a suspected"], List(reading, _read.Plus(610_000_000), false));
        Assert.Equal(["a suspected", "b lost"], List(reading, _read.Plus(610_000_000), true));
    }

    [Fact]
    public void Who_said_goodbye_has_left_although_the_view_still_has_it()
    {
        FoldedLog log = new();
        MemberKey a = log.Found("a");
        MemberKey b = log.Join("b");
        log.Install([a], a, b);
        log.Read("b", new LogEntry.Leaving(b.Incarnation));

        Assert.Equal(["a member", "b left"], List(Read(log), _read, false));
    }

    [Fact]
    public void Who_signed_two_votes_for_one_slot_is_barred()
    {
        FoldedLog log = new();
        MemberKey a = log.Found("a");
        MemberKey b = log.Join("b");
        log.Install([a], a, b);
        SignedVote vote = new(
            new Slot(log.Fold.View.Epoch, 0, 0), 0, VotePhase.Commit, Digest.Of([1]), b, new byte[] { 1 });
        log.Read("a", new LogEntry.MemberBanned(new EquivocationProof(vote, vote with { Batch = Digest.Of([2]) })));

        Assert.Equal(["a member", "b barred"], List(Read(log), _read, false));
    }

    private CoreQueries ReadingOfThreeOfWhomTwoAreGone()
    {
        FoldedLog log = new();
        MemberKey a = log.Found("a");
        MemberKey b = log.Join("b");
        MemberKey c = log.Join("c");
        log.Install([a], a, b, c);
        log.Read("c", new LogEntry.Leaving(c.Incarnation));
        log.Install([a, b, c], a);
        return Read(log);
    }

    private CoreQueries Read(FoldedLog log)
    {
        AgentCore core = new(log.Settings, _self, 1);
        foreach (AgentInput.LogEntryRead entry in log.Log)
        {
            core.Step(entry, _read, new Outbox());
        }

        return core.Queries;
    }

    private string[] List(CoreQueries reading, Instant now, bool all) =>
        [.. new AgentListBuilder(reading, _self, now).List(all).Select(entry => $"{entry.Agent} {entry.State}")];
}
