using System.Collections;

namespace Swarm.Model;

/// <summary>A copy-on-write list: a fork shares all pages that it does not change.</summary>
/// <remarks>A list must not change once it has a fork. Any thread may then read and fork it.</remarks>
internal sealed class ForkingList<T> : IReadOnlyList<T>
{
    private const int PageSize = 256;

    private readonly T[] _original;
    private readonly T[]?[] _inherited;
    private T[]?[] _pages = [];

    /// <summary>A list of these items. It never writes to the array.</summary>
    internal ForkingList(T[] items) => (_original, _inherited, Count) = (items, [], items.Length);

    private ForkingList(ForkingList<T> parent, int count)
    {
        (_original, _inherited, Count) = (parent._original, parent._pages, count);
        _pages = [.. _inherited];
    }

    /// <inheritdoc/>
    public int Count { get; }

    /// <inheritdoc/>
    public T this[int index]
    {
        get
        {
            ArgumentOutOfRangeException.ThrowIfGreaterThanOrEqual((uint)index, (uint)Count, nameof(index));
            (int number, int offset) = (index / PageSize, index % PageSize);
            return number < _pages.Length && _pages[number] is { } page && offset < page.Length ? page[offset]
                : index < _original.Length ? _original[index] : default!;
        }

        set => OwnPage(index / PageSize)[index % PageSize] = value;
    }

    /// <summary>A list with the same items, and then default values up to this count.</summary>
    internal ForkingList<T> Fork(int count) => new(this, count);

    /// <summary>A list with the same items, and then these.</summary>
    internal ForkingList<T> Fork(IReadOnlyList<T> added)
    {
        ForkingList<T> fork = Fork(Count + added.Count);
        for (int i = 0; i < added.Count; i++)
        {
            fork[Count + i] = added[i];
        }

        return fork;
    }

    /// <inheritdoc/>
    public IEnumerator<T> GetEnumerator()
    {
        for (int i = 0; i < Count; i++)
        {
            yield return this[i];
        }
    }

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

    private T[] OwnPage(int number)
    {
        if (number >= _pages.Length)
        {
            Array.Resize(ref _pages, (Count + PageSize - 1) / PageSize);
        }

        if (_pages[number] is { } page && (number >= _inherited.Length || page != _inherited[number]))
        {
            return page;
        }

        T[] own = new T[Math.Min(PageSize, Count - (number * PageSize))];
        for (int i = 0; i < own.Length; i++)
        {
            own[i] = this[(number * PageSize) + i];
        }

        return _pages[number] = own;
    }
}
