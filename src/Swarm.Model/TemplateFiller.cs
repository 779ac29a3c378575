using System.Runtime.CompilerServices;
using System.Text;
using System.Text.RegularExpressions;

namespace Swarm.Model;

/// <summary>Copies the activities of a body for one item: it replaces placeholders and local names.</summary>
/// <remarks>Replay depends on it: a change to its results is a new replicated rule.</remarks>
/// <param name="level">The level of the placeholders to replace.</param>
/// <param name="item">Their values; null to replace none.</param>
/// <param name="rename">Gives an activity's name in the campaign.</param>
/// <param name="charge">Counts the bytes of the copy, and throws once they are too many.</param>
internal sealed partial class TemplateFiller(
    int level, TemplateItem? item, Func<string, string> rename, Action<int> charge)
{
    private const int ActivityBytes = 96;
    private const int TextBytes = 8;

    [GeneratedRegex("(?<=activity://)[A-Za-z0-9%._~-]+")]
    private static partial Regex MentionedActivity { get; }

    /// <exception cref="FormatException">A value does not fit its place.</exception>
    internal ActivitySpec Fill(ActivitySpec spec, string? generator)
    {
        charge(ActivityBytes);
        bool isScript = spec.Options.ContainsKey(Placeholders.ShellOption);
        return spec with
        {
            Name = Name(spec.Name),
            GeneratedBy = generator,
            Plugin = Keep(spec.Plugin),
            Arguments = Each(spec.Arguments, word => isScript ? Keep(word) : Word(word)),
            Options = Each(spec.Options, (key, value) => key == Placeholders.ShellOption ? Keep(value) : Word(value)),
            Environment = Each(spec.Environment, (_, value) => Text(value)),
            Inputs = Each(spec.Inputs, Fill),
            Outputs = Each(spec.Outputs, Fill),
            After = Each(spec.After, Name),
            WorkingDirectory = spec.WorkingDirectory is { } working ? Fill(working) : null,
            OutputDirectory = spec.OutputDirectory is { } output ? Fill(output) : null,
            Limits = Each(spec.Limits, limit => limit with { Name = Text(limit.Name) }),
            Checkpoint = spec.Checkpoint is { } saved ? saved with { Paths = Each(saved.Paths, Text) } : null,
            OptionalOutputs = Each(spec.OptionalOutputs, Fill),
            OutputPatterns = Each(spec.OutputPatterns, pattern => pattern with { Glob = Text(pattern.Glob) }),
            StandardInput = spec.StandardInput is { } stdin ? Text(stdin) : null,
            StandardOutput = spec.StandardOutput is { } stdout ? Text(stdout) : null,
            StandardError = spec.StandardError is { } stderr ? Text(stderr) : null,
            FailurePatterns = Each(spec.FailurePatterns, Keep),
            Metadata = Each(spec.Metadata, (_, value) => Text(value)),
            OutputMetadata = Each(
                spec.OutputMetadata,
                file => new FileMetadata(Text(file.Path), Each(file.Values, (_, value) => Text(value)))),
            Results = Each(spec.Results, saved => new SavedOutput(Text(saved.Output), Text(saved.Path))),
            Hook = spec.Hook is { Target: { } target } hook ? hook with { Target = Name(target) } : spec.Hook,
            Expansion = spec.Expansion is { } nested ? Fill(nested) : null,
        };
    }

    internal ActivityInput Fill(ActivityInput input) => input with
    {
        Ref = Fill(input.Ref),
        Name = Text(input.Name),
        Mirrors = Each(input.Mirrors, mirror => (DataRef.Uri)Fill(mirror)),
    };

    internal DataRef Fill(DataRef reference)
    {
        DataRef filled = reference switch
        {
            DataRef.Output output => output with { Activity = Name(output.Activity), Path = Text(output.Path) },
            DataRef.Relative relative => relative with { Path = Text(relative.Path) },
            DataRef.Folder folder => folder with { Path = Text(folder.Path) },
            DataRef.At at => at with { Path = Text(at.Path) },
            DataRef.Uri uri => uri with { Rest = Text(uri.Rest, value => InUri(uri, value)) },
        };

        // A value such as '../x' or 'hpc://x' must not turn it into another reference.
        return filled == reference ? reference
            : DataRef.Parse(filled.ToString()!) == filled ? filled
            : throw new FormatException($"'{Printable.Of(filled.Redacted, 200)}' is not a plain path");
    }

    private static string InUri(DataRef.Uri uri, string value) =>
        value.Split('/') is var segments && segments.Contains("..")
            ? throw new FormatException($"'{Printable.Of(value, 60)}' would leave its folder")
            : uri.IsWeb ? string.Join('/', segments.Select(Uri.EscapeDataString)) : value;

    private static string Literal(string value) =>
        string.Concat(value.Select(c => c is '*' or '?' or '[' or '\\' ? $"\\{c}" : $"{c}"));

    private static IReadOnlyList<T> Each<T>(IReadOnlyList<T> values, Func<T, T> fill)
        where T : class
    {
        // The copies of a body share the lists that have no placeholder.
        T[]? filled = null;
        for (int i = 0; i < values.Count; i++)
        {
            if (fill(values[i]) is var value && !ReferenceEquals(value, values[i]))
            {
                (filled ??= [.. values])[i] = value;
            }
        }

        return filled ?? values;
    }

    private IReadOnlyDictionary<string, string> Each(
        IReadOnlyDictionary<string, string> pairs, Func<string, string, string> fill) =>
        pairs.Count == 0
            ? pairs
            : pairs.ToDictionary(pair => Keep(pair.Key), pair => fill(pair.Key, pair.Value), StringComparer.Ordinal);

    private Expansion Fill(Expansion nested) => nested with
    {
        Join = Name(nested.Join),
        Previous = Name(nested.Previous),
        Body = nested.Body is { } body ? Fill(body, nested.Level) : null,
        Otherwise = nested.Otherwise is { } otherwise ? Fill(otherwise, nested.Level) : null,
        Bounds = nested.Bounds is { } bounds
            ? bounds with
            {
                Plugins = Each(bounds.Plugins, Keep),
                Placements = Each(bounds.Placements, Keep),
                Data = Each(bounds.Data, Keep),
            }
            : null,
        Separator = Keep(nested.Separator),
        Pattern = nested.Pattern.Length == 0 ? "" : Text(nested.Pattern, Literal),
        Until = nested.Until is { } until
            ? (DataRef.Output)new TemplateFiller(level, item, name => name, charge).Fill(until)
            : null,
        IsDone = false,
        Generated = 0,
        SizeBytes = 0,
    };

    // The names of a nested body stay local until its own generator runs.
    private SubCampaign Fill(SubCampaign body, int nestedLevel)
    {
        HashSet<string> own = [Placeholders.PreviousOf(nestedLevel), .. body.Activities.Select(spec => spec.Name)];
        TemplateFiller inner = new(level, item, name => own.Contains(name) ? name : rename(name), charge);
        return new SubCampaign(
            Each(body.Activities, spec => inner.Fill(spec, spec.GeneratedBy)), Each(body.Results, inner.Fill));
    }

    private string Name(string name) => Keep(rename(name));

    private string Word(string word) => Text(
        !word.Contains("activity://", StringComparison.Ordinal) ? word : MentionedActivity.Replace(
            word,
            match => Uri.UnescapeDataString(match.Value) is var name && rename(name) is var full && full != name
                ? Uri.EscapeDataString(full)
                : match.Value));

    private string Text(string text) => Text(text, value => value);

    // A fan-out fills millions of texts on the event loop, so this makes no Match objects.
    private string Text(string text, Func<string, string> encode)
    {
        Keep(text);
        if (item is null || !text.Contains("%%", StringComparison.Ordinal))
        {
            return text;
        }

        DefaultInterpolatedStringHandler filled = new(text.Length, 1);
        int copied = 0;
        foreach (ValueMatch match in Placeholders.Any.EnumerateMatches(text))
        {
            if (text.AsSpan(match.Index, match.Length) is ['%', '%', char digit, '.', .. var name, '%', '%']
                && digit - '0' == level)
            {
                filled.AppendFormatted(text.AsSpan(copied..match.Index));
                filled.AppendLiteral(Keep(encode(item.ValueOf(name.ToString()))));
                copied = match.Index + match.Length;
            }
        }

        filled.AppendFormatted(text.AsSpan(copied));
        return filled.ToStringAndClear();
    }

    private string Keep(string text)
    {
        charge(TextBytes + Encoding.UTF8.GetByteCount(text));
        return text;
    }
}
