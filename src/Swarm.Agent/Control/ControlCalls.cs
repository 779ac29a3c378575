namespace Swarm.Agent.Control;

/// <summary>The handlers of the control API, one for each kind of resource.</summary>
internal sealed record ControlCalls(
    CampaignCalls Campaigns, ActivityCalls Activities, DataCalls Data, AgentCalls Agents, MemberCalls Members,
    OverlayCalls Overlay, ActivityListing Listing, ReadBarrier Barrier);
