using Swarm.Agent.Peers.Contracts;
using Xunit;

namespace Swarm.UnitTests.Peers;

/// <summary>Protocol version negotiation between agents.</summary>
public sealed class PeerVersionTests
{
    [Fact]
    public void Versions_are_named_when_protocols_differ()
    {
        Assert.Null(PeerVersion.GetMismatch("a", "0.0.1", PeerVersion.Protocol));
        Assert.EndsWith(
            "update that one", PeerVersion.GetMismatch("a", "0", PeerVersion.Protocol - 1), StringComparison.Ordinal);
        Assert.EndsWith(
            "update this one", PeerVersion.GetMismatch("a", "9", PeerVersion.Protocol + 1), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(24, 25, 24, 0, null)]
    [InlineData(24, 25, 25, 25, null)]
    [InlineData(25, 25, 24, 26, null)]
    [InlineData(25, 25, 24, 0, "update that one")]
    [InlineData(23, 25, 23, 23, "update that one")]
    [InlineData(24, 24, 25, 25, "update this one")]
    public void Members_link_when_their_ranges_overlap(
        int active, int highest, int theirs, int theirHighest, string? remedy)
    {
        string? refusal =
            new ProtocolRange { Active = active, Highest = highest }.GetMismatch("a", "9", theirs, theirHighest);

        Assert.Equal(remedy, refusal?.Split(": ")[^1]);
    }
}
