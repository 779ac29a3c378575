using Swarm.Agent.Control.Health;
using Swarm.Protocol;
using Swarm.Protocol.V1;
using Xunit;

namespace Swarm.UnitTests.Control;

public sealed class HealthCheckTests
{
    [Theory]
    [InlineData(true, false, 0, true, "")]
    [InlineData(false, false, 0, false, "log")]
    [InlineData(true, true, 0, true, "log")]
    [InlineData(true, false, 850, true, "disk")]
    [InlineData(true, false, 999, false, "log replica")]
    public void The_log_has_a_problem_when_it_takes_no_writes(
        bool isAvailable, bool isClosed, int used, bool isOnline, string checks)
    {
        PoolStatusReply log = new()
        {
            IsAvailable = isAvailable,
            IsClosed = isClosed,
            UsedPermille = used,
            Leader = "a",
            Replicas = new() { Replicas = { new Replica { Agent = "a" }, new Replica { Agent = "b" } } },
            Followers = { new PoolStatusReply.Types.Follower { Server = "b", IsOnline = isOnline } },
        };

        ProblemCounts counts = ProblemCounts.Of(new() { Findings = { HealthFindings.OfLog(log) } });

        Assert.Equal(checks, string.Join(' ', counts.ByCheck.Where(one => one.Value > 0).Select(one => one.Key)));
        Assert.Equal(checks.StartsWith("log", StringComparison.Ordinal), counts.OfLog is not null);
    }

    [Theory]
    [InlineData("b", "start it, or run 'swarm pool replace b NEW'")]
    [InlineData("new", "run 'swarm pool replace b NEW'")]
    public void A_replica_that_has_left_the_cluster_can_only_be_replaced(string follower, string remedy)
    {
        PoolStatusReply log = new()
        {
            IsAvailable = true,
            Leader = "a",
            Replicas = new() { Replicas = { new Replica { Agent = "a" }, new Replica { Agent = "b" } } },
            Followers = { new PoolStatusReply.Types.Follower { Server = follower } },
        };

        Assert.Equal(remedy, Assert.Single(HealthFindings.OfLog(log)).Remedy);
    }

    [Theory]
    [InlineData("connected", false)]
    [InlineData("invited", false)]
    [InlineData("unreachable", true)]
    [InlineData("reclaimed", true)]
    [InlineData("unlinked", true)]
    public void A_linked_site_must_be_connected(string state, bool isProblem) =>
        Assert.Equal(isProblem, StateChecks.Of(new SiteEntry { Name = "s", State = state }) is { IsNote: false });

    [Theory]
    [InlineData("left", false)]
    [InlineData("evicted", false)]
    [InlineData("lost", true)]
    [InlineData("barred", true)]
    public void A_member_may_go_only_on_purpose(string state, bool isProblem) =>
        Assert.Equal(
            isProblem, StateChecks.Of(new AgentEntry { Agent = "a", State = state }, true) is { IsNote: false });

    [Theory]
    [InlineData(true, "evict a'$")]
    [InlineData(false, "^this host may be the one that is cut off(?!.*evict)")]
    public void Only_an_agent_that_reaches_the_log_suggests_an_eviction(bool hasLog, string remedy) =>
        Assert.Matches(remedy, StateChecks.Of(new AgentEntry { Agent = "a", State = "suspected" }, hasLog)!.Remedy);

    [Fact]
    public void A_revoked_agent_is_to_be_evicted() => Assert.StartsWith(
        "run 'swarm agent evict a'",
        StateChecks.Of(new AgentEntry { Agent = "a", State = "lost" }, true, wasRevoked: true)!.Remedy);

    [Fact]
    public void A_silent_agent_that_reaches_the_log_is_not_to_be_started() => Assert.Matches(
        "^run 'swarm status' on its host",
        StateChecks.Of(new AgentEntry { Agent = "a", State = "lost" }, true, asksToJoin: true)!.Remedy);

    [Theory]
    [InlineData(30, 19, false)]
    [InlineData(30, 20, true)]
    [InlineData(365, 329, false)]
    [InlineData(365, 330, true)]
    public void An_expiry_is_announced_in_good_time(int days, int day, bool isNear) => Assert.Equal(
        isNear,
        HealthFindings.IsNear(
            DateTimeOffset.UnixEpoch, DateTimeOffset.UnixEpoch.AddDays(days), DateTimeOffset.UnixEpoch.AddDays(day)));
}
