using V1 = Swarm.Protocol.V1;

namespace Swarm.Agent.Control.Campaigns;

/// <summary>One page of output files.</summary>
/// <param name="Campaign">The campaign.</param>
/// <param name="Slices">The files on the page, by activity.</param>
/// <param name="Next">How many files to skip for the next page; 0 if there is none.</param>
internal sealed record OutputPage(CampaignId Campaign, IReadOnlyList<OutputSlice> Slices, int Next)
{
    /// <summary>Where the next page begins; null if there is none.</summary>
    internal V1.PublishedCursor? Cursor { get; init; }
}
