namespace Swarm.EndToEndTests.Histories;

/// <summary>The combinations of features that histories leave out, because Swarm is known to get them wrong.</summary>
internal static class OpenFaults
{
    /// <summary>Remove a row with the fix of its fault.</summary>
    internal static IReadOnlyList<(string[] Features, string Fault)> All { get; } =
    [
        (["blocked-transfer"], "a transfer completes although its files are not at the destination"),
        (["background-writer"], "a process that outlives its shell is killed, and its partial output is accepted"),
        (["same-folder"], "a rerun leaves files of the earlier run among the results"),
    ];

    internal static bool AreMetBy(IEnumerable<Part> parts) =>
        All.Any(open => open.Features.All(feature => parts.Any(part => part.Feature == feature)));
}
