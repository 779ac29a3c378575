using Google.Protobuf.Collections;

namespace Swarm.Agent.Wire;

/// <summary>
/// The columnar encoding of a list of attempts: a table of campaign ids and, for each row, its index in that table, the
/// activity index and the attempt. In the usual case of one campaign, the first column is omitted.
/// </summary>
/// <param name="Campaigns">The table.</param>
/// <param name="Campaign">Each row's index in the table; empty if there is only one campaign.</param>
/// <param name="Index">Each row's activity index.</param>
/// <param name="Attempt">Each row's attempt.</param>
internal readonly record struct ActivityColumns(
    RepeatedField<string> Campaigns,
    RepeatedField<int> Campaign,
    RepeatedField<int> Index,
    RepeatedField<int> Attempt)
{
    /// <summary>The number of rows.</summary>
    internal int Count => Index.Count;

    /// <summary>Writes rows into empty columns.</summary>
    internal void Write<T>(IReadOnlyList<T> rows, Func<T, (ActivityId Activity, Attempt Attempt)> of)
    {
        Dictionary<CampaignId, int> indexes = [];
        int[] campaign = new int[rows.Count];
        for (int i = 0; i < campaign.Length; i++)
        {
            (ActivityId activity, Attempt attempt) = of(rows[i]);
            campaign[i] = IndexOf(activity.Campaign, indexes, Campaigns);
            Index.Add(activity.Index);
            Attempt.Add(attempt.Number);
        }

        if (indexes.Count > 1)
        {
            Campaign.AddRange(campaign);
        }
    }

    /// <summary>Reads the rows.</summary>
    /// <exception cref="FormatException">The columns differ in length, or a number is out of range.</exception>
    internal (ActivityId Activity, Attempt Attempt)[] Read()
    {
        CampaignId[] campaigns = ReadTable(Campaigns);
        WireCheck.Columns(Count, Attempt.Count);
        if (Campaign.Count > 0)
        {
            WireCheck.Columns(Count, Campaign.Count);
        }

        (ActivityId, Attempt)[] rows = new (ActivityId, Attempt)[Count];
        for (int i = 0; i < rows.Length; i++)
        {
            CampaignId campaign = At(campaigns, Campaign.Count > 0 ? Campaign[i] : 0);
            ActivityId activity = new(campaign, WireCheck.NonNegative(Index[i], "an activity's index"));
            rows[i] = (activity, WireCheck.Attempt(Attempt[i]));
        }

        return rows;
    }

    /// <summary>A campaign's index in a table, adding it if it is new.</summary>
    internal static int IndexOf(CampaignId campaign, Dictionary<CampaignId, int> indexes, RepeatedField<string> table)
    {
        if (!indexes.TryGetValue(campaign, out int position))
        {
            position = table.Count;
            indexes.Add(campaign, position);
            table.Add(campaign.Text);
        }

        return position;
    }

    /// <summary>Reads a table of campaign ids.</summary>
    /// <exception cref="FormatException">An id is invalid.</exception>
    internal static CampaignId[] ReadTable(RepeatedField<string> table) => [.. table.Select(CampaignId.Parse)];

    /// <summary>A table's element at an index.</summary>
    /// <exception cref="FormatException">The index is out of range.</exception>
    internal static T At<T>(T[] table, int position) =>
        (uint)position < (uint)table.Length
            ? table[position]
            : throw new FormatException($"a row points to index {position} of a table of {table.Length}");
}
