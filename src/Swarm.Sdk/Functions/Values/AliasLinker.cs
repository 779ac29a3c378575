using System.Collections;
using System.Text.Json;

namespace Swarm.Sdk.Functions.Values;

/// <summary>Remembers the values that have been read for one call or result, for references to their objects.</summary>
internal sealed class AliasLinker
{
    private readonly List<(object? Value, Type Type, int Objects)> _values = [];
    private Dictionary<IDictionary, object[]>? _keys;

    // The position of the earliest object that has been asked for; -1 for one in another value.
    private int _earliest;

    /// <summary>All objects in the order of their first tokens. One that is being read may be null.</summary>
    internal List<object?> Objects { get; } = [];

    /// <summary>How many values later ones can refer to.</summary>
    internal int Count => _values.Count;

    /// <summary>The places of a value that its aliases name; null if there is no array of them.</summary>
    internal static Spot? Plan(JsonElement aliases)
    {
        if (aliases.ValueKind != JsonValueKind.Array)
        {
            return null;
        }

        Spot root = new();
        foreach (JsonElement alias in aliases.EnumerateArray())
        {
            (int[] later, int[] first) = (PathOf(alias[0]), PathOf(alias[1]));
            root.Add(later).First = first[0] == later[0] ? root.Add(first) : new Spot { Elsewhere = first };
        }

        return root;
    }

    internal void Add(object? value, Type type) => _values.Add((value, type, Objects.Count));

    /// <summary>The object at a path in a value that has been read.</summary>
    internal object Find(int[] path)
    {
        _earliest = -1;
        return path.Skip(1).Aggregate(
            _values.Where(one => ValueContracts.MayHaveIdentity(one.Type)).ElementAt(path[0]).Value!, PartOf);
    }

    /// <summary>The object at a position among <see cref="Objects"/>, for a reference to it.</summary>
    internal object? Follow(int position)
    {
        _earliest = Math.Min(_earliest, position);
        return Objects[position];
    }

    /// <summary>
    /// Reads the next value, and also returns what adds it to the linker of another call. That is null if the value
    /// shares an object with an earlier one.
    /// </summary>
    internal (object? Value, Action<AliasLinker>? AddTo) Record(Func<object?> read)
    {
        (int firstValue, int firstObject, int earliest) = (_values.Count, Objects.Count, _earliest);
        _earliest = firstObject;
        object? value = read();
        bool refersBack = _earliest < firstObject;
        _earliest = Math.Min(_earliest, earliest);
        (var values, List<object?> objects) = (_values[firstValue..], Objects[firstObject..]);
        return (value, refersBack ? null : AddTo);

        void AddTo(AliasLinker other)
        {
            int shift = other.Objects.Count - firstObject;
            other._values.AddRange(values.Select(one => one with { Objects = one.Objects + shift }));
            other.Objects.AddRange(objects);
        }
    }

    /// <summary>Forgets all but the first values.</summary>
    internal void Keep(int count)
    {
        int objects = count == 0 ? 0 : _values[count - 1].Objects;
        _values.RemoveRange(count, _values.Count - count);
        Objects.RemoveRange(objects, Objects.Count - objects);
        _keys = count == 0 ? null : _keys;
    }

    private static int[] PathOf(JsonElement path) => [.. path.EnumerateArray().Select(step => step.GetInt32())];

    private object PartOf(object whole, int position) => whole switch
    {
        IList list => list[position]!,
        IDictionary map => map[KeysOf(map)[position]]!,
        _ => Shape.Of(whole.GetType()).Fields[position].Get(whole)!,
    };

    private object[] KeysOf(IDictionary map) =>
        (_keys ??= new(ReferenceEqualityComparer.Instance)).GetValueOrDefault(map)
        ?? (_keys[map] = [.. map.Keys.Cast<object>()]);

    /// <summary>A place in a value that is on the path of an alias.</summary>
    internal sealed class Spot
    {
        private Dictionary<int, Spot>? _parts;

        /// <summary>The place of the object of which this one has a copy; null if it has no copy.</summary>
        internal Spot? First { get; set; }

        /// <summary>Its path if it is in another value of the call.</summary>
        internal int[]? Elsewhere { get; init; }

        /// <summary>What has been read here.</summary>
        internal object? Value { get; set; }

        internal Spot? At(int position) => _parts?.GetValueOrDefault(position);

        internal Spot Add(int[] path) => path.Skip(1).Aggregate(
            this, (spot, position) => spot.At(position) ?? ((spot._parts ??= [])[position] = new Spot()));
    }
}
