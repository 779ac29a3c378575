using Swarm.Agent.Replication;
using Swarm.Protocol.V1;
using Swarm.UnitTests.Support;
using Xunit;

namespace Swarm.UnitTests.Replication;

/// <summary>The planner is "a". A member is written as its name, with "!" if it is unsuitable.</summary>
public sealed class ReplicaChooserTests
{
    private readonly ObservedTimeProvider _time = new(DateTimeOffset.UnixEpoch);

    [Theory]
    [InlineData("", null, null, "", "")]
    [InlineData("", "b", "b", "", "")]
    [InlineData("c", "b", "c", "", "")]
    [InlineData("b!", null, "b", "", "b: old server")]
    [InlineData("b! c", "b", "c", "", "b: old server")]
    [InlineData("b c", "c", "c", "a b c", "")]
    [InlineData("b! c d", null, "c", "a c d", "")]
    [InlineData("b c/b", null, "b", "", "c and b cannot dial each other: open their ports, or add a host")]
    [InlineData("b/a", null, "b", "", "")]
    [InlineData("b c/b d", null, "b", "a b d", "")]
    public void It_takes_suitable_members_that_dial_each_other(
        string members, string? before, string? standby, string chosen, string problem)
    {
        ReplicaPlan plan = new ReplicaChooser(_time).Choose(
            Parse("a")[0], Parse(members), before is null ? null : new Replica { Agent = before }, hasFailed: false);

        Assert.Equal((standby, chosen, problem), (plan.Standby?.Agent, string.Join(' ', plan.Chosen), plan.Problem));
    }

    [Fact]
    public void After_a_failure_it_tries_others_at_once_and_the_same_after_an_hour()
    {
        ReplicaChooser chooser = new(_time);

        Assert.Equal(["abc", "abd", "acd", ""], (string[])[Next(), Next(), Next(), Next()]);
        _time.Advance(TimeSpan.FromHours(1));
        Assert.Equal("abc", Next());

        string Next() => string.Concat(chooser.Choose(Parse("a")[0], Parse("b c d"), null, hasFailed: true).Chosen);
    }

    private static ReplicaCandidate[] Parse(string members) =>
    [
        .. members.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(text => new ReplicaCandidate(
            new Replica { Agent = text[..1] },
            text[0],
            new() { Problem = text.EndsWith('!') ? "old server" : "", Indirect = { text.Split('/').Skip(1) } })),
    ];
}
