using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.State.Ledger;
using Swarm.Core.State.Membership;
using Swarm.Core.Views;

namespace Swarm.Core.State.Snapshots;

/// <summary>Where the last snapshot is in the log, and how much has happened since.</summary>
internal sealed class SnapshotState
{
    // An entry costs a replay about as much as this many changes, mostly for its signatures.
    private const int EntryWork = 10;

    /// <summary>The sequence number of the last snapshot; 0 if there is none.</summary>
    internal ulong Last { get; private set; }

    /// <summary>What a snapshot would save a restart and the memory, in units of one change of an activity.</summary>
    internal long Work { get; private set; }

    /// <summary>
    /// Whether a snapshot is needed however little has happened: a new trust list may revoke the last one's signers,
    /// and after the activation of a protocol a start should not need the older rules.
    /// </summary>
    internal bool IsOutdated { get; private set; }

    /// <summary>The agents that sign a snapshot: the whole view, or a committee of it in a large swarm.</summary>
    internal static AgentId[] SignersOf(MembershipState views, ulong snapshot) =>
    [
        .. Committee.Of(views.Swarm, views.View, (int)(snapshot & int.MaxValue), views.Rules.Seats).Members
            .Select(member => member.Agent).Order(),
    ];

    /// <summary>Applies a request for a snapshot.</summary>
    /// <returns>Why it is ignored, or null.</returns>
    internal string? Apply(AgentInput.LogEntryRead entry, LogEntry.SnapshotRequested request, MembershipState views)
    {
        string? problem = !views.IsVoter(entry.Author) ? "its author is not a member"
            : request.Previous != Last ? "another agent requested the checkpoint first"
            : null;
        if (problem is null)
        {
            (Last, Work, IsOutdated) = (entry.Sequence, 0, false);
        }

        return problem;
    }

    /// <summary>
    /// Counts an applied entry. The end of a campaign counts with its size, because it can then leave memory.
    /// </summary>
    internal void Count(LogEntry entry, ApplyResult applied, CampaignLedger ledger)
    {
        Work += EntryWork + applied.Changes.Count;
        IsOutdated |= (Last > 0 && entry is LogEntry.TrustListUpdated { Problem: null })
            || entry is LogEntry.ProtocolActivated { Protocol: >= ProtocolVersion.ActivationSnapshots };
        foreach (CampaignChange change in applied.Changes)
        {
            if (change.Activity < 0 && change.State.IsFinal())
            {
                Work += ledger.Find(change.Campaign)!.Activities.Length + change.Number;
            }
        }
    }

    internal void Load(StateImage image) => Last = image.Sequence;
}
