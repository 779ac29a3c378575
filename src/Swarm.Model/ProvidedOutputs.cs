namespace Swarm.Model;

/// <summary>
/// The files of one input of a delegated activity. At the site that hosts it, they are the outputs of a placeholder
/// activity that never runs.
/// </summary>
/// <param name="Manifest">The files.</param>
/// <param name="Source">The earlier delegation that produced them at the hosting site; null if they are sent.</param>
public sealed record ProvidedOutputs(OutputManifest Manifest, CampaignId? Source);
