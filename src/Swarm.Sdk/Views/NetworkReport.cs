namespace Swarm.Sdk.Views;

/// <summary>How agents reach each other and the log, as in health.proto.</summary>
/// <param name="Agents">The agents that reported.</param>
/// <param name="Paths">Missing and broken paths first, then by traffic. In a large swarm, only the first ones.</param>
internal sealed record NetworkReport(IReadOnlyList<NetworkReport.Agent> Agents, IReadOnlyList<NetworkReport.Path> Paths)
{
    /// <summary>The log as the end of a path. No agent can have this name.</summary>
    internal const string Log = "(log)";

    internal static NetworkReport Empty { get; } = new([], []);

    /// <summary>The number of all paths, including those that are not listed.</summary>
    internal int Count => Counts.Sum(one => one.Count);

    /// <summary>The number of paths of each kind that occurs, such as <c>4 direct, 2 relayed</c>.</summary>
    internal string Summary =>
        string.Join(", ", Counts.Where(one => one.Count > 0).Select(one => $"{one.Count} {one.Kind}"));

    /// <summary>The agents that have forwarded for others, the busiest first.</summary>
    internal IEnumerable<Agent> Forwarders =>
        Agents.Where(agent => agent.ForwardedBytes > 0).OrderByDescending(agent => agent.ForwardedBytes);

    private (string Kind, int Count)[] Counts =>
    [
        ("direct", Agents.Sum(agent => agent.Direct)),
        ("reversed", Agents.Sum(agent => agent.Reversed)),
        ("relayed", Agents.Sum(agent => agent.Relayed)),
        ("missing", Agents.Sum(agent => agent.Missing)),
    ];

    /// <summary>The first paths, sorted by their ends so that rows keep their places while traffic changes.</summary>
    internal IEnumerable<Path> First(int count) => Paths.Take(count)
        .OrderBy(path => path.From, StringComparer.Ordinal).ThenBy(path => path.To, StringComparer.Ordinal);

    /// <summary>The totals of one agent.</summary>
    internal sealed record Agent(
        string Name, int Direct, int Reversed, int Relayed, int Missing, long ForwardedBytes, int ForwardedConnections);

    /// <summary>The path of the connections that one agent opens to another, or to the log.</summary>
    internal sealed record Path(
        string From, string To, string Kind, IReadOnlyList<string> Via, TimeSpan RoundTrip, TimeSpan Age,
        bool WasDirect, string DirectFailure, long SentBytes, long ReceivedBytes)
    {
        internal bool IsDirect => Kind == "direct";

        internal bool IsMissing => Kind == "none";

        /// <summary>The kind, or the forwarders if there are any.</summary>
        internal string Description => Via.Count > 0 ? $"via {string.Join(", ", Via)}" : Kind;
    }
}
