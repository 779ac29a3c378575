using Swarm.Agent.Staging.Inputs;
using Swarm.Core.Authorisation;
using Swarm.Core.Queries;
using Swarm.Core.Views;

namespace Swarm.Agent.Control.Campaigns;

/// <summary>Finds the activities of a campaign that neither a member nor a linked site can run.</summary>
internal static class Unplaceable
{
    private const int MaxProblems = 20;
    private const string RaiseBatchLimits = "; raise the agent's settings 'cores', 'memoryMib' and 'gpus', or remove "
        + "'cores' and restart it to leave the size of jobs to the batch system";

    /// <summary>One sentence for each kind of such activity.</summary>
    /// <param name="graph">The campaign.</param>
    /// <param name="owner">Its owner.</param>
    /// <param name="queries">The swarm.</param>
    /// <param name="waits">Receives a warning for each absent agent that alone could run some; null for none.</param>
    internal static IReadOnlyList<string> In(
        CampaignGraph graph, CampaignOwner owner, CoreQueries queries, List<string>? waits = null)
    {
        Dictionary<AgentId, string> awaited = [];
        HashSet<((string, bool, bool), Placement, Resources, TimeSpan?, string, string)> seen = [];
        List<string> problems = [];
        bool hasWorkers = queries.View.Members.Any(member => member.Capabilities.Workers is not null);
        graph = SiteReferences.SeenFrom(queries.Sites.Name, graph);
        foreach (ActivitySpec spec in graph.Latest.Concat(graph.Latest.SelectMany(BodyOf)))
        {
            var kind = (
                (spec.Plugin, spec.IsGenerated, spec.StaysAtSite), spec.Placement, spec.Resources,
                spec.TimeLimit, spec.Arguments.Count > 0 ? spec.Arguments[0] : "",
                string.Join('\n', spec.Inputs.Select(input => input.Ref).Concat(spec.Outputs).OfType<DataRef.At>())
                    + SchemesOf(spec) + spec.Instrument?.Tag);

            // Whether it may leave the site or go to a worker also depends on what else it reads and uses.
            if ((seen.Add(kind) || graph.Settings.KeptAtSite.Count > 0 || hasWorkers) && problems.Count < MaxProblems
                && (FindUnreachableInput(spec, queries) ?? GetRefusals(graph, owner, spec, queries, awaited))
                    is { } problem)
            {
                problems.Add($"'{Printable.Of(spec.Name, 60)}': {PegasusTerms.For(graph, problem)}");
            }
        }

        waits?.AddRange(awaited.Select(one =>
            $"'{Printable.Of(one.Value, 60)}' waits for agent '{one.Key}', which is stopped or unreachable"));
        return problems;
    }

    /// <summary>The agents that are away and may return. Work waits for them, whenever it was submitted.</summary>
    internal static IEnumerable<Member> Absent(CoreQueries queries) =>
        queries.Departures.Select(gone => gone.Member).Concat(queries.Candidates).Where(one =>
            queries.View.Find(one.Agent) is null && one.Capabilities.EndsMicros == 0
            && queries.GetEvictionReason(one.Agent) is null);

    private static string SchemesOf(ActivitySpec spec) => !StorageSchemes.AreIn(spec) ? "" : string.Join(
        ' ',
        spec.Inputs.SelectMany(input => input.Mirrors.Prepend(input.Ref)).OfType<DataRef.Uri>()
            .Select(url => url.Scheme).Concat(spec.Outputs.OfType<DataRef.Uri>().Select(url => $">{url.Scheme}")));

    private static IEnumerable<ActivitySpec> BodyOf(ActivitySpec activity) => activity.Expansion is null
        ? []
        : activity.WithBodies().Skip(1).Select(
            nested => nested with { GeneratedBy = activity.Name, Append = activity.Append });

    private static string? GetRefusals(
        CampaignGraph graph, CampaignOwner owner, ActivitySpec spec, CoreQueries queries,
        Dictionary<AgentId, string> awaited)
    {
        (IReadOnlyList<Member> members, SiteQueries sites) = (queries.View.Members, queries.Sites);
        ActivitySpec here =
            members.Any(member => member.Capabilities.Workers is not null) ? KeptData.Marked(graph, spec) : spec;
        if (members.Any(member => queries.GetRefusalReason(member, owner, here) is null)
            || sites.Links.Any(link => sites.GetRefusalReason(link, graph, owner, spec) is null))
        {
            return null;
        }

        if (Absent(queries).FirstOrDefault(one => one.Capabilities.CanRun(one.Agent, owner, here)) is { } away)
        {
            awaited.TryAdd(away.Agent, spec.Name);
            return null;
        }

        if (spec.Placement.Site is { } site)
        {
            return sites.Find(site) is { } named
                ? $"site {site}: {sites.GetRefusalReason(named, graph, owner, spec)}"
                : $"it is placed on '{spec.Placement}', but {DescribeUnknown(site, sites)}";
        }

        IEnumerable<string> reasons =
            from member in members
            group member.Agent by queries.GetRefusalReason(member, owner, here) into same
            select $"{string.Join(", ", same.Take(MaxProblems))}: {same.Key}";
        return string.Join(
            "; ",
            reasons.Concat(
                sites.Links.Select(link => $"site {link.Site}: {sites.GetRefusalReason(link, graph, owner, spec)}"))
                .Take(MaxProblems)) + RemedyFor(graph, spec, queries);
    }

