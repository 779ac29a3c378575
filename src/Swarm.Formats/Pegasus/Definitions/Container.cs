namespace Swarm.Formats.Pegasus.Definitions;

/// <summary>A container of the transformation catalog.</summary>
internal sealed record Container(string Name, Replica Image, Annotations Annotations)
{
    /// <summary>The host's folders that it sees, as <c>SOURCE:TARGET[:OPTIONS]</c>.</summary>
    public IReadOnlyList<string> Mounts { get; init; } = [];
}
