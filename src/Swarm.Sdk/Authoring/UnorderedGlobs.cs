using System.IO.Enumeration;

namespace Swarm.Sdk.Authoring;

/// <summary>
/// Finds shell scripts whose glob lists numbered inputs as 1, 10, 2. It is a heuristic for a warning, not a shell
/// parser.
/// </summary>
internal static class UnorderedGlobs
{
    private const int MaxWarnings = 3;
    private const int FirstTwoDigits = 10;

    private static readonly char[] s_separators = [.. " \t\n;|&<>()="];

    /// <summary>The warnings for the activities of a campaign, with those of its bodies.</summary>
    internal static IEnumerable<string> WarningsFor(IReadOnlyList<ActivitySpec> activities)
    {
        Lazy<ILookup<string, ActivitySpec>> named = new(() => activities.ToLookup(activity => activity.Name));
        return activities
            .Where(activity => activity.Inputs.Count > 0
                && (activity.Options.ContainsKey(Campaign.ShellOption) || activity.Arguments.Contains("-c")))
            .SelectMany(activity => GlobsOf(activity).Select(glob => WarningFor(activity, glob, named.Value)))
            .OfType<string>().Take(MaxWarnings);
    }

    // A star alone is more often a multiplication.
    private static IEnumerable<string> GlobsOf(ActivitySpec activity) => activity.Arguments
        .Where(script => script.Contains('*'))
        .SelectMany(script => script.Split(s_separators))
        .Where(word => word.Length > 1 && word.Contains('*'))
        .Select(word => string.Concat(word.Where(c => c is not ('"' or '\''))))
        .Select(word => word.StartsWith("./", StringComparison.Ordinal) ? word[2..] : word)
        .Distinct();

    private static string? WarningFor(ActivitySpec reader, string glob, ILookup<string, ActivitySpec> named)
    {
        string where = $"in '{Printable.Of(reader.Name, 60)}', '{Printable.Of(glob, 60)}' lists";
        foreach (ActivityInput input in reader.Inputs)
        {
            if (input.Ref is DataRef.Output { Path: "" } output && HasNumberedFolders(output.Activity, named)
                && Matches(glob, RefPath.Join(input.Name, "2")) && Matches(glob, RefPath.Join(input.Name, "10")))
            {
                return $"{where} line 10 of '{Printable.Of(output.Activity, 60)}' before line 2; add .InOrder() to "
                    + "that ForEachLine";
            }
        }

        string[] paths = [.. reader.Inputs.SelectMany(input => PathsOf(input, named)).Where(one => Matches(glob, one))];
        (string listed, string meant) = paths.Order(StringComparer.Ordinal).Zip(NumericOrder.Of(paths))
            .FirstOrDefault(pair => pair.First != pair.Second);
        return listed is null ? null
            : $"{where} '{Printable.Of(listed, 60)}' before '{Printable.Of(meant, 60)}'; if the order matters, name "
                + "the inputs in the command, or pad their numbers with zeros";
    }

    private static bool HasNumberedFolders(string join, ILookup<string, ActivitySpec> named) =>
        named[join].Any(one => one.Arguments is [Expansion.Gather])
        && named[Expansion.GeneratorOf(join)]
            .Any(one => one.Expansion
                is { Kind: ExpansionKind.EachLine, MaxItems: >= FirstTwoDigits, KeyColumn: null });

    private static IEnumerable<string> PathsOf(ActivityInput input, ILookup<string, ActivitySpec> named) =>
        input is { Name: "", Ref: DataRef.Output output }
            ? named[output.Activity].SelectMany(producer => producer.Outputs).Select(one => one.BaseName)
            : [input.Name];

    // The glob may go on below the path.
    private static bool Matches(string glob, string path)
    {
        (string[] patterns, string[] names) = (glob.Split('/'), path.Split('/'));
        return patterns.Length >= names.Length
            && patterns.Zip(names).All(one => FileSystemName.MatchesSimpleExpression(one.First, one.Second, false));
    }
}
