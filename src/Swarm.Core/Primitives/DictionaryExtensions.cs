namespace Swarm.Core.Primitives;

/// <summary>Operations that the dictionaries of the base library lack.</summary>
internal static class DictionaryExtensions
{
    internal static void RemoveWhere<TKey, TValue>(
        this IDictionary<TKey, TValue> entries, Func<TKey, TValue, bool> match)
    {
        foreach ((TKey key, _) in entries.Where(entry => match(entry.Key, entry.Value)).ToArray())
        {
            entries.Remove(key);
        }
    }
}
