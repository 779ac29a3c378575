using System.Text.Json;
using Swarm.Sdk.Functions.Values;

namespace Swarm.Sdk.Functions.Hosting;

/// <summary>
/// Keeps the large captured values of a warm host for its next activities. They are named by their content, and a call
/// that changes one ends the process.
/// </summary>
internal sealed class KeptValues
{
    private const int MaxValues = 16;

    // The least recently used comes first.
    private readonly List<Kept> _kept = [];
    private readonly HashSet<(string, Type)> _seen = [];
    private int _reading;

    /// <summary>Begins to read a function, for the next activity or again.</summary>
    internal void Begin() => _reading++;

    /// <summary>The hash that a kept value had when it was read; null for any other value.</summary>
    internal int? HashOf(object? value, Type type) =>
        _kept.Find(one => ReferenceEquals(one.Value, value) && one.Key.Type == type)?.Hash;

    /// <summary>Gives the value of a captured variable, and reads it only if it is not kept.</summary>
    internal object? Read(JsonElement source, Type type, ValueReader reader)
    {
        (string, Type) key = (source.GetRawText(), type);
        if (!key.Item1.Contains(CallKey.ValuePrefix, StringComparison.Ordinal))
        {
            return Source.Read(source, type, reader);
        }

        // Two variables with equal content are still two objects.
        if (_kept.Find(one => one.Key == key && one.Reading != _reading) is not { } found)
        {
            return Load(source, key, reader);
        }

        _kept.Remove(found);
        _kept.Add(found with { Reading = _reading, IsShared = true });
        found.AddTo(reader.Aliases);
        return found.Value;
    }

    private object? Load(JsonElement source, (string Source, Type Type) key, ValueReader reader)
    {
        // In a loop of calls, each may capture a value of its own.
        _kept.RemoveAll(one => one.Reading != _reading && !one.IsShared);
        bool hasItem = false;
        (object? value, Action<AliasLinker>? addTo) =
            reader.Aliases.Record(() => Source.Read(source, key.Type, reader with { FillItem = Fill }));

        // Files, futures, functions, items and the objects of other values belong to one activity.
        if (!hasItem && addTo is not null && ValueHash.OfData(value, key.Type) is { } hash)
        {
            _kept.Add(new Kept(key, value, hash, addTo, _reading, !_seen.Add(key)));
            _kept.RemoveRange(0, Math.Max(0, _kept.Count - MaxValues));
        }

        return value;

        string Fill(string json)
        {
            string filled = reader.FillItem?.Invoke(json) ?? json;
            hasItem |= filled != json;
            return filled;
        }
    }

    private sealed record Kept(
        (string Source, Type Type) Key, object? Value, int Hash, Action<AliasLinker> AddTo, int Reading, bool IsShared);
}
