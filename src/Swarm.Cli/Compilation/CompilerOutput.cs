namespace Swarm.Cli.Compilation;

/// <summary>What the built-in compiler made of some files.</summary>
/// <param name="Image">The assembly; null after errors, or if it needs the .NET SDK.</param>
/// <param name="Messages">The errors and warnings, as <c>csc</c> prints them.</param>
/// <param name="SdkReason">Why only the .NET SDK can build the files; null if it is not needed.</param>
internal sealed record CompilerOutput(byte[]? Image, IReadOnlyList<string> Messages, string? SdkReason = null);
