using System.Buffers;

namespace Swarm.Model;

/// <summary>
/// Groups a campaign's activities for statistics, prediction and display. Activities are of one kind if they use the
/// same plugin and name the same step. Without a step, their names must differ only in a sample's name or number:
/// <c>align-s1</c> and <c>align-s2</c> are <c>align-*</c>, and <c>s1-align</c> to <c>s3-align</c> are <c>s*-align</c>.
/// </summary>
internal sealed class ActivityKinds
{
    // Unless a later word has a digit, a pattern is a guess, which counts only if this many names share it.
    private const int MinSeries = 3;

    private static readonly SearchValues<char> s_separators = SearchValues.Create("-_. :/[(");

    private readonly ForkingList<int> _indexes;
    private readonly ForkingList<(string Name, string Plugin)> _kinds;
    private readonly ForkingMap<(string Name, string Plugin), int> _numbers;

    // How many activities share each guess.
    private readonly ForkingMap<(string Pattern, string Plugin), int> _firstWords;
    private readonly ForkingMap<(string Pattern, string Plugin), int> _lastWords;
    private bool _hasCompletedSeries;

    /// <summary>Groups activities, given the name, plugin and step of each.</summary>
    internal ActivityKinds(int count, Func<int, (string Name, string Plugin)> activity, Func<int, string?>? step = null)
        : this(null, count, activity, step)
    {
    }

    // Appends activities to the known ones.
    private ActivityKinds(
        ActivityKinds? known, int count, Func<int, (string Name, string Plugin)> activity, Func<int, string?>? step)
    {
        string?[] patterns = new string?[count];
        for (int i = 0; i < count; i++)
        {
            patterns[i] = step?.Invoke(i) ?? NumberedPattern(activity(i).Name, i > 0 ? patterns[i - 1] : null);
        }

        _firstWords = AdoptSeries(patterns, activity, FirstWordPattern, known?._firstWords);
        _lastWords = AdoptSeries(patterns, activity, LastWordPattern, known?._lastWords);
        _numbers = known?._numbers.Fork() ?? new();
        int[] indexes = new int[count];
        List<(string Name, string Plugin)> kinds = [];
        (string, string) previous = default;
        for (int i = 0; i < count; i++)
        {
            (string Name, string Plugin) kind = activity(i);
            kind.Name = patterns[i] ?? kind.Name;
            if (i > 0 && kind == previous)
            {
                indexes[i] = indexes[i - 1];
            }
            else if (!_numbers.TryGetValue(kind, out indexes[i]))
            {
                _numbers[kind] = indexes[i] = _numbers.Count;
                kinds.Add(kind);
            }

            previous = kind;
        }

        _indexes = known?._indexes.Fork(indexes) ?? new(indexes);
        _kinds = known?._kinds.Fork(kinds) ?? new([.. kinds]);
    }

    /// <summary>The kinds, in order of their first activity.</summary>
    internal IReadOnlyList<(string Name, string Plugin)> All => _kinds;

    /// <summary>The kinds of a campaign.</summary>
    internal static ActivityKinds Of(CampaignGraph graph) => graph.NamedKinds;

    /// <summary>The kinds of some activities, of which the first may have been grouped already.</summary>
    internal static ActivityKinds Of(IReadOnlyList<ActivitySpec> all, ActivityKinds? known)
    {
        int first = known?._indexes.Count ?? 0;
        ActivityKinds kinds =
            new(known, all.Count - first, i => (all[first + i].Name, all[first + i].Plugin), i => all[first + i].Step);

        // Earlier activities change their kind when the new ones make them a series.
        return kinds._hasCompletedSeries ? Of(all, null) : kinds;
    }

    /// <summary>The index in <see cref="All"/> of an activity's kind.</summary>
    internal int IndexOf(int activity) => _indexes[activity];

    /// <summary>The name of an activity's kind, which users know as its step.</summary>
    internal string NameOf(int activity) => _kinds[_indexes[activity]].Name;

    // Gives the activities without a pattern the guessed one, if enough of them share it.
    private ForkingMap<(string, string), int> AdoptSeries(
        string?[] patterns,
        Func<int, (string Name, string Plugin)> activity,
        Func<string, string?, string?> guess,
        ForkingMap<(string, string), int>? known)
    {
        List<(int Start, int Count, string Pattern, string Plugin)> runs = [];
        string? previous = null;
        for (int i = 0; i < patterns.Length; i++)
        {
            (string name, string plugin) = activity(i);
            string? pattern = patterns[i] is null ? guess(name, previous) : null;
            if (pattern is not null && pattern == previous && runs[^1].Plugin == plugin)
            {
                runs[^1] = runs[^1] with { Count = runs[^1].Count + 1 };
            }
            else if (pattern is not null)
            {
                runs.Add((i, 1, pattern, plugin));
            }

            previous = pattern;
        }

        ForkingMap<(string, string), int> sizes = known?.Fork() ?? new();
        runs.ForEach(run => sizes[(run.Pattern, run.Plugin)] += run.Count);
        foreach ((int start, int count, string pattern, string plugin) in runs)
        {
            if (sizes[(pattern, plugin)] >= MinSeries)
            {
                Array.Fill(patterns, pattern, start, count);
                _hasCompletedSeries |= known?[(pattern, plugin)] is > 0 and < MinSeries;
            }
        }

        return sizes;
    }

    // Everything from the first later word with a digit varies.
    private static string? NumberedPattern(string name, string? previous)
    {
        int end = EndOfFirstWord(name);
        int digit = name.AsSpan(end).IndexOfAnyInRange('0', '9');
        return digit < 0
            ? null : Pattern(name, name.AsSpan(0, end + digit).LastIndexOfAny(s_separators) + 1, name.Length, previous);
    }

    // The digits that end the first word vary.
    private static string? FirstWordPattern(string name, string? previous)
    {
        int end = EndOfFirstWord(name);
        int stem = name.AsSpan(0, end).LastIndexOfAnyExceptInRange('0', '9') + 1;
        return stem == end ? null : Pattern(name, stem, end, previous);
    }

    private static string? LastWordPattern(string name, string? previous) => EndOfFirstWord(name) == name.Length
        ? null : Pattern(name, name.AsSpan().LastIndexOfAny(s_separators) + 1, name.Length, previous);

    private static int EndOfFirstWord(string name) =>
        name.Length > 1 && name.AsSpan(1).IndexOfAny(s_separators) is >= 0 and int at ? at + 1 : name.Length;

    // Consecutive activities are usually alike, so they share one string.
    private static string Pattern(string name, int from, int to, string? previous) =>
        previous?.Length == from + 1 + name.Length - to && previous[from] == '*'
        && previous.AsSpan().StartsWith(name.AsSpan(0, from)) && previous.AsSpan().EndsWith(name.AsSpan(to))
            ? previous : string.Concat(name.AsSpan(0, from), "*", name.AsSpan(to));
}
