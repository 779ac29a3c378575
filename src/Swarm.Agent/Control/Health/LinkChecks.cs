using Swarm.Protocol;
using static Swarm.Protocol.HealthFindings;
using HealthFinding = Swarm.Protocol.V1.HealthFinding;
using NetworkPath = Swarm.Protocol.V1.NetworkPaths.Types.Path;
using NetworkPaths = Swarm.Protocol.V1.NetworkPaths;

namespace Swarm.Agent.Control.Health;

/// <summary>Checks the paths between agents. Pairs that have a host in common share a finding.</summary>
internal static class LinkChecks
{
    private const int MaxHosts = 5;
    private const int MaxNames = 3;
    private const string SeePaths = "'swarm overlay show' lists the paths";

    // A younger path may only be the first one that worked after a restart or a stall.
    private const long SettledMicros = 5_000_000;

    // A link that stays broken for an hour may be a new firewall rule, which must not be a problem for ever.
    private const long AcceptedMicros = 3_600_000_000;

    /// <summary>The findings about the reported paths.</summary>
    /// <param name="network">The paths of all members that answered, or only this agent's.</param>
    /// <param name="isAlive">For each agent that is checked, whether it is believed to run.</param>
    internal static IEnumerable<HealthFinding> Of(NetworkPaths network, IReadOnlyDictionary<string, bool> isAlive)
    {
        // The check of the members reports an agent that nobody reaches, and a lost connection to the log.
        NetworkPath[] paths = [.. network.Paths.Where(path => path.To.Length == 0 || isAlive.ContainsKey(path.To))];
        HashSet<string> reached = [.. paths.Where(path => path.Kind != PathKinds.None).Select(path => path.To)];
        IEnumerable<NetworkPath> missing = paths.Where(path =>
            path is { Kind: PathKinds.None, To.Length: > 0, AgeMicros: >= SettledMicros }
            && (isAlive[path.To] || reached.Contains(path.To)));

        NetworkPath[] indirect = [.. paths.Where(path => path.Kind is PathKinds.Reversed or PathKinds.Relayed)];
        NetworkPath[] broken = [.. indirect.Where(path => path is { WasDirect: true, AgeMicros: < AcceptedMicros })];
        HashSet<(string, string)> named =
            [.. broken.SelectMany(path => new[] { (path.From, path.To), (path.To, path.From) })];
        NetworkPath[] lasting = [.. indirect.Where(path => !named.Contains((path.From, path.To)))];

        ILookup<string, string> dialed =
            paths.Where(path => path.Kind == PathKinds.Direct).ToLookup(path => path.From, path => path.To);
        HashSet<string> dialers =
            [.. lasting.Select(path => path.To).Where(dialed.Contains).Except(dialed.SelectMany(targets => targets))];
        return
        [
            .. ByHost(missing, OfMissing, "have no path"),
            .. ByHost(broken, OfBroken, "have a broken link"),
            .. network.Agents.Where(agent => agent.IsForwardingFull).Select(agent => Problem(
                Link,
                agent.Name,
                $"{agent.Name} forwards {agent.ForwardedConnections} connections, and refuses more",
                "let the agents behind it reach each other, or a second member")),
            .. dialers.Count == 0 ? [] : new[] { OfDialers(dialers, dialers.SelectMany(name => dialed[name])) },
            .. ByHost(
                lasting.Where(path => !dialers.Contains(path.From) && !dialers.Contains(path.To)),
                OfLasting,
                "have no direct link"),
        ];
    }

    // The host with the most such paths is the likeliest cause, so it comes first and takes all of its pairs.
    private static IEnumerable<HealthFinding> ByHost(
        IEnumerable<NetworkPath> paths, Func<string, NetworkPath[], HealthFinding> describe, string state)
    {
        NetworkPath[] rest = [.. paths.OrderBy(path => path.From, StringComparer.Ordinal)];
        for (int hosts = 0; hosts < MaxHosts && rest.Length > 0; hosts++)
        {
            string host = rest.SelectMany(EndsOf).CountBy(name => name).MaxBy(one => one.Value).Key;
            ILookup<bool, NetworkPath> isOwn = rest.ToLookup(path => path.From == host || path.To == host);
            yield return describe(host, [.. isOwn[true]]);
            rest = [.. isOwn[false]];
        }

        if (rest.Length > 0)
        {
            yield return Problem(Link, "", $"further pairs among {List(rest.SelectMany(EndsOf))} {state}", SeePaths)
                .AsNote(describe("", rest).IsNote);
        }
    }

    private static HealthFinding OfMissing(string host, NetworkPath[] paths) => Problem(
        Link,
        host,
        $"there is no path between {Between(host, paths)}{CauseOf(paths)}",
        "let one reach the other's port, or both a member with peers.forward on; until then one may be kept out of "
        + "the swarm");

    private static HealthFinding OfBroken(string host, NetworkPath[] paths) => Problem(
        Link,
        host,
        OthersOf(host, paths) is { Length: > 1 } others
            ? $"the links of {NameOf(host)} with {List(others)} are broken; {DetourOf(paths)}"
            : $"the link between {Between(host, paths)} is broken; {DetourOf(paths)}",
        $"check the network and the firewalls{CauseOf(paths)}")
        .AsNote(paths.All(path => path.AgeMicros < SettledMicros));

    private static HealthFinding OfLasting(string host, NetworkPath[] paths) => Problem(
        Link,
        host,
        $"{NameOf(host)} has no direct link with {List(OthersOf(host, paths))}; {DetourOf(paths)}",
        $"no action is needed; {SeePaths}").AsNote();

    private static HealthFinding OfDialers(HashSet<string> dialers, IEnumerable<string> targets) => Problem(
        Link,
        dialers.Count == 1 ? dialers.Single() : "",
        $"{List(dialers)} can only dial out, to {List(targets)}",
        $"no action is needed; {SeePaths}").AsNote();

    private static string DetourOf(NetworkPath[] paths) => paths.Any(path => path.Via.Count > 0)
        ? $"traffic goes through {List(paths.SelectMany(path => path.Via))}"
        : $"connections are opened by {List(paths.Select(path => path.To))}";

    private static string CauseOf(NetworkPath[] paths) =>
        Array.Find(paths, path => path.DirectFailure.Length > 0) is { } failed
            ? $" ({failed.From} to {NameOf(failed.To)}: {failed.DirectFailure})" : "";

    private static string Between(string host, NetworkPath[] paths) =>
        $"{NameOf(host)} and {(OthersOf(host, paths).Length > 1 ? "each of " : "")}{List(OthersOf(host, paths))}";

    private static string[] OthersOf(string host, NetworkPath[] paths) => [.. paths.SelectMany(EndsOf).Except([host])];

    private static string[] EndsOf(NetworkPath path) => [path.From, path.To];

    private static string NameOf(string end) => end.Length == 0 ? "the log" : end;

    private static string List(IEnumerable<string> ends)
    {
        string[] names = [.. ends.Distinct().Order(StringComparer.Ordinal).Select(NameOf)];
        names = names.Length > MaxNames + 1 ? [.. names[..MaxNames], $"{names.Length - MaxNames} more"] : names;
        return names.Length == 1 ? names[0] : $"{string.Join(", ", names[..^1])} and {names[^1]}";
    }
}
