using Swarm.Core.Primitives;
using Swarm.Core.Views;

namespace Swarm.Core.Messages;

/// <summary>An event from the core, for logging, metrics and watchers.</summary>
public abstract record AgentEvent
{
    private AgentEvent()
    {
    }

    /// <summary>A campaign was accepted.</summary>
    /// <param name="Change">The campaign's first change.</param>
    /// <param name="Graph">Its DAG.</param>
    public sealed record CampaignAccepted(CampaignChange Change, CampaignGraph Graph) : AgentEvent;

    /// <summary>Activities were added to a campaign. Their changes follow.</summary>
    /// <param name="Graph">Its DAG with them.</param>
    public sealed record CampaignGrown(CampaignGraph Graph) : AgentEvent;

    /// <summary>A campaign or one of its activities changed.</summary>
    public sealed record CampaignChanged(CampaignChange Change) : AgentEvent;

    /// <summary>
    /// An agent has reported what an attempt used before it stopped. The campaign may have ended with the
    /// cancellation, so this is no new change: the figures go into the change that canceled the attempt.
    /// </summary>
    public sealed record UsageReported(ActivityId Activity, Attempt Attempt, AgentId Agent, RunFigures Used)
        : AgentEvent
    {
        /// <summary>Whether a change is the one that gets the figures. Only the first report finds one.</summary>
        public bool BelongsTo(CampaignChange change) => change is { State: ActivityState.Canceled, Figures: null }
            && (change.Campaign, change.Activity, change.Attempt, change.Agent)
                == (Activity.Campaign, Activity.Index, Attempt, Agent);
    }

    /// <summary>An archived campaign is back in memory, for a retry or a resume.</summary>
    public sealed record CampaignRestored(CampaignId Campaign) : AgentEvent;

    /// <summary>A campaign was deleted.</summary>
    /// <param name="Header">Its header before that.</param>
    /// <param name="Image">Its state if it was in memory; otherwise it is in the archive.</param>
    public sealed record CampaignDeleted(CampaignHeader Header, CampaignImage? Image) : AgentEvent;

    /// <summary>A link, a delegated attempt or a campaign of another site changed.</summary>
    public sealed record SitesChanged : AgentEvent;

    /// <summary>A new view was installed.</summary>
    public sealed record ViewChanged(MemberView View) : AgentEvent;

    /// <summary>An agent requested to join; the transport may connect to it.</summary>
    public sealed record MemberJoining(Member Member) : AgentEvent;

    /// <summary>The swarm was founded with a protocol version, or activated a higher one.</summary>
    public sealed record ProtocolChanged(int Protocol) : AgentEvent;

    /// <summary>A round decided.</summary>
    /// <param name="Slot">The slot.</param>
    /// <param name="Ballot">The deciding ballot.</param>
    /// <param name="Items">The number of assignments.</param>
    /// <param name="Micros">The time from proposal to decision, measured at this agent.</param>
    public sealed record RoundDecided(Slot Slot, int Ballot, int Items, long Micros) : AgentEvent;

    /// <summary>A ballot timed out, and this agent moves to the next one.</summary>
    public sealed record RoundTimedOut(Slot Slot, int Ballot) : AgentEvent;

    /// <summary>A log entry was invalid or stale, and was ignored.</summary>
    public sealed record EntryIgnored(ulong Sequence, AgentId Author, string Why) : AgentEvent;

    /// <summary>A result was rejected because its attempt is no longer open.</summary>
    public sealed record ResultRefused(ActivityId Activity, Attempt Attempt) : AgentEvent;

    /// <summary>A peer sent a message that a correct member never sends.</summary>
    public sealed record PeerMisbehaved(MemberKey Peer, string Why) : AgentEvent;

    /// <summary>A member was banned for equivocation. From the next view on, it is on no committee.</summary>
    public sealed record MemberBanned(EquivocationProof Proof) : AgentEvent;

    /// <summary>A proposer exceeded its allowance. It is emitted at most once a minute for each agent.</summary>
    public sealed record ShareExceeded(ShareViolation Violation) : AgentEvent;

    /// <summary>New overlay rings were installed for the current view.</summary>
    public sealed record RingsInstalled(RingProposal Rings) : AgentEvent;

    /// <summary>
    /// A member's overlay message was rejected as implausible. Safety does not depend on such messages.
    /// </summary>
    public sealed record OverlayDataRejected(MemberKey Member, string Why) : AgentEvent;

    /// <summary>The broker rejected an append.</summary>
    public sealed record AppendRefused(ErrorCode Code, string Message) : AgentEvent;
}
