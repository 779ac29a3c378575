using System.Runtime.CompilerServices;
using System.Text.RegularExpressions;
using Swarm.Agent.Runtime;
using Swarm.Agent.Staging.Outputs;
using Swarm.Agent.Wire;
using Swarm.Core.Messages;
using Swarm.Core.Queries;
using Swarm.Core.State.Triggers;
using Swarm.Core.Views;

namespace Swarm.Agent.Triggers;

/// <summary>Finds triggers that feed each other: the campaigns of each publish into the folder of the next.</summary>
/// <remarks>
/// A template does not say which files a folder will get. Such a link is possible until a campaign has published a
/// matching file there, and certain from then on.
/// </remarks>
internal static partial class TriggerCircles
{
    private const int MaxCampaignsRead = 10;

    private static readonly ConditionalWeakTable<TriggerDefinition, DataRef.At[]> s_destinations = [];

    // A destination with an extension is taken for a file.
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
            trigger => reader.QueryAsync((core, _) => PublishedBy(trigger, core.Queries), cancellationToken));
    }

    /// <summary>The same among some triggers.</summary>
    /// <param name="triggers">The triggers that have not expired.</param>
    /// <param name="view">The members, whose aliases and tags a destination can name.</param>
    /// <param name="readPublished">Gives the files that a trigger's latest campaigns have published.</param>
    internal static async Task<Circle[]> FindAsync(
        IEnumerable<TriggerRecord> triggers,
        MemberView view,
        Func<TriggerRecord, Task<DataRef.At[]>> readPublished)
    {
        Node[] all = [.. triggers.Where(one => one.Terms.Folder is not null).Select(one => new Node(one, view))];
        Dictionary<Node, Link[]> overlaps =
            WithoutDeadEnds(all.Length < 2 ? [] : all.ToDictionary(one => one, one => OverlapsOf(one, all)));
        Dictionary<Node, Link[]> possible = [];
        foreach ((Node from, Link[] links) in overlaps)
        {
            DataRef.At[] published = await readPublished(from.Trigger);
            possible[from] =
            [
                .. links.Select(link => link with { IsCertain = IsCertain(link, published) })
                    .Where(link => link.IsCertain || link.To.MayFireBelow(link.Destination)),
            ];
        }

        Dictionary<Node, Link[]> certain = possible.Where(one => !one.Key.Trigger.IsPaused)
            .ToDictionary(one => one.Key, one => Array.FindAll(one.Value, link => link.IsCertain));
        return
        [
            .. possible.Keys.Select(one => Around(one, certain, true) ?? Around(one, possible, false)).OfType<Circle>(),
        ];
    }

    // The files that the latest campaigns of a trigger have published at agents.
    private static DataRef.At[] PublishedBy(TriggerRecord trigger, CoreQueries queries) =>
    [
        .. from campaign in queries.Campaigns.Where(id => TriggerFirings.NumberOf(trigger.Terms.Name, id) is not null)
               .Select(id => queries.Find(id)!).Where(one => one.AcceptedMicros >= trigger.AddedMicros)
               .Where(one => one.State == ActivityState.Completed).Take(MaxCampaignsRead)
           from index in campaign.Graph.Publishers
           from output in DestinationIndex.DestinationsOf(campaign.Graph.Activities[index]).OfType<DataRef.At>()
           let made = campaign.Activity(index).Outputs ?? OutputManifest.Empty
           from path in made.Files is null ? [output.Path + "/"]
               : DestinationIndex.FilesOf(output, made.Files).Select(file => file.Key)
           select output with { Path = path },
    ];

    private static Link[] OverlapsOf(Node source, Node[] all) =>
    [
        .. from destination in DestinationsOf(source.Trigger)
           from other in all
           where other != source && other.Overlaps(destination)
           select new Link(other, destination, false),
    ];

    private static DataRef.At[] DestinationsOf(TriggerRecord trigger) => s_destinations.GetValue(
        trigger.Definition,
        definition =>
        [
            .. TriggerCodec.Decode(definition.Bytes).Template.Activities.SelectMany(activity => activity.WithBodies())
                .SelectMany(DestinationIndex.DestinationsOf).OfType<DataRef.At>().Distinct(),
        ]);

    // The log does not list a large result, whose path ends in a slash here. One of its files is likely to match.
    private static bool IsCertain(Link link, DataRef.At[] published) =>
        (Extension.IsMatch(link.Destination.Path) && link.To.FiresOn(link.Destination))
        || published.Any(file => file.Path.EndsWith('/')
            ? link.To.MayFireBelow(file with { Path = file.Path[..^1] }) : link.To.FiresOn(file));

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
    private static Circle? Around(Node start, Dictionary<Node, Link[]> links, bool isCertain)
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

        return new Circle(start.Trigger, step.Link.Destination, others, isCertain);
    }

    /// <summary>A circle as the owner of one of its triggers may see it.</summary>
    /// <param name="Trigger">That trigger.</param>
    /// <param name="Destination">Its destination that the next trigger watches.</param>
    /// <param name="Others">The other triggers, in the order in which they fire.</param>
    /// <param name="IsCertain">Whether each is known to publish a file that fires the next, and none is paused.</param>
    internal sealed record Circle(
        TriggerRecord Trigger, DataRef.At Destination, IReadOnlyList<TriggerRecord> Others, bool IsCertain)
    {
        private const int MaxNamed = 10;

        /// <summary>How to break it.</summary>
        internal string Remedy =>
            $"publish elsewhere, narrow a --pattern, or run 'swarm trigger pause {Trigger.Terms.Name}'";

        /// <summary>What happens. It names only the triggers of the same owner.</summary>
        internal string What =>
            $"trigger '{Trigger.Terms.Name}' {(IsCertain ? "is" : "may be")} in a circle that never ends: its files at "
            + $"'{Printable.Of(Destination.ToString(), 200)}' {(IsCertain ? "fire" : "can fire")} "
            + string.Join(", which feeds ", Others.Take(MaxNamed).Select(NameOf))
            + (Others.Count > MaxNamed ? $" and {Others.Count - MaxNamed} more" : "")
            + $", which feeds '{Trigger.Terms.Name}'";

        private string NameOf(TriggerRecord other) =>
            other.Owner.Name == Trigger.Owner.Name ? $"'{other.Terms.Name}'" : "another user's trigger";
    }

    private sealed record Link(Node To, DataRef.At Destination, bool IsCertain);

    /// <summary>A trigger with a folder.</summary>
    private sealed class Node(TriggerRecord trigger, MemberView view)
    {
        private readonly DataRef.At _folder = trigger.Terms.Folder!;

        internal TriggerRecord Trigger => trigger;

        private DataSetFinder Finder => field ??= new(trigger.Terms, "", (_, _) => null);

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
                || (!Extension.IsMatch(path) && (Finder.MayMatchBelow(path) || Finder.KeyOf(path) is not null)));

        private string Below(DataRef.At place) =>
            place.Path.Length > _folder.Path.Length ? place.Path[_folder.Path.Length..].TrimStart('/') : "";
    }
}
