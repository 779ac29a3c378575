namespace Swarm.Core.Views;

/// <summary>The consensus variant. It is the same for the whole swarm.</summary>
public enum AgreementMode
{
    /// <summary>
    /// Two voting phases, both broadcast to the committee. Prepares are authenticated only by the connection; commits
    /// are signed.
    /// </summary>
    AllToAll = 0,

    /// <summary>
    /// Two signed voting phases, both sent to the proposer, which forwards a quorum of prepares. This uses fewer
    /// messages and more signatures.
    /// </summary>
    Collector = 1,

    /// <summary>
    /// One signed voting phase. Two ballots may decide differently, and the first decision in the log wins. This is
    /// cheaper, and safe as long as the broker is trusted.
    /// </summary>
    SingleVote = 2,
}
