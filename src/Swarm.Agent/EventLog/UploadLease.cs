namespace Swarm.Agent.EventLog;

/// <summary>The uploads for one submission, which garbage collection must keep while it is in progress.</summary>
/// <param name="Subject">The subject that records them at the broker.</param>
/// <param name="Campaign">The campaign that they are for; null if the client named none.</param>
internal sealed record UploadLease(string Subject, CampaignId? Campaign)
{
    /// <summary>How long a lease lasts after its last upload, if its campaign does not appear in the log.</summary>
    internal static TimeSpan Duration { get; } = TimeSpan.FromDays(1);
}
