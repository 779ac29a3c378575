namespace Swarm.Model;

/// <summary>Outputs that are chosen by name after the activity has run.</summary>
/// <param name="Glob">
/// A pattern relative to the output directory, with <c>*</c>, <c>?</c>, <c>[...]</c> and <c>**</c>.
/// </param>
/// <param name="IsOptional">Whether the activity completes although nothing matches.</param>
public sealed record OutputPattern(string Glob, bool IsOptional = false);
