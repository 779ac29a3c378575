namespace Swarm.Model;

/// <summary>A file from the campaign's folder that is bundled with the campaign.</summary>
/// <param name="Path">Its path relative to that folder.</param>
/// <param name="SizeBytes">Its size.</param>
/// <param name="Digest">The digest of its content.</param>
/// <param name="Executable">Whether it is executable.</param>
public sealed record CarriedFile(string Path, long SizeBytes, Digest Digest, bool Executable)
{
    /// <summary>
    /// The output of an earlier campaign that it is, as <c>CAMPAIGN/ACTIVITY/path</c>; empty if it was uploaded.
    /// </summary>
    public string Source { get; init; } = "";
}
