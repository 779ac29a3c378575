using Swarm.Agent.Hosting;
using Swarm.Agent.Peers.Routing;
using Swarm.Core.Local.Membership;
using Swarm.Core.Primitives;
using Swarm.UnitTests.Core.Overlay;
using Xunit;

namespace Swarm.UnitTests.Core.Membership;

/// <summary>How paths reach the core, and how long the failure detector waits on each.</summary>
public sealed class RelayedPeerTests
{
    [Theory]
    [InlineData(0, 0, 2_500_000)]
    [InlineData(0, 1, 2_500_000)]
    [InlineData(1, 1, 5_000_000)]
    [InlineData(2, 0, 7_500_000)]
    [InlineData(9, 9, 10_000_000)]
    public void The_timeout_follows_the_path_at_the_last_message(int forwarders, int later, long timeoutMicros)
    {
        LogBuilder log = new();
        var members = log.Gather(2);
        FailureDetector detector = new(log.Settings);
        detector.Watch(log.State.View.Members.Skip(1), log.State.View, members[0], default);

        detector.OnPath(members[1].Agent, forwarders);
        detector.OnMessage(members[1], default);
        detector.OnPath(members[1].Agent, later);

        Assert.False(detector.IsLost(members[1].Agent, new Instant(timeoutMicros)));
        Assert.True(detector.IsLost(members[1].Agent, new Instant(timeoutMicros + 1)));
    }

    [Fact]
    public void Only_changes_of_the_forwarders_are_posted()
    {
        PathReport[] before = [PathTo("same", PathKind.Relayed, "hub"), PathTo("gone", PathKind.Relayed, "hub")];
        PathReport[] after =
        [
            before[0], PathTo("back", PathKind.Reversed), PathTo("far", PathKind.Relayed, "a", "b"),
            PathTo("new", null), PathTo("lost", null) with { DirectFailure = "timed out" },
            PathTo(RouteTable.LogName, PathKind.Relayed, "hub"),
        ];

        Assert.Equal(
            ["far: a b", "gone: ", "lost: none"],
            PathService.Changes(before, after)
                .Select(path => $"{path.To}: {(path.Via is null ? "none" : string.Join(' ', path.Via))}").Order());
    }

    private static PathReport PathTo(string target, PathKind? kind, params string[] via) =>
        new(target, kind, via, default, default, false, "", 0, 0);
}
