using Swarm.Core;
using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.Views;
using Swarm.Model;
using Swarm.Simulation;
using Xunit;

namespace Swarm.UnitTests.Core.Membership;

/// <summary>A protocol version applies from its activation on, and replay reads its limits from the log.</summary>
public sealed class ProtocolVersionTests
{
    private const int Old = ProtocolVersion.Oldest;
    private const int New = ProtocolVersion.Oldest + 1;

    private static readonly Capabilities s_offer = new(["noop"], [], [], new Resources(1000), 1000);

    private readonly LogBuilder _log = new();

    [Fact]
    public void The_limits_of_old_logs_never_change() => Assert.Equal(
        new ReplayLimits(10_000_000, 45_000_000, 120_000_000, 600_000_000, 20_000_000, 8, 3), ReplayLimits.Original);

    [Theory]
    [InlineData(Old, 20_000_000)]
    [InlineData(New, 250_000)]
    public void Replay_takes_its_limits_from_a_founding_entry_that_may_carry_them(int protocol, long expected)
    {
        Found("a", protocol, ReplayLimits.Default with { MaxSilenceMicros = 250_000 });
        long before = _log.State.WorkMicros;

        _log.State.Apply(
            new AgentInput.LogEntryRead(
                2, AgentId.Parse("a"), _log.State.BrokerMicros + 60_000_000, new LogEntry.LossRefuted(0)),
            _log.LastResult);

        Assert.Equal(expected, _log.State.WorkMicros - before);
    }

    [Fact]
    public void A_version_is_activated_only_when_all_members_and_joiners_support_it()
    {
        MemberKey a = Found("a", Old);
        MemberKey b = Join("b", New);
        _log.Install([a], a, b);
        Assert.Equal("an agent supports only protocol 4", Activate("b", New));

        Join("a", New);
        MemberKey c = Join("c", Old);
        Assert.Equal("an agent supports only protocol 4", Activate("b", New));

        _log.Read("c", new LogEntry.Leaving(c.Incarnation));
        Assert.Equal("an agent supports only protocol 5", Activate("b", New + 1));
        Assert.Equal("its author is not a member", Activate("c", New));
        Assert.Equal(Old, _log.State.Views.Protocol);

        Assert.Null(Activate("b", New));
        Assert.Equal(New, _log.State.Views.Protocol);
    }

    [Fact]
    public void A_member_that_is_leaving_blocks_the_activation_until_a_view_removes_it()
    {
        MemberKey a = Found("a", Old);
        MemberKey b = Join("b", New);
        _log.Install([a], a, b);
        _log.Read("a", new LogEntry.Leaving(a.Incarnation));
        Assert.NotNull(Activate("b", New));

        _log.Install([a, b], b);

        Assert.Null(Activate("b", New));
    }

    [Fact]
    public void The_version_never_goes_down_and_an_older_agent_cannot_join()
    {
        Found("a", New);

        Assert.Equal("protocol 5 is already active", Activate("a", Old));
        Join("b", Old);
        Assert.Equal("the agent supports protocol 4, the swarm uses 5", _log.LastResult.IgnoreReason);
        Assert.Null(_log.State.Views.Roster.Find(AgentId.Parse("b")));
    }

    // Agents of the oldest version cannot read the entry and skip it, so it must change nothing for the others.
    [Fact]
    public void A_refused_activation_does_not_advance_the_time_of_the_log()
    {
        Found("a", Old);
        (long, long) before = (_log.State.BrokerMicros, _log.State.WorkMicros);

        Assert.NotNull(Activate("a", New));

        Assert.Equal(before, (_log.State.BrokerMicros, _log.State.WorkMicros));
    }

    [Theory]
    [InlineData(Old, false)]
    [InlineData(New, true)]
    public void The_wildcard_alias_applies_only_from_its_version_on(int protocol, bool matches)
    {
        Found("a", protocol);
        MemberKey b = _log.Join("b", s_offer with { Aliases = [Capabilities.AnyPlace] });

        Capabilities offered = _log.State.Views.Roster.Find(b.Agent)!.Capabilities;

        Assert.Equal(matches, offered.MatchesPlacement(b.Agent, Placement.Parse("hpc")));
        Assert.Equal(matches, offered.MatchesPlacement(b.Agent, Placement.Parse("tag:gpu")));
    }

    [Fact]
    public void An_agent_stops_at_a_version_that_it_does_not_support_and_replays_no_further()
    {
        Found("a", New);
        Join("b", New);
        AgentCore core = new(_log.Settings with { Protocol = Old }, AgentId.Parse("z"), 1);
        Outbox outbox = new();

        foreach (AgentInput input in (AgentInput[])[.. _log.Log, new AgentInput.CaughtUp(), new AgentInput.Tick()])
        {
            core.Step(input, default, outbox);
        }

        Effect.Stop stop = Assert.Single(outbox.Effects.OfType<Effect.Stop>());
        Assert.True(stop.IsError);
        Assert.Contains("uses protocol 5 and this agent supports only 4", stop.Reason, StringComparison.Ordinal);
        Assert.Equal(1UL, core.Queries.AppliedSequence);
        Assert.Equal(0, core.Queries.ProtocolOf(AgentId.Parse("z")));
        Assert.Empty(outbox.Effects.OfType<Effect.Append>());
    }

    [Fact]
    [Trait("Tier", "Full")]
    [Trait("Run", "CI")]
    public void Rolling_upgrades_under_faults_break_no_rule_and_end_at_the_next_version()
    {
        for (ulong seed = 1; seed <= 12; seed++)
        {
            Simulator simulator = new(seed, new SimOptions { IsUpgrading = true });

            simulator.Run();

            Assert.Equal(ProtocolVersion.Latest + 1, simulator.Protocol);
        }
    }

    private MemberKey Found(string name, int protocol, ReplayLimits? limits = null)
    {
        SwarmRules rules = SwarmRules.Default with { Limits = limits ?? ReplayLimits.Default };
        return Arrive(name, new LogEntry.Founded(Nonce, rules, KeyOf(name), "a:1", s_offer) { Protocol = protocol });
    }

    private MemberKey Join(string name, int protocol) =>
        Arrive(name, new LogEntry.Joining(Nonce, KeyOf(name), $"{name}:1", s_offer) { Protocol = protocol });

    private string? Activate(string author, int protocol)
    {
        _log.Read(author, new LogEntry.ProtocolActivated(protocol));
        return _log.LastResult.IgnoreReason;
    }

    private MemberKey Arrive(string name, LogEntry entry)
    {
        _log.Read(name, entry);
        return new MemberKey(AgentId.Parse(name), new Incarnation((ulong)_log.Log.Count));
    }

    private Digest Nonce => Digest.Of([(byte)_log.Log.Count]);

    private static PublicKey KeyOf(string name) => FakeSignatures.KeyOf(AgentId.Parse(name));
}
