namespace Swarm.Formats.Pegasus.Definitions;

/// <summary>Merges read-only dictionaries.</summary>
internal static class Maps
{
    /// <summary>The entries of both; those of the first take precedence.</summary>
    internal static IReadOnlyDictionary<string, T> Merge<T>(
        IReadOnlyDictionary<string, T> upper, IReadOnlyDictionary<string, T> lower) =>
        lower.Count == 0 ? upper
        : upper.Count == 0 ? lower
        : upper.Concat(lower.Where(entry => !upper.ContainsKey(entry.Key))).ToDictionary();
}
