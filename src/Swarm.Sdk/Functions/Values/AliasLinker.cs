using System.Collections;
using System.Text.Json;

namespace Swarm.Sdk.Functions.Values;

/// <summary>Replaces the copies that an <see cref="AliasFinder"/> has listed by the first of them.</summary>
internal sealed class AliasLinker
{
    private readonly List<object?> _values = [];
    private readonly Dictionary<IDictionary, object[]> _keys = new(ReferenceEqualityComparer.Instance);

    /// <summary>How many values later ones can refer to.</summary>
    internal int Count => _values.Count;

    /// <summary>Adds the next value, and returns it with its aliases, if there is an array of them.</summary>
    internal object? Link(object? value, Type type, JsonElement aliases)
    {
        if (!ValueContracts.MayHaveIdentity(type))
        {
            return value;
        }

        _values.Add(value);
        if (aliases.ValueKind == JsonValueKind.Array)
        {
            foreach (JsonElement alias in aliases.EnumerateArray())
            {
                Replace(_values, PathOf(alias[0]), PathOf(alias[1]).Aggregate((object)_values, PartOf));
            }
        }

        return _values[^1];
    }

    /// <summary>Forgets all but the first values.</summary>
    internal void Keep(int count)
    {
        _values.RemoveRange(count, _values.Count - count);
        _keys.Clear();
    }

    private static int[] PathOf(JsonElement path) => [.. path.EnumerateArray().Select(step => step.GetInt32())];

    private object PartOf(object whole, int position) => whole switch
    {
        IList list => list[position]!,
        IDictionary map => map[KeyAt(map, position)]!,
        _ => ValueContracts.Of(whole.GetType()).Properties[position].Get!(whole)!,
    };

    // Each level is stored again, because a struct is changed in a copy.
    private object Replace(object whole, ReadOnlySpan<int> path, object first)
    {
        object part = path.Length == 1 ? first : Replace(PartOf(whole, path[0]), path[1..], first);
        switch (whole)
        {
            case IList list:
                list[path[0]] = part;
                break;
            case IDictionary map:
                map[KeyAt(map, path[0])] = part;
                break;
            default:
                ValueContracts.Of(whole.GetType()).Properties[path[0]].Set!(whole, part);
                break;
        }

        return whole;
    }

    private object KeyAt(IDictionary map, int position) =>
        (_keys.GetValueOrDefault(map) ?? (_keys[map] = [.. map.Keys.Cast<object>()]))[position];
}