    private static string RemedyFor(CampaignGraph graph, ActivitySpec spec, CoreQueries queries)
    {
        IReadOnlyList<Member> members = queries.View.Members;
        string[] instruments = [.. members.SelectMany(one => InstrumentUse.NamesIn(one.Capabilities.Tags))];
        if (spec.Instrument is { } use && !instruments.Contains(use.Name))
        {
            return Hint(use.Name, instruments);
        }

        Member[] placed = [.. members.Where(one => one.Capabilities.MatchesPlacement(one.Agent, spec.Placement))];
        return placed.Length == 0 && spec.Placement.Group is not null
                ? "; no agent has that worker group: 'swarm status' lists them, and 'swarm worker add' adds one"
            : placed.Length == 0 && members.Any(
                one => one.Capabilities.Workers?.Shapes.Any(shape => shape.Group == spec.Placement.Agent) == true)
                ? $"; did you mean 'group:{spec.Placement.Agent}'?"
            : placed.Length == 0 ? Hint(spec.Placement, spec, queries)
            : placed.Any(one => one.Capabilities.Plugins.Contains(spec.Plugin))
                ? (placed.Any(Fits) ? "" : BatchSystems.Include(spec.Plugin) ? RaiseBatchLimits
                    : "; ask for less in .Needs(…), or override it in a profile (--profile)")
                    + (WorkerShape.IsProgram(spec) && placed.Any(HasAllocations)
                        ? "; 'swarm worker set' changes a group's size, wall time and terms" : "")
            : spec.Plugin is "shell" or "transfer"
                ? $"; an agent with a 'plugins' list has only those, so add '{spec.Plugin}' or 'built-in' to it"
                    + (spec.Plugin == "shell" && placed.SelectMany(one => one.Capabilities.Plugins)
                        .FirstOrDefault(BatchSystems.Include) is { } batch ? RemedyOnCluster(batch) : "")
                : PegasusTerms.RemedyForPlugin(graph, spec);

        static bool HasAllocations(Member one) =>
            one.Capabilities.Workers?.Shapes.Any(shape => shape.LifetimeMicros > 0) == true;

        bool Fits(Member one) => one.Capabilities is var own
            && (own.ClusterPlugins.Contains(spec.Plugin)
                || own.Workers?.Shapes.Any(node => spec.Resources.FitsIn(node.Resources)) == true
                || (spec.Resources.FitsIn(own.Resources)
                    && !(own.Workers is { IsExclusive: true } && WorkerShape.IsProgram(spec))));
    }

    private static string RemedyOnCluster(string plugin) =>
        $". On a login node, instead make the step a batch job with .By(\"{plugin}\"), or let workers run it: add "
        + "'shell', set 'workers.only: true' and run 'swarm worker add'";

    // Detects an input at an agent, tag or site that does not exist, which could never be staged.
    private static string? FindUnreachableInput(ActivitySpec spec, CoreQueries queries)
    {
        IReadOnlyList<Member> members = queries.View.Members;
        if (spec.Inputs.Select(input => input.Ref).OfType<DataRef.At>().Select(at => FtpReferences.UrlOf(at, queries))
            .FirstOrDefault(url => url?.Rest.Split('/')[0].Split('@') is [not "anonymous", _, ..]) is { } login)
        {
            return $"it reads '{Printable.Of(login.Redacted, 100)}', but FTP is anonymous; use https:// or sftp://";
        }

        DataRef.At? lost = spec.Inputs.Select(input => input.Ref).OfType<DataRef.At>().FirstOrDefault(at =>
            !members.Any(member => member.Capabilities.MatchesPlacement(member.Agent, at.Place))
            && FtpReferences.UrlOf(at, queries) is null
            && !SourceAgents.AbsentAt(at.Place, queries).Any(agent => queries.GetEvictionReason(agent) is null)
            && (at.Place.Site is null || queries.Sites.Find(at.Place.Site) is null));
        if (lost is null)
        {
            return null;
        }

        string reads = $"it reads '{Printable.Of(lost.ToString(), 100)}', but ";
        return lost.Place.Site is { } site ? reads + DescribeUnknown(site, queries.Sites)
            : $"{reads}no agent in the swarm matches '{lost.Place}'{Hint(lost.Place, spec, queries)}";
    }

    private static string DescribeUnknown(string site, SiteQueries sites) =>
        $"no site '{site}' is linked ('swarm site list' shows the links)"
        + Hint(site, [.. sites.Links.Select(link => link.Site)]);

    // A URL whose scheme no agent offers looks like a path at an agent of that name.
    private static string Hint(Placement place, ActivitySpec spec, CoreQueries queries) =>
        Hint(place, queries) is not "" and var hint ? hint
        : place.Agent is { } word && spec.Inputs.Select(input => input.Ref).Concat(spec.Outputs)
            .Any(reference => reference is DataRef.At at && at.Place == place)
            ? $"; if {word}:// is external storage, add its commands to an agent's movers.commands" : "";

    private static string Hint(Placement place, CoreQueries queries) =>
        SourceAgents.AbsentAt(place, queries).ToArray() is not [var absent, ..] ? Hint(place, queries.View.Members)
        : $"; '{absent}' {(queries.GetEvictionReason(absent) is null ? "is stopped or unreachable" : "was evicted")}";

    private static string Hint(Placement place, IReadOnlyList<Member> members) => Hint(
        place.Agent ?? place.Tag,
        [
            .. members.SelectMany(member => place.Tag is null
                ? member.Capabilities.Aliases.Prepend(member.Agent.Text) : member.Capabilities.Tags),
        ]);

    private static string Hint(string? name, string[] known) =>
        known.FirstOrDefault(one => one.Equals(name, StringComparison.OrdinalIgnoreCase)) is { } same
            ? $"; names are case-sensitive: did you mean '{same}'?"
        : EditDistance.Nearest(name ?? "", known) is { } meant ? $"; did you mean '{meant}'?" : "";
}
