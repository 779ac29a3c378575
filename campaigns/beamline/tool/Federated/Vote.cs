namespace Beamline.Federated;

/// <summary>What a beamline concludes from its own validation frames.</summary>
/// <param name="Accepts">The beamlines whose updates do no harm.</param>
/// <param name="IsImproving">Whether the last agreed model is better than the one before.</param>
internal sealed record Vote(string[] Accepts, bool IsImproving);
