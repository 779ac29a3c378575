namespace Swarm.Core.State.History;

/// <summary>
/// The run time and peak memory of each owner's kinds of activity, across campaigns. Campaigns of the same name are
/// preferred, because unrelated campaigns may give different work the same name.
/// </summary>
/// <remarks>It is derived from the log, and it influences bids and automatic limits.</remarks>
internal sealed partial class KindHistory
{
    /// <summary>The most tables. The one that went longest without a run is dropped.</summary>
    internal const int MaxTables = 8_192;

    private readonly Dictionary<Key, LinkedListNode<(Key Key, KindSamples Samples)>> _tables = [];
    private readonly LinkedList<(Key Key, KindSamples Samples)> _byAge = [];

    // Consecutive runs and lookups are usually of one kind, and a lookup hashes four strings.
    private (CampaignGraph Graph, int Kind, KindSamples SameName, KindSamples AnyName)? _added;
    private (CampaignGraph Graph, int Kind, string Owner, KindSamples? Samples)? _found;

    /// <summary>The largest peak memory of any run.</summary>
    internal long MaxMemoryBytes { get; private set; }

    /// <summary>Records a run, with its run time normalized to speed 1.</summary>
    internal void Add(
        string owner, CampaignGraph graph, int index, long micros, long peakMemoryBytes, long inputBytes = 0,
        bool isKilled = false)
    {
        int kind = ActivityKinds.Of(graph).IndexOf(index);
        if (_added is not { } last || last.Graph != graph || last.Kind != kind)
        {
            Key key = KeyOf(owner, graph, kind);
            _added = last = (graph, kind, Touch(key), Touch(key with { Campaign = null }));
            _found = null;
        }

        last.SameName.Add(inputBytes, micros, peakMemoryBytes, isKilled);
        last.AnyName.Add(inputBytes, micros, peakMemoryBytes, isKilled);
        MaxMemoryBytes = Math.Max(MaxMemoryBytes, peakMemoryBytes);
    }

    /// <summary>The recent runs of an activity's kind; null if there are none.</summary>
    internal KindSamples? Of(string owner, CampaignGraph graph, int index) =>
        OfKind(owner, graph, ActivityKinds.Of(graph).IndexOf(index));

    /// <summary>The same for an index into the campaign's kinds.</summary>
    internal KindSamples? OfKind(string owner, CampaignGraph graph, int kind)
    {
        if (_found is not { } last || last.Graph != graph || last.Kind != kind || last.Owner != owner)
        {
            Key key = KeyOf(owner, graph, kind);
            _found = last = (graph, kind, owner,
                (_tables.GetValueOrDefault(key)
                    ?? _tables.GetValueOrDefault(key with { Campaign = null }))?.Value.Samples);
        }

        return last.Samples;
    }

    /// <summary>Drops the references to campaigns, some of which have left memory.</summary>
    internal void ClearCaches() => (_added, _found) = (null, null);

    private static Key KeyOf(string owner, CampaignGraph graph, int kind) =>
        new(owner, graph.Name, ActivityKinds.Of(graph).All[kind]);

    private KindSamples Touch(Key key)
    {
        if (_tables.TryGetValue(key, out LinkedListNode<(Key Key, KindSamples Samples)>? node))
        {
            _byAge.Remove(node);
            _byAge.AddLast(node);
            return node.Value.Samples;
        }

        if (_tables.Count == MaxTables)
        {
            _tables.Remove(_byAge.First!.Value.Key);
            _byAge.RemoveFirst();
        }

        return (_tables[key] = _byAge.AddLast((key, new KindSamples()))).Value.Samples;
    }

    /// <summary>A kind in one owner's campaigns of one name, or of any name if that is null.</summary>
    private readonly record struct Key(string Owner, string? Campaign, (string Name, string Plugin) Kind);
}
