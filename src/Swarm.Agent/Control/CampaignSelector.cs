using Swarm.Core;

namespace Swarm.Agent.Control;

/// <summary>
/// Resolves selectors: a campaign's id, id prefix, name or <c>last</c>, and an activity's name or <c>@3</c>.
/// </summary>
internal static class CampaignSelector
{
    private const int MinPrefix = 4;

    // The search blocks the event loop, and a campaign may have a million activities.
    private const int MaxCompared = 10_000;

    /// <summary>Resolves a campaign selector.</summary>
    /// <exception cref="SwarmException">It matches no campaign, or several.</exception>
    internal static CampaignReading Campaign(CoreReading reading, string word)
    {
        if (CampaignId.TryParse(word, out CampaignId id) && reading.Find(id) is { } exact)
        {
            return exact;
        }

        IReadOnlyList<CampaignId> all = reading.Campaigns;
        if (all.Count == 0)
        {
            throw new SwarmException(
                ErrorCode.UnknownCampaign, "there is no campaign yet; 'swarm campaign run FILE' starts one");
        }

        if (word is "" or "last")
        {
            return reading.Find(all[0])!;
        }

        CampaignId[] meant =
        [
            .. all.Where(known => word.Length >= MinPrefix && known.Text.StartsWith(word, StringComparison.Ordinal)),
        ];
        meant = meant.Length > 0 ? meant : [.. all.Where(known => reading.Find(known)!.Graph.Name == word).Take(1)];
        return meant.Length == 1
            ? reading.Find(meant[0])!
            : throw new SwarmException(
                ErrorCode.UnknownCampaign,
                (meant.Length == 0 ? $"no campaign is called '{Printable.Of(word, 60)}'{Hint(word, NamesOf(reading))}"
                    : $"'{Printable.Of(word, 60)}' is a prefix of {meant.Length} ids; use a longer one")
                + "; 'swarm campaign list' shows them");
    }

    /// <summary>Resolves an activity selector to an index.</summary>
    /// <exception cref="SwarmException">It matches no activity.</exception>
    internal static int Activity(CampaignReading campaign, string word)
    {
        bool numbered = word.StartsWith('@') && int.TryParse(word.AsSpan(1), out int number)
            && number >= 0 && number < campaign.Graph.Activities.Count;
        return numbered ? int.Parse(word.AsSpan(1))
            : campaign.Graph.TryFind(word, out int index) ? index
            : throw new SwarmException(
                ErrorCode.UnknownActivity,
                $"campaign {campaign.Graph.Id} has no activity '{Printable.Of(word, 60)}'"
                + $"{Hint(word, campaign.Graph.Activities.Select(activity => activity.Name))}; "
                + $"'swarm campaign show {campaign.Graph.Id}' lists them");
    }

    private static IEnumerable<string> NamesOf(CoreReading reading) =>
        reading.Campaigns.SelectMany(id => new[] { reading.Find(id)!.Graph.Name, id.Text });

    private static string Hint(string word, IEnumerable<string> known) =>
        EditDistance.Nearest(word, known.Take(MaxCompared)) is { } meant
            ? $"; did you mean '{Printable.Of(meant, 60)}'?" : "";
}
