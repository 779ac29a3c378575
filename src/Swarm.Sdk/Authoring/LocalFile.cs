namespace Swarm.Sdk.Authoring;

/// <summary>A local file that is bundled with a campaign.</summary>
/// <param name="FullPath">The file's path on this machine.</param>
/// <param name="Carried">The file's entry in the campaign.</param>
internal sealed record LocalFile(string FullPath, CarriedFile Carried);
