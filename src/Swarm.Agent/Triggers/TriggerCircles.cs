using System.Runtime.CompilerServices;
using System.Text.RegularExpressions;
using Swarm.Agent.Runtime;
using Swarm.Agent.Staging.Outputs;
using Swarm.Agent.Wire;
using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.Queries;
using Swarm.Core.State.Triggers;
using Swarm.Core.Views;

namespace Swarm.Agent.Triggers;

/// <summary>Finds triggers that feed each other: the campaigns of each publish into the folder of the next.</summary>
/// <remarks>
/// A template does not say which files a folder will get, nor whether they change from round to round. So templates
/// only give the possible circles, and the campaigns tell whether one turns.
/// </remarks>
internal static partial class TriggerCircles
{
    private const int MaxCampaignsRead = 1000;

    // One round proves nothing: a file that is only transferred may return once, and then fire no more.
    private const int MinRounds = 2;

    // The time that a watcher gets to find and read a file that has settled.
    private const long GraceMicros = 60_000_000;

    private static readonly ConditionalWeakTable<TriggerDefinition, Destination[]> s_destinations = [];

    // A destination with an extension is taken for a file, unless a transfer fills it.
    [GeneratedRegex(@"\.[A-Za-z][A-Za-z0-9]{0,7}$")]
    private static partial Regex Extension { get; }

    /// <summary>One circle for each trigger of the swarm that is on any.</summary>
    internal static async Task<Circle[]> FindAsync(ICoreReader reader, CancellationToken cancellationToken)
    {
        (TriggerRecord[] triggers, MemberView view, long nowMicros) = await reader.QueryAsync(
            (core, now) => (core.Queries.Triggers.All.ToArray(), core.Queries.View,
                core.Queries.EstimateBrokerMicros(now)),
            cancellationToken);
        return await FindAsync(
            triggers.Where(one => nowMicros < one.Terms.ExpiresMicros),
            view,
            trigger => reader.QueryAsync((core, now) => HistoryOf(trigger, core.Queries, now), cancellationToken));
    }

    /// <summary>The same among some triggers.</summary>
    /// <param name="triggers">The triggers that have not expired.</param>
    /// <param name="view">The members, whose aliases and tags a destination can name.</param>
    /// <param name="readHistory">Gives a trigger's latest campaigns.</param>
    internal static async Task<Circle[]> FindAsync(
        IEnumerable<TriggerRecord> triggers,
        MemberView view,
        Func<TriggerRecord, Task<History>> readHistory)
    {
        Node[] all = [.. triggers.Where(one => one.Terms.Folder is not null).Select(one => new Node(one, view))];
        Dictionary<Node, Link[]> overlaps =
            WithoutDeadEnds(all.Length < 2 ? [] : all.ToDictionary(one => one, one => OverlapsOf(one, all)));
        Dictionary<Node, Link[]> possible = [];
        Dictionary<Node, History> histories = [];
        foreach ((Node from, Link[] links) in overlaps)
        {
            histories[from] = await readHistory(from.Trigger);
            possible[from] = Array.FindAll(links, link => MayFire(link, histories[from]));
        }

        HashSet<(Node From, Node To)> turning = TurningLinks(possible, histories);
        Dictionary<Node, Link[]> active = possible.Where(one => !one.Key.Trigger.IsPaused).ToDictionary(
            one => one.Key, one => Array.FindAll(one.Value, link => turning.Contains((one.Key, link.To))));
        return
        [
            .. possible.Keys.Select(one => Around(one, active, true) ?? Around(one, possible, false)).OfType<Circle>(),
        ];
    }

    private static History HistoryOf(TriggerRecord trigger, CoreQueries queries, Instant now) => new(
        [
            .. queries.Campaigns.Where(id => TriggerFirings.NumberOf(trigger.Terms.Name, id) is not null)
                .Select(id => queries.Find(id)!).Where(one => one.AcceptedMicros >= trigger.AddedMicros)
                .Take(MaxCampaignsRead).Select(FiringOf),
        ],
        queries.EstimateBrokerMicros(now),
        queries.Triggers.GetRefusalReason(trigger, now) is not null);

    // The log does not list the files of a large result.
    private static Firing FiringOf(CampaignQueries campaign) => new(
        campaign.AcceptedMicros,
        campaign.EndedMicros,
        [
            .. campaign.Graph.Activities.SelectMany(activity => activity.Inputs).Select(input => input.Ref)
                .OfType<DataRef.At>().Where(file => file.Digest is not null).Distinct(),
        ],
        [
            .. from index in campaign.Graph.Publishers
               from output in DestinationIndex.DestinationsOf(campaign.Graph.Activities[index]).OfType<DataRef.At>()
               from file in DestinationIndex.FilesOf(output, campaign.Activity(index).Outputs?.Files ?? [])
               select output with { Path = file.Key, Digest = file.Digest },
        ]);

