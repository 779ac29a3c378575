namespace Swarm.EndToEndTests.Histories;

/// <summary>The combinations of features that histories leave out, because Swarm is known to get them wrong.</summary>
internal static class OpenFaults
{
    /// <summary>A row has the features that together show a fault, and goes with its fix.</summary>
    internal static IReadOnlyList<(string[] Features, string Fault)> All { get; } = [];

    internal static bool AreMetBy(IEnumerable<Part> parts) =>
        All.Any(open => open.Features.All(feature => parts.Any(part => part.Feature == feature)));
}
