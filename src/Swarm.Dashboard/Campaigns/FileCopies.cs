using Swarm.Sdk.Views;

namespace Swarm.Dashboard.Campaigns;

/// <summary>The copies of some files that exist now. The log only says where they were made.</summary>
/// <param name="Holders">The agents that hold each file. A file about which nothing is known has no entry.</param>
/// <param name="Problems">Why files could not be listed or located.</param>
public sealed record FileCopies(IReadOnlyDictionary<Digest, string[]> Holders, IReadOnlyList<string> Problems)
{
    internal static FileCopies Unknown { get; } = new(new Dictionary<Digest, string[]>(), []);

    /// <summary>Whether the files are intermediate, so that Swarm removes them on purpose.</summary>
    public bool AreIntermediate { get; init; }

    /// <summary>The files that were located, by the index of the activity that made them.</summary>
    internal IReadOnlyDictionary<int, IReadOnlyList<OutputFile>> Files { get; init; } =
        new Dictionary<int, IReadOnlyList<OutputFile>>();

    /// <summary>The results that are away or lost.</summary>
    internal IReadOnlyList<MissingResult> Missing { get; init; } = [];

    /// <summary>Whether it is known that no running agent holds a file.</summary>
    public bool IsGone(OutputFile file) => !file.IsDirectory && Holders.GetValueOrDefault(file.Digest) is [];

    /// <summary>The missing result that a file belongs to; null if none is known.</summary>
    internal MissingResult? ResultOf(OutputFile file) => Missing.OrderBy(one => one.IsLost).FirstOrDefault(
        one => Files.GetValueOrDefault(one.Index)?.Any(listed => listed.Digest == file.Digest) == true);

    internal static FileCopies Of(IReadOnlyCollection<DataPlaces> places)
    {
        ILookup<Digest, string> agents =
            places.SelectMany(one => one.Locations).ToLookup(copy => copy.Digest, copy => copy.Agent);
        return new FileCopies(
            places.SelectMany(one => one.Files).Select(file => file.Digest).Distinct()
                .ToDictionary(digest => digest, digest => agents[digest].Distinct().Order().ToArray()),
            []);
    }
}
