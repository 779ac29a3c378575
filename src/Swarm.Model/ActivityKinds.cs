using System.Runtime.CompilerServices;

namespace Swarm.Model;

/// <summary>
/// Groups a campaign's activities for statistics and display. Activities are of one kind if they use the same plugin
/// and their names differ only in a sample's name or number: <c>align-s1</c> and <c>align-s2</c> are <c>align-*</c>.
/// </summary>
internal sealed class ActivityKinds
{
    // Names without digits, such as align-liver and align-lung, form a series only if there are this many.
    private const int MinSeries = 3;

    private static readonly ConditionalWeakTable<CampaignGraph, ActivityKinds> s_cache = [];
    private static readonly char[] s_separators = ['-', '_', '.', ' ', ':', '/', '[', '('];

    private readonly int[] _indexes;
    private readonly List<(string Name, string Plugin)> _kinds = [];

    private ActivityKinds(IReadOnlyList<ActivitySpec> activities)
    {
        Dictionary<(string, string), int> sizes = [];
        (string? Pattern, bool IsNumbered)[] patterns = [.. activities.Select(spec => PatternOf(spec.Name))];
        for (int i = 0; i < patterns.Length; i++)
        {
            if (patterns[i] is ({ } pattern, false))
            {
                sizes[(pattern, activities[i].Plugin)] = sizes.GetValueOrDefault((pattern, activities[i].Plugin)) + 1;
            }
        }

        Dictionary<(string, string), int> known = [];
        _indexes = new int[patterns.Length];
        for (int i = 0; i < patterns.Length; i++)
        {
            (string? pattern, bool isNumbered) = patterns[i];
            string plugin = activities[i].Plugin;
            (string, string) kind =
                (pattern is not null && (isNumbered || sizes[(pattern, plugin)] >= MinSeries)
                    ? pattern : activities[i].Name, plugin);
            if (!known.TryGetValue(kind, out _indexes[i]))
            {
                known[kind] = _indexes[i] = _kinds.Count;
                _kinds.Add(kind);
            }
        }
    }

    /// <summary>The kinds, in order of their first activity.</summary>
    internal IReadOnlyList<(string Name, string Plugin)> All => _kinds;

    /// <summary>The kinds of a campaign, computed once.</summary>
    internal static ActivityKinds Of(CampaignGraph graph) => s_cache.GetValue(graph, key => new(key.Activities));

    /// <summary>The index in <see cref="All"/> of an activity's kind.</summary>
    internal int IndexOf(int activity) => _indexes[activity];

    // Everything from the first later word with a digit varies; without one, the trailing digits or the last word do.
    private static (string? Pattern, bool IsNumbered) PatternOf(string name)
    {
        int firstSeparator = name.Length < 2 ? -1 : name.IndexOfAny(s_separators, 1);
        int digit = firstSeparator < 0 ? -1 : name.AsSpan(firstSeparator).IndexOfAnyInRange('0', '9');
        if (digit >= 0)
        {
            return (string.Concat(name.AsSpan(0, name.LastIndexOfAny(s_separators, firstSeparator + digit) + 1), "*"),
                true);
        }

        int stem = name.AsSpan().LastIndexOfAnyExceptInRange('0', '9') + 1;
        return firstSeparator >= 0 ? (string.Concat(name.AsSpan(0, name.LastIndexOfAny(s_separators) + 1), "*"), false)
            : stem < name.Length ? (string.Concat(name.AsSpan(0, stem), "*"), false)
            : (null, false);
    }
}
