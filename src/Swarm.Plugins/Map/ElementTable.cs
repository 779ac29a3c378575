using System.Globalization;
using System.Text.RegularExpressions;
using Swarm.Model;

namespace Swarm.Plugins.Map;

/// <summary>
/// The elements of a map: rows of values, with column names that the command uses as placeholders such as
/// <c>{sigma}</c>.
/// </summary>
internal sealed class ElementTable
{
    /// <summary>The options that define the elements.</summary>
    internal static readonly string[] Options = ["each", "count"];

    private const int MaxElements = 1_000_000;
    private const int MaxShownLength = 80;
    private const string Number = "index";

    private static readonly Regex s_placeholder = new(@"\{([^{}\s]+)\}", RegexOptions.Compiled);

    // Braces around anything but an identifier belong to the program, like {} for find.
    private static readonly Regex s_identifier = new(@"^[A-Za-z_][A-Za-z0-9_-]*$", RegexOptions.Compiled);

    private readonly string[] _columns;
    private readonly string[] _rows;

    // Braces in the name of another activity's file are part of that name.
    private readonly string[] _names;

    private ElementTable(string[] columns, string[] rows, int count, string[] names)
    {
        _names = names;
        _columns = columns;
        _rows = rows;
        Count = count;
    }

    /// <summary>Whether an activity has elements.</summary>
    internal static bool IsIn(ActivitySpec activity) => activity.Options.Keys.Any(Options.Contains);

    /// <summary>The number of elements.</summary>
    internal int Count { get; }

    /// <summary>Reads the elements of an activity.</summary>
    /// <param name="activity">The activity.</param>
    /// <param name="problems">Receives one sentence for each problem.</param>
    internal static ElementTable Read(ActivitySpec activity, List<string> problems)
    {
        string[] lines = LinesOf(activity.Options.GetValueOrDefault("each", ""));
        string[] columns = lines.Length > 0 ? lines[0].Split('\t') : [];
        string[] rows = lines.Length > 0 ? lines[1..] : [];
        int count = rows.Length;
        if (activity.Options.TryGetValue("count", out string? text)
            && (lines.Length > 0 || !int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out count)))
        {
            problems.Add("the option count must be a number, and cannot be combined with the option each");
            count = 1;
        }

        if (count is < 1 or > MaxElements)
        {
            problems.Add($"it has {count} elements; give it 1 to {MaxElements} with .ForEach(…)");
        }

        int uneven = Array.FindIndex(rows, row => row.Count(c => c == '\t') != columns.Length - 1);
        if (uneven >= 0)
        {
            problems.Add($"element {uneven} does not have one value for each of {string.Join(", ", columns)}");
        }

        string[] names =
        [
            .. activity.Inputs.Where(input => input.Ref is DataRef.Output && input.Name.Contains('{'))
                .SelectMany(input => new[] { "/" + input.Name, input.Ref.ToString() }),
        ];
        string[] unknown =
        [
            .. activity.Arguments
                .SelectMany(word => s_placeholder.Matches(word).Where(match => !IsInName(word, match, names)))
                .Select(match => match.Groups[1].Value)
                .Where(name => name != Number && !columns.Contains(name) && s_identifier.IsMatch(name)).Distinct(),
        ];
        if (unknown.Length > 0)
        {
            problems.Add(
                $"its command uses {{{string.Join("}, {", unknown)}}}; its elements have "
                + $"{{{string.Join("}, {", columns.Append(Number).Distinct())}}}");
        }

        return new ElementTable(columns, rows, count, names);
    }

    /// <summary>Substitutes an element's values into the arguments.</summary>
    internal string[] Fill(IReadOnlyList<string> arguments, int index)
    {
        string[] values = _rows.Length > 0 ? _rows[index].Split('\t') : [];
        return
        [
            .. arguments.Select(word => !word.Contains('{') ? word : s_placeholder.Replace(word, match =>
                IsInName(word, match, _names) ? match.Value
                    : Array.IndexOf(_columns, match.Groups[1].Value) is var column and >= 0 ? values[column]
                    : match.Groups[1].Value == Number ? index.ToString(CultureInfo.InvariantCulture)
                    : match.Value)),
        ];
    }

    /// <summary>Names the elements of an activity in messages: by their index, and by their values if any.</summary>
    internal static Func<int, string> NamesOf(ActivitySpec activity)
    {
        ElementTable table = Read(activity, []);
        return index => index >= table._rows.Length ? $"{index}"
            : $"{index} [{string.Join(", ", table._columns.Zip(table._rows[index].Split('\t'), Describe))}]";

        static string Describe(string column, string value) =>
            Printable.Of($"{column}={ExportRedactor.Metadata(column, value)}", MaxShownLength);
    }

    private static bool IsInName(string word, Match match, string[] names) =>
        names.Any(name => word.LastIndexOf(name, StringComparison.Ordinal) is >= 0 and int at
            && at <= match.Index && match.Index < at + name.Length);

    // An empty line is an empty value. The last line may end like the others, as it does in a file.
    private static string[] LinesOf(string table) =>
        table.Length == 0 ? [] : (table.EndsWith('\n') ? table[..^1] : table).Split('\n');
}
