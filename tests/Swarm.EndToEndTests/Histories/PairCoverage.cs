namespace Swarm.EndToEndTests.Histories;

/// <summary>Which pairs of features have occurred in one history that passed.</summary>
internal sealed class PairCoverage(IReadOnlyList<Feature> features)
{
    private readonly HashSet<(string, string)> _pairs = [];

    internal void Add(IReadOnlyList<Part> parts) =>
        _pairs.UnionWith(parts.SelectMany(one => parts.Select(other => (one.Feature, other.Feature))));

    /// <summary>The total, and a matrix with a row and a column for each feature.</summary>
    internal IEnumerable<string> Report()
    {
        string[] names = [.. features.Select(feature => feature.Name)];
        int covered = names.Sum(one => names.Count(other => one != other && _pairs.Contains((one, other)))) / 2;
        yield return $"{covered} of {names.Length * (names.Length - 1) / 2} pairs of features are covered (#):";
        yield return $"{"",21}{string.Concat(names.Select((_, index) => (index + 1) % 10))}";
        foreach ((int index, string one) in names.Index())
        {
            IEnumerable<char> cells = names.Take(index + 1).Select(other => _pairs.Contains((one, other)) ? '#' : '.');
            yield return $"{index + 1,2} {one,-18}{string.Concat(cells)}";
        }
    }
}
