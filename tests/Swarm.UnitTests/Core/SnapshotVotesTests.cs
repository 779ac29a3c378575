using Swarm.Core.State.Snapshots;
using Swarm.Model;
using Xunit;

namespace Swarm.UnitTests.Core;

public sealed class SnapshotVotesTests
{
    private static readonly AgentId[] s_signers = [.. "abcd".Select(name => AgentId.Parse($"{name}"))];
    private static readonly Digest s_right = Digest.Of("right"u8);
    private static readonly Digest s_wrong = Digest.Of("wrong"u8);

    private readonly SnapshotVotes _votes = new();

    [Fact]
    public void Three_of_four_signers_make_a_snapshot_stable()
    {
        _votes.Add(s_signers[0], s_right);
        _votes.Add(s_signers[1], s_right);
        _votes.Add(s_signers[1], s_right);
        _votes.Add(s_signers[2], s_wrong);
        _votes.Add(s_signers[2], s_right);
        _votes.Add(AgentId.Parse("outsider"), s_right);
        Assert.False(_votes.IsStable(s_right, s_signers));

        _votes.Add(s_signers[3], s_right);
        Assert.True(_votes.IsStable(s_right, s_signers));
    }

    [Fact]
    public void A_signer_that_is_listed_three_times_is_no_quorum()
    {
        _votes.Add(s_signers[0], s_wrong);

        Assert.False(_votes.IsStable(s_wrong, [s_signers[0], s_signers[0], s_signers[0]]));
        Assert.False(_votes.IsStable(s_wrong, []));
    }

    [Fact]
    public void Only_a_digest_with_more_signers_than_any_other_leads()
    {
        _votes.Add(s_signers[0], s_wrong);
        _votes.Add(s_signers[1], s_right);
        Assert.Null(_votes.Leader);

        _votes.Add(s_signers[2], s_right);
        Assert.Equal(s_right, _votes.Leader);
    }
}
