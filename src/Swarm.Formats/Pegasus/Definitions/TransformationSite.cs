using Swarm.Formats.Yaml;
using Swarm.Model;

namespace Swarm.Formats.Pegasus.Definitions;

/// <summary>A program at one site.</summary>
/// <param name="File">The site and the program's path or URL.</param>
/// <param name="IsStageable">Whether it is copied to the job; otherwise it is installed there.</param>
/// <param name="Container">The name of its container, or null.</param>
/// <param name="Checksum">The digest of a stageable program, or null.</param>
/// <param name="Annotations">Its own and those of its transformation.</param>
/// <param name="At">Where it is defined.</param>
internal sealed record TransformationSite(
    PhysicalFile File, bool IsStageable, string? Container, Digest? Checksum, Annotations Annotations, Position At);
