namespace Swarm.Cli.Campaign;

/// <summary>The outcome of preparing a campaign file to run.</summary>
/// <param name="Assembly">The compiled program; null after errors, or if it needs the .NET SDK.</param>
/// <param name="Messages">The compiler's errors and warnings; none for a cached program.</param>
/// <param name="SdkReason">Why only the .NET SDK can build it; null if that is not needed.</param>
internal sealed record CampaignBuild(string? Assembly, IReadOnlyList<string> Messages, string? SdkReason = null);
