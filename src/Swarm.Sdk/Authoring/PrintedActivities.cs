using System.Text.RegularExpressions;

namespace Swarm.Sdk.Authoring;

/// <summary>
/// Finds plain commands into which an activity was interpolated as if they were steps. Such a string has only the
/// activity's name, so this remembers which activities became text just before each command was added. It is a
/// heuristic for a warning. Thread-safe, because printing an activity must be.
/// </summary>
internal sealed partial class PrintedActivities
{
    private const int MaxWarnings = 3;
    private const string Remedy = "write the command as a step, c.Step(name).Bash($\"…\"), where that reads the files";

    private readonly Lock _lock = new();
    private Dictionary<string, int>? _counts;

    /// <summary>Notes that an activity became text.</summary>
    internal void Add(string name)
    {
        lock (_lock)
        {
            _counts ??= new(StringComparer.Ordinal);
            _counts[name] = _counts.GetValueOrDefault(name) + 1;
        }
    }

    /// <summary>The activities that became text since the last call, other than for a new activity's name.</summary>
    internal string[] Take(string newName)
    {
        lock (_lock)
        {
            Dictionary<string, int>? counts = _counts;
            _counts = null;
            return counts is null ? []
                : [.. counts.Where(one => one.Value > newName.AsSpan().Count(one.Key)).Select(one => one.Key)];
        }
    }

    /// <summary>The warnings for a campaign and its bodies.</summary>
    internal static IEnumerable<string> WarningsFor(Campaign campaign) => ProfileBinder.WithBodies(campaign)
        .Select(activity => WarningFor(activity.Draft)).OfType<string>().Take(MaxWarnings);

    private static string? WarningFor(ActivityDraft draft)
    {
        IReadOnlyList<string> command = draft.Line is { } line ? [line] : draft.Arguments;
        if (command.Any(text => text is not null && ListType().IsMatch(text)))
        {
            return $"the command of '{Printable.Of(draft.Name, 60)}' has the C# type name of a list in place of its "
                + $"items; {Remedy}";
        }

        // A step has the names of the activities that it reads in their paths.
        return draft.Keys is null
            && draft.Printed.FirstOrDefault(name => command.Any(text => HasWord(text, name))) is { } printed
            ? $"the command of '{Printable.Of(draft.Name, 60)}' has the activity '{Printable.Of(printed, 60)}' in "
                + $"braces, which gives only its name there; {Remedy}, or write {{activity.Name}} for the name"
            : null;
    }

    private static bool HasWord(string? text, string word) => text is not null
        && Regex.IsMatch(text, $@"(?<![\w.-]){Regex.Escape(word)}(?![\w.-])", RegexOptions.CultureInvariant);

    // As in Swarm.Sdk.Activity[] and System.Collections.Generic.List`1[Swarm.Sdk.Activity].
    [GeneratedRegex(@"Swarm\.Sdk\.(Activity|Output|Input|UserFile)\[?\]")]
    private static partial Regex ListType();
}
