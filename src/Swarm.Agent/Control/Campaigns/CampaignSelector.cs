using Swarm.Core.Authorisation;
using Swarm.Core.Messages;
using Swarm.Core.Queries;

namespace Swarm.Agent.Control.Campaigns;

/// <summary>
/// Resolves selectors: a campaign's id, id prefix, name or <c>last</c>, and an activity's name or <c>@3</c>.
/// </summary>
internal static class CampaignSelector
{
    private const int MinPrefix = 4;
    private const int MinCopiedPrefix = 6;
    private const int GeneratedLength = 32;
    private const int GeneratedIdLength = 32;

    // The search blocks the event loop, and a campaign may have a million activities.
    private const int MaxCompared = 10_000;

    /// <summary>Resolves a campaign selector.</summary>
    /// <exception cref="SwarmException">It matches no campaign, or several.</exception>
    internal static CampaignQueries Campaign(CoreQueries queries, string selector) =>
        queries.Find(Header(queries, selector).Id)!;

    /// <summary>The same without opening an archived campaign.</summary>
    /// <exception cref="SwarmException">It matches no campaign, or several.</exception>
    internal static CampaignHeader Header(CoreQueries queries, string selector)
    {
        if (WithId(queries, selector) is { } exact)
        {
            return exact.IsDeleted
                ? throw new SwarmException(ErrorCode.UnknownCampaign, $"campaign {exact.Id} was deleted") : exact;
        }

        HeaderList all = queries.Headers;
        CampaignHeader newest = all.NewestFirst().FirstOrDefault() ?? throw new SwarmException(
            ErrorCode.UnknownCampaign, "there is no campaign yet; 'swarm campaign run FILE' starts one");
        if (selector is "" or "last")
        {
            return newest;
        }

        CampaignHeader[] meant = [.. BegunBy(all, selector).Take(MaxCompared)];
        meant = meant.Length > 0 ? meant : [.. all.Named(selector).NewestFirst().Take(1)];
        string count = meant.Length == MaxCompared ? $"at least {MaxCompared}" : $"{meant.Length}";
        bool isId = selector.Length == GeneratedIdLength && selector.All(char.IsAsciiHexDigitLower);
        return meant.Length == 1
            ? meant[0]
            : throw new SwarmException(
                ErrorCode.UnknownCampaign,
                (meant.Length == 0
                    ? $"no campaign is called '{Printable.Of(selector, 60)}'{Hint(selector, NamesOf(all))}"
                        + (isId ? " 'swarm pool lost' says if a restore or recovery has lost it;" : "")
                    : $"'{Printable.Of(selector, 60)}' is a prefix of {count} ids; use a longer one;")
                + " 'swarm campaign list' shows the campaigns");
    }

    /// <summary>
    /// The campaign that a caller means by <c>last</c> or by a name: the newest of the caller's own, or else the newest
    /// of all. Null if the selector is an id, begins one, or matches nothing.
    /// </summary>
    internal static CampaignHeader? MeantBy(CoreQueries queries, string selector, CampaignOwner caller)
    {
        if (WithId(queries, selector) is not null)
        {
            return null;
        }

        bool isLast = selector is "" or "last";
        HeaderList all = queries.Headers;
        HeaderList named = isLast ? all : all.Named(selector);
        CampaignHeader? own = named.OwnedBy(caller.Name).NewestFirst().FirstOrDefault();

        // Another user's id must not hide the caller's own name.
        bool isPrefix = !isLast && BegunBy(own is null ? all : all.OwnedBy(caller.Name), selector).Any();
        return isPrefix ? null : own ?? named.NewestFirst().FirstOrDefault();
    }

    /// <summary>Checks that a new campaign's id is not meant as a selector, which it would hide.</summary>
    /// <exception cref="SwarmException">It is <c>last</c>, or the start of a generated id.</exception>
    internal static void RequireNewId(CoreQueries queries, CampaignId id, CampaignOwner caller)
    {
        CampaignHeader? meant = id.Text == "last" ? MeantBy(queries, id.Text, caller)
            : id.Text.Length is < MinCopiedPrefix or >= GeneratedLength || !id.Text.All(char.IsAsciiHexDigit) ? null
            : BegunBy(queries.Headers, id.Text).Take(MaxCompared)
                .FirstOrDefault(one => one.Id != id && Guid.TryParseExact(one.Id.Text, "N", out _));
        if (meant is not null || id.Text == "last")
        {
            throw new SwarmException(
                ErrorCode.CampaignConflict,
                $"'{id}' selects an earlier campaign, so it cannot be the id of a new one; "
                + (meant is null ? "use another id" : $"to continue with that one, use its whole id, {meant.Id}"));
        }
    }

    /// <summary>Resolves an activity selector to an index.</summary>
    /// <exception cref="SwarmException">It matches no activity.</exception>
    internal static int Activity(CampaignQueries campaign, string selector)
    {
        bool numbered = selector.StartsWith('@') && int.TryParse(selector.AsSpan(1), out int number)
            && number >= 0 && number < campaign.Graph.Activities.Count;
        return numbered ? int.Parse(selector.AsSpan(1))
            : campaign.Graph.TryFind(selector, out int index) ? index
            : throw new SwarmException(
                ErrorCode.UnknownActivity,
                $"campaign {campaign.Graph.Id} has no activity '{Printable.Of(selector, 60)}'"
                + $"{Hint(selector, campaign.Graph.Activities.Select(activity => activity.Name))} "
                + $"'swarm campaign show {campaign.Graph.Id}' lists them");
    }

    /// <summary>Checks that a campaign has a step, or may still generate it.</summary>
    /// <exception cref="SwarmException">It has no such step.</exception>
    internal static void RequireStep(CampaignQueries campaign, string step)
    {
        IEnumerable<string> steps = ActivityKinds.Of(campaign.Graph).All.Select(kind => kind.Name);
        if (!steps.Contains(step)
            && (campaign.State.IsFinal() || campaign.Graph.Activities.All(activity => activity.Expansion is null)))
        {
            throw new SwarmException(
                ErrorCode.UnknownActivity,
                $"campaign {campaign.Graph.Id} has no step '{Printable.Of(step, 60)}'{Hint(step, steps)} "
                + $"'swarm campaign stats {campaign.Graph.Id}' lists them");
        }
    }

    // Releases before 0.4.0 accepted the id 'last'. Deleting that campaign gives the word back.
    private static CampaignHeader? WithId(CoreQueries queries, string selector) =>
        CampaignId.TryParse(selector, out CampaignId id) && queries.HeaderOf(id) is { } found
        && !(found.IsDeleted && selector == "last") ? found : null;

    private static IEnumerable<CampaignHeader> BegunBy(HeaderList headers, string selector) =>
        selector.Length >= MinPrefix ? headers.WithIdPrefix(selector).NewestFirst() : [];

    private static IEnumerable<string> NamesOf(HeaderList headers) =>
        headers.NewestFirst().SelectMany(header => new[] { header.Name, header.Id.Text });

    private static string Hint(string selector, IEnumerable<string> known) =>
        EditDistance.Nearest(selector, known.Take(MaxCompared)) is { } meant
            ? $"; did you mean '{Printable.Of(meant, 60)}'?" : ";";
}