    // The links of the last round of each chain of campaigns that has gone round often enough and has not ended.
    private static HashSet<(Node From, Node To)> TurningLinks(
        Dictionary<Node, Link[]> links, Dictionary<Node, History> histories)
    {
        Dictionary<(Node To, string Path, Digest? Version), Chain> unanswered = [];
        List<Chain> running = [];
        foreach ((Node node, Firing firing) in histories
            .SelectMany(one => one.Value.Firings, (one, firing) => (Node: one.Key, Firing: firing))
            .OrderBy(one => one.Firing.AcceptedMicros))
        {
            Chain?[] causes =
            [
                .. firing.Inputs.Where(node.Overlaps)
                    .Select(file => unanswered.Remove(node.SetOf(file), out Chain? cause) ? cause : null),
            ];
            Chain chain = new(node, firing.EndedMicros, causes.MaxBy(cause => cause?.Length ?? 0));
            if (firing.EndedMicros == 0)
            {
                running.Add(chain);
            }

            foreach (Node to in links[node].Select(link => link.To).Distinct().Where(histories.ContainsKey))
            {
                foreach (DataRef.At file in firing.Published.Where(to.FiresOn))
                {
                    unanswered[to.SetOf(file)] = chain;
                }
            }
        }

        IEnumerable<Chain> waiting = unanswered
            .Where(one => MayStillFire(one.Key.To.Trigger, histories[one.Key.To], one.Value.EndedMicros))
            .Select(one => one.Value);
        return [.. running.Union(waiting).SelectMany(chain => chain.LastRound())];
    }

    private static bool MayStillFire(TriggerRecord trigger, History history, long publishedMicros) =>
        history.NowMicros - publishedMicros < trigger.Terms.SettleMicros + trigger.Terms.BatchWaitMicros + GraceMicros
        || (history.IsHeldBack && publishedMicros > trigger.FiredMicros);

    private static Link[] OverlapsOf(Node source, Node[] all) =>
    [
        .. from destination in DestinationsOf(source.Trigger)
           from other in all
           where other != source && other.Overlaps(destination.Place)
           select new Link(other, destination),
    ];

    private static Destination[] DestinationsOf(TriggerRecord trigger) => s_destinations.GetValue(
        trigger.Definition,
        definition =>
        [
            .. TriggerCodec.Decode(definition.Bytes).Template.Activities.SelectMany(activity => activity.WithBodies())
                .SelectMany(activity => DestinationIndex.DestinationsOf(activity).OfType<DataRef.At>()
                    .Select(place => new Destination(place, activity.Plugin == "transfer")))
                .Distinct(),
        ]);

    private static bool MayFire(Link link, History history) => link.Destination is var (place, isFolder)
        && ((!isFolder && link.To.FiresOn(place))
            || (link.To.MayFireBelow(place) && (isFolder || !link.To.HasExtension(place)))
            || history.Firings.SelectMany(firing => firing.Published)
                .Any(file => RefPath.IsWithin(file.Path, place.Path) && link.To.FiresOn(file)));

    // Triggers usually form chains, which this removes.
    private static Dictionary<Node, Link[]> WithoutDeadEnds(Dictionary<Node, Link[]> links)
    {
        while (links.Where(one => !one.Value.Any(link => links.ContainsKey(link.To))).ToList() is [_, ..] ends)
        {
            ends.ForEach(end => links.Remove(end.Key));
        }

        return links;
    }

    // A breadth-first search gives the shortest circle.
    private static Circle? Around(Node start, Dictionary<Node, Link[]> links, bool isTurning)
    {
        Dictionary<Node, (Node From, Link Link)> reached = [];
        Queue<Node> open = new([start]);
        while (!reached.ContainsKey(start) && open.TryDequeue(out Node? from))
        {
            foreach (Link link in links.GetValueOrDefault(from, []))
            {
                if (reached.TryAdd(link.To, (from, link)))
                {
                    open.Enqueue(link.To);
                }
            }
        }

        if (!reached.TryGetValue(start, out (Node From, Link Link) step))
        {
            return null;
        }

        List<TriggerRecord> others = [];
        for (; step.From != start; step = reached[step.From])
        {
            others.Insert(0, step.From.Trigger);
        }

        return new Circle(start.Trigger, step.Link.Destination.Place, others, isTurning);
    }

    /// <summary>A campaign of a trigger.</summary>
    /// <param name="AcceptedMicros">When it started, in broker time.</param>
    /// <param name="EndedMicros">When it ended; 0 while it runs.</param>
    /// <param name="Inputs">The files or data sets that fired it, with their digests.</param>
    /// <param name="Published">The files that it has published at agents, with their digests.</param>
    internal sealed record Firing(long AcceptedMicros, long EndedMicros, DataRef.At[] Inputs, DataRef.At[] Published);

    /// <summary>The latest campaigns of a trigger.</summary>
    /// <param name="Firings">Those campaigns.</param>
    /// <param name="NowMicros">When they were read, in broker time.</param>
    /// <param name="IsHeldBack">Whether the trigger may not fire now, as at its rate limit.</param>
    internal sealed record History(Firing[] Firings, long NowMicros, bool IsHeldBack);

