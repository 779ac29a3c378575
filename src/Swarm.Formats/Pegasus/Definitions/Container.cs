namespace Swarm.Formats.Pegasus.Definitions;

/// <summary>A container of the transformation catalog.</summary>
internal sealed record Container(string Name, Replica Image, Annotations Annotations);
