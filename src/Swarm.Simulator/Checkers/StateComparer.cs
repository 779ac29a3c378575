using System.Collections;
using System.Reflection;
using Swarm.Core;
using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.Settings;
using Swarm.Core.State;
using Swarm.Core.State.History;
using Swarm.Core.State.Ledger;

namespace Swarm.Simulation.Checkers;

/// <summary>
/// Loads a snapshot and compares the result, field by field, with the state that it was taken of. So a field that a
/// snapshot leaves out is found even if no schedule happens to depend on it.
/// </summary>
internal sealed class StateComparer
{
    private const BindingFlags Fields = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic;

    /// <summary>
    /// What is local, a cache, or in an order that does not matter. A snapshot need not restore it.
    /// </summary>
    private static readonly HashSet<string> s_ignored =
    [
        "ReplicatedState.Policy", "ReplicatedState.Clock", "CampaignLedger._policy", "RingState._current",
        "RingState.Previous", "RingMap._parents", "Roster._candidates", "CommitteeCache._committees",
        "KindHistory._added", "KindHistory._found", "KindHistory._tables", "AgentPerformanceTracker._lastStart",
        "AgentPerformanceTracker.settings", "ReadySet._fresh", "ReadySet._isFreshComplete", "ReadySet._added",
        "ReadySet.Override", "ReadyQueue._order", "FairShareTable._changes",
        "Group.Sample", "ReuseRecord.BundledDigests", "DeadlineGroup._expected", "SampleWindow._model",
        "CampaignGraph._bytesBefore",

        // Only the agent that makes an append reads them, to check it.
        "CampaignGraph.Latest", "CampaignGraph.LatestFiles",

        // The keys of the ready set and of the deadline table have it, where it is in use.
        "ActivityRecord._urgencyOrDeadline",
    ];

    private readonly HashSet<object> _visited = new(ReferenceEqualityComparer.Instance);

    /// <summary>The path of the first field that differs, or null.</summary>
    internal static string? Compare(AgentCore core, StateImage image, CoreSettings settings)
    {
        ReplicatedState loaded = new(settings);
        loaded.Load(image with { Catalog = [.. image.Catalog.Select(page => CatalogPage.Decode(page.Encode()))] });
        return Compare((ReplicatedState)typeof(AgentCore).GetField("_state", Fields)!.GetValue(core)!, loaded);
    }

    /// <summary>The path of the first field that differs, or null.</summary>
    internal static string? Compare(ReplicatedState original, ReplicatedState loaded) =>
        new StateComparer().Differ(original, loaded);

    private static object? Normalize(object? value) => value switch
    {
        ReadOnlyMemory<byte> bytes => bytes.ToArray(),
        CatalogPage page => page.Headers,
        SortedReadyList ready => ready.All,
        MovingMedian median => Saved(median),

        // A graph that has grown stores the same content in layers.
        AdjacencyList edges => Enumerable.Range(0, edges.Count).Select(node => edges.Of(node).ToArray()),
        not null when value.GetType().Name == typeof(ForkingMap<,>).Name =>
            value.GetType().GetMethod(nameof(ForkingMap<,>.ToDictionary), Fields)!.Invoke(value, null),
        _ => value,
    };

    private static object[] Saved(MovingMedian median)
    {
        SnapshotWriter to = new();
        median.Save(to);
        return [median.Count, median.Median, to.Written];
    }

    private string? Differ(object? one, object? other)
    {
        (one, other) = (Normalize(one), Normalize(other));
        if (ReferenceEquals(one, other) || one is Delegate)
        {
            return null;
        }

        if (one is null || other is null || one is string or Enum or Int128 || one.GetType().IsPrimitive)
        {
            return Equals(one, other) ? null : $": {one ?? "null"} became {other ?? "null"}";
        }

        return (one, other) switch
        {
            (IDictionary entries, IDictionary others) => entries.Count != others.Count ? ": the count" : entries.Keys
                .Cast<object>().Select(key => Below($"[{key}]", entries[key], others[key])).FirstOrDefault(IsFound),
            (IEnumerable items, IEnumerable others) => DifferItems([.. items], [.. others], one.GetType()),
            _ when !one.GetType().IsValueType && !_visited.Add(other) => null,
            _ => one.GetType().GetFields(Fields)
                .Select(field => DifferField(field, one, other)).FirstOrDefault(IsFound),
        };
    }

    private string? DifferItems(object?[] items, object?[] others, Type type) =>
        items.Length != others.Length ? ": the count"
        : type.Name == typeof(HashSet<>).Name ? (items.ToHashSet().SetEquals(others) ? null : ": the members")
        : items.Select((item, i) => Below($"[{i}]", item, others[i])).FirstOrDefault(IsFound);

    private string? DifferField(FieldInfo field, object one, object other)
    {
        // A property's or a primary constructor's field is named <Name>suffix.
        string name = $"{field.DeclaringType!.Name}.{field.Name.TrimStart('<').Split('>')[0]}";
        return s_ignored.Contains(name) ? null : Below($" {name}", field.GetValue(one), field.GetValue(other));
    }

    private string? Below(string path, object? one, object? other) =>
        Differ(one, other) is { } rest ? path + rest : null;

    private static bool IsFound(string? difference) => difference is not null;
}
