using Swarm.Cli.Output;
using Swarm.Sdk.Views;

namespace Swarm.Cli.Overlay;

/// <summary>Formats the paths between agents as parts of a report.</summary>
internal static class NetworkReports
{
    private const int MaxSilentNames = 4;
    private const int MaxPathRows = 25;
    private const int MaxForwarderRows = 5;

    /// <summary>Adds the paths and the agents' totals. A table has only the first paths, and the forwarders.</summary>
    internal static Report WithPaths(
        this Report report, NetworkReport network, IEnumerable<string> members, OutputForm form)
    {
        bool isWhole = form == OutputForm.Json;
        string[] silent = [.. members.Except(network.Agents.Select(agent => agent.Name))];
        string shown = network.Count > MaxPathRows ? $"\n{MaxPathRows} are listed: the broken, then the busiest" : "";
        return report
            .Field("pathCount", "paths", new Cell((long)network.Count, network.Summary + shown))
            .Field("notReporting", "no report from", new Cell(silent, silent.Length <= MaxSilentNames
                ? string.Join(", ", silent.Select(name => Cell.Of(name).Text))
                : $"{Cell.Of(silent[0]).Text} and {silent.Length - 1} more"))
            .Table("paths", "", GridOf(network.First(isWhole ? int.MaxValue : MaxPathRows)))
            .Table("agents", "", GridOf(isWhole ? network.Agents : network.Forwarders.Take(MaxForwarderRows)));
    }

    private static Grid GridOf(IEnumerable<NetworkReport.Path> paths) => Grid.Of(
        paths,
        new Column<NetworkReport.Path>("from", "from", path => Cell.Of(path.From), Rank: Rank.High),
        new("to", "to", path => Cell.Of(path.To), Rank: Rank.High),
        new("kind", "path", KindOf, Rank: Rank.High),
        new("via", "", path => Cell.Of(path.Via)),
        new("roundTripMicros", "round trip", path => Cell.Of(path.RoundTrip), IsNumber: true, Rank.Low),
        new("sentBytes", "sent", path => Cell.Bytes(path.SentBytes), IsNumber: true),
        new("receivedBytes", "received", path => Cell.Bytes(path.ReceivedBytes), IsNumber: true),
        new("ageMicros", "for", path => Cell.Of(path.Age), IsNumber: true, Rank.Low),
        new("wasDirect", "", path => Cell.Of(path.WasDirect)),
        new("directFailure", "", path => Cell.Of(path.DirectFailure)));

    private static Grid GridOf(IEnumerable<NetworkReport.Agent> agents) => Grid.Of(
        agents,
        new Column<NetworkReport.Agent>("agent", "forwarder", agent => Cell.Of(agent.Name)),
        new("forwardedBytes", "forwarded", agent => Cell.Bytes(agent.ForwardedBytes), IsNumber: true),
        new("forwardedConnections", "connections", agent => Cell.Count(agent.ForwardedConnections), IsNumber: true),
        new("direct", "", agent => Cell.Of(agent.Direct)),
        new("reversed", "", agent => Cell.Of(agent.Reversed)),
        new("relayed", "", agent => Cell.Of(agent.Relayed)),
        new("missing", "", agent => Cell.Of(agent.Missing)));

    private static Cell KindOf(NetworkReport.Path path) => new(
        path.Kind,
        Cell.Of(path.Description).Text,
        path.IsMissing || path is { WasDirect: true, IsDirect: false } ? Tone.Bad : Tone.Plain);
}
