using Swarm.Agent.Control.Administration;
using Swarm.Core;
using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.Queries;
using Swarm.Model;
using Swarm.UnitTests.Core;
using Xunit;

namespace Swarm.UnitTests.Control;

/// <summary>Which agents are listed, in which state, and for how long after they are gone.</summary>
public sealed class AgentListBuilderTests
{
    private readonly AgentId _self = AgentId.Parse("z");
    private readonly Instant _read = new(1_000_000);

    [Fact]
    public void Departed_agents_are_hidden_after_ten_minutes_unless_all_are_requested()
    {
        CoreQueries queries = ThreeAgentsWithTwoGone();

        Assert.Equal(["a member", "b lost", "c left"], List(queries, _read, false));
        Assert.Equal(["a suspected", "b lost", "c left"], List(queries, _read.Plus(590_000_000), false));
        Assert.Equal(["a suspected"], List(queries, _read.Plus(610_000_000), false));
        Assert.Equal(["a suspected", "b lost", "c left"], List(queries, _read.Plus(610_000_000), true));
    }

    [Fact]
    public void Silence_time_grows_while_the_log_is_idle()
    {
        CoreQueries queries = ThreeAgentsWithTwoGone();

        AgentListBuilder entries = new(queries, _self, _read.Plus(60_000_000));
        long[] silent = [.. entries.List(false).Select(entry => entry.SilentMicros)];

        // The leave entry is the second to last, and entries are one second apart.
        Assert.Equal([60_000_000, 60_000_000, 61_000_000], silent);
    }

    [Fact]
    public void An_unreachable_joiner_is_listed_for_ten_minutes()
    {
        LogBuilder log = new();
        log.Found("a");
        log.Join("b");
        CoreQueries queries = Read(log);

        Assert.Equal(["a member", "b joining"], List(queries, _read, false));
        Assert.Equal(["a suspected", "b lost"], List(queries, _read.Plus(60_000_000), false));
        Assert.Equal(["a suspected"], List(queries, _read.Plus(610_000_000), false));
        Assert.Equal(["a suspected", "b lost"], List(queries, _read.Plus(610_000_000), true));
    }

    [Fact]
    public void A_leaving_agent_is_listed_as_left_while_still_in_the_view()
    {
        LogBuilder log = new();
        MemberKey a = log.Found("a");
        MemberKey b = log.Join("b");
        log.Install([a], a, b);
        log.Read("b", new LogEntry.Leaving(b.Incarnation));

        Assert.Equal(["a member", "b left"], List(Read(log), _read, false));
    }

    [Fact]
    public void An_equivocating_agent_is_listed_as_barred()
    {
        LogBuilder log = new();
        MemberKey a = log.Found("a");
        MemberKey b = log.Join("b");
        log.Install([a], a, b);
        SignedVote vote = new(
            new Slot(log.State.View.Epoch, 0, 0), 0, VotePhase.Commit, Digest.Of([1]), b, new byte[] { 1 });
        log.Read("a", new LogEntry.MemberBanned(new EquivocationProof(vote, vote with { Batch = Digest.Of([2]) })));

        Assert.Equal(["a member", "b barred"], List(Read(log), _read, false));
    }

    private CoreQueries ThreeAgentsWithTwoGone()
    {
        LogBuilder log = new();
        MemberKey a = log.Found("a");
        MemberKey b = log.Join("b");
        MemberKey c = log.Join("c");
        log.Install([a], a, b, c);
        log.Read("c", new LogEntry.Leaving(c.Incarnation));
        log.Install([a, b, c], a);
        return Read(log);
    }

    private CoreQueries Read(LogBuilder log)
    {
        AgentCore core = new(log.Settings, _self, 1);
        foreach (AgentInput.LogEntryRead entry in log.Log)
        {
            core.Step(entry, _read, new Outbox());
        }

        return core.Queries;
    }

    private string[] List(CoreQueries queries, Instant now, bool all) =>
        [.. new AgentListBuilder(queries, _self, now).List(all).Select(entry => $"{entry.Agent} {entry.State}")];
}
