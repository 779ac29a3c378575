using System.Collections;
using System.Text.Json;

namespace Swarm.Sdk.Functions.Values;

/// <summary>Replaces the copies that an <see cref="AliasFinder"/> has listed by the first of them.</summary>
internal sealed class AliasLinker
{
    private readonly List<object?> _values = [];
    private readonly Dictionary<IDictionary, object[]> _keys = new(ReferenceEqualityComparer.Instance);
    private bool _refersBack;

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
                _refersBack |= alias[0][0].GetInt32() != alias[1][0].GetInt32();
                Replace(_values, PathOf(alias[0]), PathOf(alias[1]).Aggregate((object)_values, PartOf));
            }
        }

        return _values[^1];
    }

    /// <summary>
    /// Reads the next value, and also returns what adds it to the linker of another call. That is null if the value
    /// shares an object with an earlier one.
    /// </summary>
    internal (object? Value, Action<AliasLinker>? AddTo) Record(Func<object?> read)
    {
        (int first, _refersBack) = (_values.Count, false);
        object? value = read();
        List<object?> added = _values[first..];
        return (value, _refersBack ? null : other => other._values.AddRange(added));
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
