using System.Collections.ObjectModel;

namespace Swarm.Analysis.Provenance;

/// <summary>An output of an activity, or a raw input.</summary>
/// <param name="Path">
/// An output's path among its producer's outputs, or a raw input's reference without secrets.
/// </param>
/// <param name="Digest">Its content; null for an outside input that the campaign did not pin.</param>
/// <param name="SizeBytes">Its size; null for an outside input.</param>
/// <param name="Producer">Null for a raw input.</param>
public sealed record LineageFile(string Path, Digest? Digest, long? SizeBytes, RunId? Producer)
{
    /// <summary>Whether it is a raw input that was uploaded with the campaign.</summary>
    public bool IsBundled { get; init; }

    /// <summary>
    /// For an earlier output that was read as a bundled or outside file, that reference; otherwise empty.
    /// </summary>
    public string ReadAs { get; init; } = "";

    public IReadOnlyDictionary<string, string> Metadata { get; init; } = ReadOnlyDictionary<string, string>.Empty;

    /// <summary>Equal for all mentions of one file.</summary>
    public (RunId? Producer, string Path, Digest? Digest) Key => (Producer, Path, Digest);
}
