using Swarm.Core.Views;

namespace Swarm.Core.State.Snapshots;

/// <summary>
/// Counts the signatures of one snapshot. The caller has verified each, and that it is its author's.
/// </summary>
public sealed class SnapshotVotes
{
    // An agent has one vote, so a Byzantine one cannot fill the table.
    private readonly Dictionary<AgentId, Digest> _votes = [];

    /// <summary>The digests that were signed, the one with the most signers first.</summary>
    public IReadOnlyList<(Digest Digest, int Signers)> Tally =>
    [
        .. _votes.CountBy(vote => vote.Value).OrderByDescending(count => count.Value).ThenBy(count => count.Key)
            .Select(count => (count.Key, count.Value)),
    ];

    /// <summary>The digest that more agents signed than any other; null if there is none.</summary>
    public Digest? Leader => Tally switch
    {
        [var only] => only.Digest,
        [var first, var second, ..] when first.Signers > second.Signers => first.Digest,
        _ => null,
    };

    public void Add(AgentId signer, Digest digest) => _votes.TryAdd(signer, digest);

    public bool HasVoted(AgentId signer) => _votes.ContainsKey(signer);

    /// <summary>Whether a quorum of a snapshot's signers has signed a digest.</summary>
    public bool IsStable(Digest digest, IReadOnlyList<AgentId> signers) => signers.Count > 0
        && signers.Distinct().Count(signer => _votes.GetValueOrDefault(signer) == digest)
            >= new Quorum(signers.Count).Size;
}
