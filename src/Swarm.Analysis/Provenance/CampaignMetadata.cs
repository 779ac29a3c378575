using System.Collections.ObjectModel;

namespace Swarm.Analysis.Provenance;

/// <summary>
/// The metadata of a campaign, its activities and their files. A value stays even if its key may name a secret, so it
/// must be hidden where it is shown.
/// </summary>
/// <param name="Own">The campaign's own values.</param>
/// <param name="Activities">The activities that have values or files with values, by index.</param>
/// <param name="Searched">The number of activities that were read, from the first.</param>
public sealed record CampaignMetadata(
    IReadOnlyDictionary<string, string> Own, IReadOnlyDictionary<int, CampaignMetadata.OfActivity> Activities,
    int Searched)
{
    public static CampaignMetadata None { get; } =
        new(ReadOnlyDictionary<string, string>.Empty, ReadOnlyDictionary<int, OfActivity>.Empty, 0);

    /// <summary>Whether an activity has a value: its own, or else its campaign's, or on one of its files.</summary>
    public bool Has(int index, string key, string value)
    {
        OfActivity? activity = Activities.GetValueOrDefault(index);
        return index < Searched
            && ((activity?.Own.GetValueOrDefault(key) ?? Own.GetValueOrDefault(key)) == value
                || (activity?.Files.Any(file => file.Own.GetValueOrDefault(key) == value) ?? false));
    }

    /// <summary>An activity's own values, and its files that have values.</summary>
    public sealed record OfActivity(IReadOnlyDictionary<string, string> Own, IReadOnlyList<OfFile> Files);

    /// <summary>The values of an input or output, including those of its folders.</summary>
    public sealed record OfFile(string Path, bool IsInput, IReadOnlyDictionary<string, string> Own);
}
