using Swarm.Analysis.Traces;
using Swarm.Sdk;
using Swarm.Sdk.Views;

namespace Swarm.Analysis.Client;

/// <summary>Says where the outputs of a report are, which is elsewhere or nowhere once their agent has gone.</summary>
public sealed class OutputWhereabouts
{
    // Each takes a survey of the swarm.
    private const int MaxLocated = 20;

    private readonly HashSet<string> _gone = [];
    private readonly Dictionary<string, ILookup<Digest, string>> _holders = [];
    private readonly Dictionary<string, ILookup<Digest, string>> _confirmed = [];
    private readonly Dictionary<string, MissingResult> _missing = [];

    /// <summary>The results that are away or lost.</summary>
    internal IReadOnlyList<MissingResult> Missing => [.. _missing.Values.OrderBy(one => one.Index)];

    /// <summary>Locates the files whose agents have left the swarm or lack them, and those of linked sites.</summary>
    public static Task<OutputWhereabouts> ReadAsync(
        SwarmClient client, CampaignReport report, CancellationToken cancellationToken) =>
        ReadAsync(client, report, onlyOfAbsent: false, cancellationToken);

    /// <summary>The same, but a running member may be believed to hold what it made.</summary>
    internal static async Task<OutputWhereabouts> ReadAsync(
        SwarmClient client, CampaignReport report, bool onlyOfAbsent, CancellationToken cancellationToken)
    {
        OutputWhereabouts found = new();
        try
        {
            await (report.Summary.Completed == 0
                ? Task.CompletedTask : found.FindAsync(client, report, onlyOfAbsent, cancellationToken));
        }
        catch (SwarmException)
        {
            // The report is still worth showing, and claims no holder that has gone.
        }

        return found;
    }

    /// <summary>The words after a file's size, such as " on hpc".</summary>
    public string Describe(PublishedFile file)
    {
        string agent = Printable.Of(file.Agent);
        string? holders = _holders.GetValueOrDefault(file.Activity) is { } located
            ? Printable.Of(string.Join(", ", located[file.File.Digest])) : null;
        return (holders, _missing.GetValueOrDefault(file.Activity)) switch
        {
            (null or "", { IsLost: true }) when IsFromSite(file) => $", made on {agent} and lost",
            (null or "", { } missing) => $", {missing.Whereabouts}",
            ("", _) => $", made on {agent} and held by no running agent",
            (null, _) when IsFromSite(file) => $", made on {agent}",
            (null, _) when _gone.Contains(file.Agent) => $", made on {agent}, which has gone",
            _ when _gone.Contains(file.Agent) => $", a copy on {holders}",
            (null, _) when _confirmed.GetValueOrDefault(file.Activity)?[file.File.Digest].ToArray() is [_, ..] others
                && !others.Contains(file.Agent) =>
                $", no longer on {agent}, a copy on {Printable.Of(string.Join(", ", others))}",
            _ => $" on {holders ?? agent}",
        };
    }

    internal static bool HasGone(AgentEntry agent) => agent.State is "lost" or "left" or "evicted";

    private static bool IsFromSite(PublishedFile file) => TracedAttempt.SiteOf(file.Agent) is not null;

    private async Task FindAsync(
        SwarmClient client, CampaignReport report, bool onlyOfAbsent, CancellationToken cancellationToken)
    {
        string id = report.Summary.Id;
        _gone.UnionWith((await client.AgentsAsync(all: true, cancellationToken)).Agents
            .Where(HasGone).Select(agent => agent.Agent));
        await AddMissingAsync(null);
        string[] doubted =
        [
            .. report.Published
                .Where(file => _gone.Contains(file.Agent) || IsFromSite(file) || _missing.ContainsKey(file.Activity))
                .Select(file => file.Activity).Distinct().Take(MaxLocated),
        ];

        // The outputs that other activities have read are listed too.
        await AddMissingAsync(doubted.Except(_missing.Keys));
        foreach (string activity in doubted)
        {
            _holders[activity] = await LocateAsync(activity);
        }

        // A result with a copy is not missing, although its running maker may have lost it.
        foreach (string activity in report.Published.Select(file => file.Activity).Except(doubted)
            .Take(onlyOfAbsent ? 0 : MaxLocated - doubted.Length))
        {
            _confirmed[activity] = await LocateAsync(activity);
        }

        async Task<ILookup<Digest, string>> LocateAsync(string activity) =>
            (await client.LocateAsync($"{id}/{activity}", cancellationToken)).Locations
                .ToLookup(copy => copy.Digest, copy => copy.Agent);

        async Task AddMissingAsync(IEnumerable<string>? activities)
        {
            foreach (MissingResult one in
                await client.Copies.FindMissingAsync(id, activities, onlyOfAbsent, cancellationToken))
            {
                _missing[one.Activity] = one;
            }
        }
    }
}