    /// <summary>A circle as the owner of one of its triggers may see it.</summary>
    /// <param name="Trigger">That trigger.</param>
    /// <param name="Destination">Its destination that the next trigger watches.</param>
    /// <param name="Others">The other triggers, in the order in which they fire.</param>
    /// <param name="IsTurning">Whether files keep going round it, and none of its triggers is paused.</param>
    internal sealed record Circle(
        TriggerRecord Trigger, DataRef.At Destination, IReadOnlyList<TriggerRecord> Others, bool IsTurning)
    {
        private const int MaxNamed = 10;

        /// <summary>How to break it.</summary>
        internal string Remedy =>
            "unless it ends by itself, publish elsewhere, narrow a --pattern, or run "
            + $"'swarm trigger pause {Trigger.Terms.Name}'";

        /// <summary>What happens. It names only the triggers of the same owner.</summary>
        internal string What =>
            $"trigger '{Trigger.Terms.Name}' {(IsTurning ? "is in a circle that keeps turning" : "may be in a circle")}"
            + $": its files at '{Printable.Of(Destination.ToString(), 200)}' {(IsTurning ? "fire" : "can fire")} "
            + string.Join(Feeds, Others.Take(MaxNamed).Select(NameOf))
            + (Others.Count > MaxNamed ? $" and {Others.Count - MaxNamed} more" : "")
            + $"{Feeds}'{Trigger.Terms.Name}'";

        private string Feeds => IsTurning ? ", which feeds " : ", which can feed ";

        private string NameOf(TriggerRecord other) =>
            other.Owner.Name == Trigger.Owner.Name ? $"'{other.Terms.Name}'" : "another user's trigger";
    }

    private sealed record Destination(DataRef.At Place, bool IsFolder);

    private sealed record Link(Node To, Destination Destination);

    /// <summary>A campaign, after the one whose file fired it.</summary>
    private sealed class Chain(Node node, long endedMicros, Chain? cause)
    {
        internal long EndedMicros => endedMicros;

        internal int Length { get; } = (cause?.Length ?? 0) + 1;

        private Node Node => node;

        private Chain? Cause => cause;

        /// <summary>The links since its trigger's previous campaign in it; none if it has too few rounds.</summary>
        internal List<(Node From, Node To)> LastRound()
        {
            List<(Node From, Node To)> links = [];
            int rounds = 0;
            for (Chain at = this; rounds < MinRounds && at.Cause is { } before; at = before)
            {
                if (rounds == 0)
                {
                    links.Add((before.Node, at.Node));
                }

                rounds += before.Node == node ? 1 : 0;
            }

            return rounds < MinRounds ? [] : links;
        }
    }

    /// <summary>A trigger with a folder.</summary>
    private sealed class Node(TriggerRecord trigger, MemberView view)
    {
        private readonly DataRef.At _folder = trigger.Terms.Folder!;

        internal TriggerRecord Trigger => trigger;

        private DataSetFinder Finder => field ??= new(trigger.Terms, "", (_, _) => null);

        private bool TakesFolders => trigger.Terms.Sets is { AreFolders: true };

        internal bool Overlaps(DataRef.At place) => place.IsAbsolute == _folder.IsAbsolute
            && (RefPath.IsWithin(place.Path, _folder.Path) || RefPath.IsWithin(_folder.Path, place.Path))
            && (place.Place == _folder.Place || (view.Find(AgentId.Parse(_folder.Place.Agent!)) is { } member
                && member.Capabilities.MatchesPlacement(member.Agent, place.Place)));

        internal bool FiresOn(DataRef.At file) => Overlaps(file) && Below(file) is { Length: > 0 } path
            && Finder.KeyOf(path) is { } key && (trigger.Terms.Sets is not { AreFolders: true } sets
                || (sets.Marker.Length > 0 ? path == RefPath.Join(key, sets.Marker) : path != key));

        // The name of a block's item is not known yet.
        internal bool MayFireBelow(DataRef.At place) => Overlaps(place) && Below(place) is var path
            && (path.Length == 0 || TriggerInputs.LooksLikeItem(path)
                || Finder.MayMatchBelow(path) || (TakesFolders && Finder.KeyOf(path) is not null));

        internal bool HasExtension(DataRef.At place) =>
            Below(place) is var path && Extension.IsMatch(path) && !TriggerInputs.LooksLikeItem(path);

        // What a published file has in common with the input that it becomes. A folder has a digest of its own.
        internal (Node To, string Path, Digest? Version) SetOf(DataRef.At file) =>
            TakesFolders ? (this, Finder.KeyOf(Below(file)) ?? "", null) : (this, Below(file), file.Digest);

        private string Below(DataRef.At place) =>
            place.Path.Length > _folder.Path.Length ? place.Path[_folder.Path.Length..].TrimStart('/') : "";
    }
}
