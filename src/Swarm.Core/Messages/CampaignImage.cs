namespace Swarm.Core.Messages;

/// <summary>
/// A campaign as a snapshot or the archive holds it. The host encodes the submission and the graph.
/// </summary>
/// <param name="Submission">Its signed submission.</param>
/// <param name="AcceptedMicros">When it was accepted, in broker time.</param>
/// <param name="State">The canonical form of its state and of that of its activities.</param>
public sealed record CampaignImage(
    LogEntry.CampaignSubmitted Submission, long AcceptedMicros, ReadOnlyMemory<byte> State)
{
    public CampaignId Id => Submission.Graph.Id;
}
