namespace Swarm.UnitTests.Architecture;

/// <summary>The dependencies that ARCHITECTURE.md allows a project.</summary>
/// <param name="References">The projects it may reference, without <c>Swarm.</c>, sorted.</param>
/// <param name="Packages">The packages and frameworks it may use, sorted.</param>
internal sealed record AllowedProject(IReadOnlyList<string> References, IReadOnlyList<string> Packages);
