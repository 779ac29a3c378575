namespace Swarm.Model;

/// <summary>The user's metadata on a file, or on all files of a folder.</summary>
/// <param name="Path">The file or folder.</param>
/// <param name="Values">The metadata by key.</param>
public sealed record FileMetadata(string Path, IReadOnlyDictionary<string, string> Values);
