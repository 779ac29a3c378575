namespace Swarm.Cli.Agent;

/// <summary>Selects part of a log.</summary>
/// <param name="Lines">The number of lines from the end.</param>
/// <param name="Follow">Whether to keep printing new lines.</param>
internal sealed record LogTailRequest(int Lines, bool Follow);
