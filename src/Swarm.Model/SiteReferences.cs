using System.Text;

namespace Swarm.Model;

/// <summary>Finds and rewrites the placements and references of an activity that name a site.</summary>
internal static class SiteReferences
{
    /// <summary>The sites that an activity and its bodies name, possibly repeated.</summary>
    internal static IEnumerable<string> In(ActivitySpec activity) => activity.WithBodies().SelectMany(
        one => one.Inputs.Select(input => input.Ref).Concat(one.Outputs).OfType<DataRef.At>()
            .Select(at => at.Place.Site).Prepend(one.Placement.Site).OfType<string>());

    /// <summary>
    /// Whether an activity or one of its bodies names a site. It allocates nothing for a plain activity.
    /// </summary>
    internal static bool AreIn(ActivitySpec activity) =>
        activity is not { Placement.Site: null, Expansion: null, Inputs.Count: 0, Outputs.Count: 0 }
        && In(activity).Any();

    /// <summary>A campaign as a site runs it: what names that site is local.</summary>
    /// <exception cref="CampaignInvalidException">The result is invalid.</exception>
    internal static CampaignGraph SeenFrom(string site, CampaignGraph graph) =>
        graph.Latest.Any(activity => Mentions(activity, site))
            ? graph.With([.. graph.Activities.Select(activity => SeenFrom(site, activity))]) : graph;

    /// <summary>The same for an append.</summary>
    internal static CampaignAppend SeenFrom(string site, CampaignAppend append) =>
        append with { Activities = [.. append.Activities.Select(activity => SeenFrom(site, activity))] };

    /// <summary>An activity as a site runs it. If it is placed there, it stays there.</summary>
    internal static ActivitySpec SeenFrom(string site, ActivitySpec activity)
    {
        if (!Mentions(activity, site))
        {
            return activity;
        }

        DataRef Local(DataRef data) =>
            data is DataRef.At at && at.Place.Site == site ? at with { Place = at.Place.WithoutSite } : data;
        SubCampaign? Body(SubCampaign? body) =>
            body is null ? null : body with { Activities = [.. body.Activities.Select(one => SeenFrom(site, one))] };

        bool isPlaced = activity.Placement.Site == site;
        return WithInputs(activity, [.. activity.Inputs.Select(input => Local(input.Ref))]) with
        {
            Placement = isPlaced ? activity.Placement.WithoutSite : activity.Placement,
            StaysAtSite = isPlaced || activity.StaysAtSite,
            Outputs = [.. activity.Outputs.Select(Local)],
            OptionalOutputs = [.. activity.OptionalOutputs.Select(Local)],
            Expansion = activity.Expansion is { } old
                ? old with { Body = Body(old.Body), Otherwise = Body(old.Otherwise) } : null,
        };
    }

    /// <summary>Gives each input another reference, also where an argument mentions it.</summary>
    internal static ActivitySpec WithInputs(ActivitySpec activity, IReadOnlyList<DataRef> references)
    {
        // As when arguments are expanded, the longest reference wins.
        (DataRef Old, string From, string To)[] mentions =
        [
            .. activity.Inputs.Zip(references)
                .SelectMany(
                    one => SpellingsOf(one.First.Ref, one.Second),
                    (one, text) => (one.First.Ref, From: text, $"{one.Second}"))
                .OrderByDescending(one => one.From.Length),
        ];
        return activity with
        {
            Inputs = [.. activity.Inputs.Zip(references, (input, next) => input with { Ref = next })],
            Arguments = [.. activity.Arguments.Select(argument => Replace(argument, mentions))],
        };
    }

    // XRootD's URLs have two slashes after the host, which parsing has removed.
    private static string[] SpellingsOf(DataRef old, DataRef next) =>
        next is DataRef.Uri { IsMarked: true } && $"{old}".Split('/', 4) is [var scheme, _, [_, ..] host, var path]
            ? [$"{old}", $"{scheme}//{host}//{path}"] : [$"{old}"];

    private static bool Mentions(ActivitySpec activity, string site) =>
        AreIn(activity) && In(activity).Contains(site, StringComparer.Ordinal);

    // A mention starts the argument or follows '=', and ends it or precedes '/'.
    private static string Replace(string argument, (DataRef Old, string From, string To)[] mentions)
    {
        StringBuilder result = new();
        for (int at = 0; at < argument.Length;)
        {
            foreach ((DataRef old, string from, string to) in mentions)
            {
                int end = at + from.Length;
                StringComparison how =
                    old.Digest is null ? StringComparison.Ordinal : StringComparison.OrdinalIgnoreCase;
                if (argument.AsSpan(at).StartsWith(from, how) && (end == argument.Length || argument[end] == '/'))
                {
                    result.Append(to);
                    at = end;
                    break;
                }
            }

            int next = argument.IndexOf('=', at) is >= 0 and var equals ? equals + 1 : argument.Length;
            result.Append(argument, at, next - at);
            at = next;
        }

        return result.ToString();
    }
}
