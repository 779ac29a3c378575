using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.Views;

namespace Swarm.Core.State.Ledger;

/// <summary>The changes that applying one log entry made to the replicated state.</summary>
internal sealed class ApplyResult
{
    private const int MaxRetainedCapacity = 1_024;

    /// <summary>Changes of campaigns, in order.</summary>
    internal List<CampaignChange> Changes { get; } = [];

    /// <summary>The attempts that were opened.</summary>
    internal List<(ActivityId Activity, Attempt Attempt, MemberKey Winner)> Opened { get; } = [];

    /// <summary>The runs whose agent is back and holds their attempt, each by the attempt that started it.</summary>
    internal List<(ActivityId Activity, Attempt Attempt, MemberKey Holder)> Returned { get; } = [];

    /// <summary>The runs whose attempts were closed, and whether their result was accepted.</summary>
    internal List<(ActivityId Activity, Attempt Attempt, MemberKey Holder, bool IsAccepted)> Closed { get; } = [];

    /// <summary>The activities among those whose run may go on until another agent takes them.</summary>
    internal HashSet<ActivityId> Lapsed { get; } = [];

    /// <summary>The runs that have lapsed before, and must end now.</summary>
    internal List<(ActivityId Activity, Attempt Attempt, MemberKey Holder)> Abandoned { get; } = [];

    /// <summary>The decision that was applied, or null.</summary>
    internal LogEntry.Assigned? Decided { get; set; }

    /// <summary>The results that were rejected as stale.</summary>
    internal List<(ActivityId Activity, Attempt Attempt)> Refused { get; } = [];

    /// <summary>What attempts that are closed have used.</summary>
    internal List<AgentEvent.UsageReported> Usage { get; } = [];

    /// <summary>The runs that ended.</summary>
    internal List<EndedRun> Ended { get; } = [];

    /// <summary>The runs that exceeded their memory or their time.</summary>
    internal List<KilledRun> Killed { get; } = [];

    /// <summary>The campaign that was accepted, or null.</summary>
    internal CampaignRecord? Accepted { get; set; }

    /// <summary>The archived campaigns that are back in memory.</summary>
    internal List<CampaignId> Restored { get; } = [];

    /// <summary>The campaigns that were deleted.</summary>
    internal List<AgentEvent.CampaignDeleted> Deleted { get; } = [];

    /// <summary>The snapshot that was taken, or null.</summary>
    internal Effect.SaveSnapshot? Snapshot { get; set; }

    /// <summary>The campaigns to which activities were added.</summary>
    internal List<CampaignRecord> Grown { get; } = [];

    /// <summary>The activities that began to wait for approval and are not announced yet.</summary>
    internal List<(CampaignRecord Campaign, int Index)> AwaitingApproval { get; } = [];

    /// <summary>The activities whose last optional parent may have ended, and that are not recounted yet.</summary>
    internal SortedSet<ActivityId> Unblocked { get; } = [];

    /// <summary>The activities that ended without replacing an outdated result, whose readers still count.</summary>
    internal SortedSet<ActivityId> Unreplaced { get; } = [];

    /// <summary>Whether a link, a delegated attempt or a campaign of another site changed.</summary>
    internal bool AffectsSites { get; set; }

    /// <summary>Whether a new view was installed.</summary>
    internal bool IsViewNew { get; set; }

    /// <summary>The process that requested to join, or null.</summary>
    internal Member? Joining { get; set; }

    /// <summary>The proof by which a member was banned, or null.</summary>
    internal EquivocationProof? Banned { get; set; }

    /// <summary>The violation for which a proposer was reported, or null.</summary>
    internal ShareViolation? ShareExceeded { get; set; }

    /// <summary>The rings that were installed, or null.</summary>
    internal RingProposal? Rings { get; set; }

    /// <summary>Why the entry was ignored, or null.</summary>
    internal string? IgnoreReason { get; set; }

    /// <summary>
    /// Whether the entry may change a process's bids, apart from newly ready work. Runs that end at other members do
    /// not.
    /// </summary>
    /// <param name="process">The process.</param>
    /// <param name="bidsForAll">Whether it bids for all work, so that assignments to others change its bids.</param>
    internal bool AffectsBidsOf(MemberKey process, bool bidsForAll) =>
        IsViewNew || AffectsSites
        || (bidsForAll ? Decided is not null : Opened.Exists(opened => opened.Winner == process))
        || Closed.Exists(closed => closed.Holder == process)
        || Abandoned.Exists(run => run.Holder.Agent == process.Agent);

    /// <summary>
    /// Emits the events and clears the changes, which are numerous when a large campaign is submitted.
    /// </summary>
    internal void EmitEvents(Outbox outbox)
    {
        if (Banned is { } proof)
        {
            outbox.Observe(new AgentEvent.MemberBanned(proof));
        }

        if (ShareExceeded is { } violation)
        {
            outbox.Observe(new AgentEvent.ShareExceeded(violation));
        }

        if (Rings is { } rings)
        {
            outbox.Observe(new AgentEvent.RingsInstalled(rings));
        }

        foreach (CampaignId campaign in Restored)
        {
            outbox.Observe(new AgentEvent.CampaignRestored(campaign));
        }

        foreach (AgentEvent.CampaignDeleted deleted in Deleted)
        {
            outbox.Observe(deleted);
        }

        if (Snapshot is not null)
        {
            outbox.Add(Snapshot);
        }

        // An idle agent must not keep their campaigns in memory until the next entry.
        Deleted.Clear();
        Snapshot = null;
        if (Accepted is { } accepted)
        {
            outbox.Observe(new AgentEvent.CampaignAccepted(Changes[0], accepted.Graph));
        }

        foreach (CampaignRecord grown in Grown)
        {
            outbox.Observe(new AgentEvent.CampaignGrown(grown.Graph));
        }

        foreach (CampaignChange change in Changes.Skip(Accepted is null ? 0 : 1))
        {
            outbox.Observe(new AgentEvent.CampaignChanged(change));
        }

        foreach ((ActivityId activity, Attempt attempt) in Refused)
        {
            outbox.Observe(new AgentEvent.ResultRefused(activity, attempt));
        }

        Usage.ForEach(outbox.Observe);
        if (AffectsSites)
        {
            outbox.Observe(new AgentEvent.SitesChanged());
        }

        ClearChanges();
    }

    private void ClearChanges()
    {
        Changes.Clear();
        if (Changes.Capacity > MaxRetainedCapacity)
        {
            // A submission causes more changes than any later entry, so release the memory.
            Changes.Capacity = 0;
        }
    }

    internal void Clear()
    {
        ClearChanges();
        Opened.Clear();
        Returned.Clear();
        Closed.Clear();
        Lapsed.Clear();
        Abandoned.Clear();
        Refused.Clear();
        Usage.Clear();
        Restored.Clear();
        Ended.Clear();
        Killed.Clear();
        Grown.Clear();
        Decided = null;
        Accepted = null;
        Deleted.Clear();
        Snapshot = null;
        IsViewNew = false;
        AffectsSites = false;
        Joining = null;
        Banned = null;
        ShareExceeded = null;
        Rings = null;
        IgnoreReason = null;
    }
}
