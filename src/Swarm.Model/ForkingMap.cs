using System.Collections.Immutable;
using System.Diagnostics.CodeAnalysis;

namespace Swarm.Model;

/// <summary>A dictionary whose fork shares its entries. Without forks it is as fast as a plain one.</summary>
/// <remarks>A map must not change once it has a fork. Any thread may then read and fork it.</remarks>
internal sealed class ForkingMap<TKey, TValue>(int capacity = 0)
    where TKey : notnull
{
    // Newer layers hide older ones.
    private readonly Dictionary<TKey, TValue> _own = new(capacity);
    private ImmutableDictionary<TKey, TValue>? _recent;
    private Dictionary<TKey, TValue>? _oldest;

    /// <summary>The number of keys.</summary>
    internal int Count { get; private set; }

    /// <summary>The value of a key, or the default value if it has none.</summary>
    [MaybeNull]
    internal TValue this[TKey key]
    {
        get => TryGetValue(key, out TValue? value) ? value : default;
        set
        {
            Count += TryGetValue(key, out _) ? 0 : 1;
            _own[key] = value;
        }
    }

    internal bool TryGetValue(TKey key, [MaybeNullWhen(false)] out TValue value) => _own.TryGetValue(key, out value)
        || _recent?.TryGetValue(key, out value) == true || _oldest?.TryGetValue(key, out value) == true;

    internal bool TryAdd(TKey key, TValue value)
    {
        bool isNew = (_oldest is null || !TryGetValue(key, out _)) && _own.TryAdd(key, value);
        Count += isNew ? 1 : 0;
        return isNew;
    }

    /// <summary>A map with the same entries.</summary>
    internal ForkingMap<TKey, TValue> Fork()
    {
        ForkingMap<TKey, TValue> fork = new() { Count = Count, _oldest = _oldest ?? _own, _recent = _recent };
        if (_oldest is null || _own.Count == 0)
        {
            return fork;
        }

        // The tree is slower and larger. Merging it at a fixed share of the whole costs a constant time for each entry.
        if (_own.Count + (_recent?.Count ?? 0) < _oldest.Count / 8)
        {
            fork._recent = (_recent ?? []).SetItems(_own);
            return fork;
        }

        (fork._oldest, fork._recent) = (ToDictionary(), null);
        return fork;
    }

    /// <summary>A copy of its entries.</summary>
    internal Dictionary<TKey, TValue> ToDictionary()
    {
        Dictionary<TKey, TValue> all = new(_oldest ?? []);
        foreach ((TKey key, TValue value) in _recent?.Concat(_own) ?? _own)
        {
            all[key] = value;
        }

        return all;
    }
}
