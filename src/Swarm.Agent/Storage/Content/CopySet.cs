namespace Swarm.Agent.Storage.Content;

/// <summary>Outputs and logs of a campaign that several agents keep, as one unit, until it is deleted.</summary>
/// <param name="Campaign">The campaign.</param>
/// <param name="List">A blob with the manifest of the files. Only a log has a path: its file name.</param>
/// <param name="Count">How many agents must keep them; 0 for the swarm's setting.</param>
/// <param name="Bytes">Their total size.</param>
/// <param name="Owner">The name of the campaign's owner.</param>
/// <param name="Origin">The agent that made them; null once it has retired, and for a linked site.</param>
internal sealed record CopySet(CampaignId Campaign, Digest List, int Count, long Bytes, string Owner, AgentId? Origin)
{
    /// <summary>What identifies it at every agent.</summary>
    internal (CampaignId Campaign, Digest List) Key => (Campaign, List);

    /// <summary>In a request: whether a keeper whose disk would be nearly full should leave it to others.</summary>
    internal bool NeedsSpareSpace { get; init; }

    /// <summary>In a request: whether it counts only once it would survive a power cut.</summary>
    internal bool NeedsSync { get; init; }
}
