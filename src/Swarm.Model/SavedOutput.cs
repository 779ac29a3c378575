namespace Swarm.Model;

/// <summary>The place of an output in the results tree, which is the folder that a user saves the results in.</summary>
/// <param name="Output">An <see cref="OutputFile.Path"/> or a folder of one; empty for all outputs.</param>
/// <param name="Path">The path of that file or folder in the tree; for all outputs, the folder that gets them.</param>
public sealed record SavedOutput(string Output, string Path);
