using System.Runtime.CompilerServices;

namespace Swarm.Agent.Staging.Outputs;

/// <summary>Finds the activities of a campaign that publish at, above or below a path or URL.</summary>
internal sealed class DestinationIndex
{
    private static readonly ConditionalWeakTable<CampaignGraph, DestinationIndex> s_indexes = [];

    private readonly ILookup<string, (int Activity, DataRef Output)> _at;
    private readonly ILookup<string, (int Activity, DataRef Output)> _below;
    private readonly bool _mayGrow;

    private DestinationIndex(CampaignGraph graph)
    {
        (int Activity, DataRef Output)[] all =
            [.. graph.Publishers.SelectMany(i => DestinationsOf(graph.Activities[i]).Select(output => (i, output)))];
        _at = all.ToLookup(one => KeyOf(one.Output), StringComparer.Ordinal);
        _below = all.SelectMany(one => FoldersOf(KeyOf(one.Output)).Select(folder => (Folder: folder, Entry: one)))
            .ToLookup(one => one.Folder, one => one.Entry, StringComparer.Ordinal);
        _mayGrow = graph.Settings.IsOpen || graph.Activities.Any(activity => activity.Expansion is { IsDone: false });
    }

    /// <summary>Whether a generator or a program may still add destinations.</summary>
    internal static bool MayGrow(CampaignGraph graph) => Of(graph)._mayGrow;

    /// <summary>The outputs that an activity publishes outside its campaign's folder.</summary>
    internal static IEnumerable<DataRef> DestinationsOf(ActivitySpec spec) =>
        spec.IsIntermediate && !spec.Outputs.Any(output => output is DataRef.Uri)
            ? [] : spec.Outputs.Where(output => output is DataRef.At or DataRef.Uri);

    /// <summary>A destination's URL, or its path below the root of whichever agent it names.</summary>
    internal static string KeyOf(DataRef output) =>
        output is DataRef.Uri uri ? $"{uri.Scheme}://{uri.Rest.TrimEnd('/')}" : ((DataRef.At)output).Path;

    /// <summary>The digests of the files that a manifest puts at a destination, by their keys.</summary>
    internal static IEnumerable<(string Key, Digest Digest)> FilesOf(DataRef output, IEnumerable<OutputFile> files)
    {
        (string key, string name) = (KeyOf(output), output.BaseName);
        return files.Where(file => !file.IsDirectory && RefPath.IsWithin(file.Path, name))
            .Select(file => (key + file.Path[name.Length..], file.Digest));
    }

    /// <summary>The destinations that overlap one, including itself.</summary>
    internal static IEnumerable<(int Activity, DataRef Output)> Around(CampaignGraph graph, DataRef output)
    {
        DestinationIndex index = Of(graph);
        string key = KeyOf(output);
        return FoldersOf(key).Append(key).SelectMany(path => index._at[path]).Concat(index._below[key]);
    }

    private static DestinationIndex Of(CampaignGraph graph) => s_indexes.GetValue(graph, one => new(one));

    private static IEnumerable<string> FoldersOf(string key)
    {
        for (int slash = key.IndexOf('/'); slash >= 0; slash = key.IndexOf('/', slash + 1))
        {
            yield return key[..slash];
        }
    }
}
