using System.Reflection;
using Swarm.Sdk.Authoring;
using Swarm.Sdk.Functions.Code;

namespace Swarm.Sdk.Functions.Graph;

/// <summary>Finds the files, variables and rules that a function has in the program, but not where it runs.</summary>
/// <param name="problems">Receives what would give the function other values than the program has.</param>
/// <param name="warnings">Receives at most one warning about the paths of each function.</param>
internal sealed class CallWarnings(List<CampaignProblem> problems, List<string> warnings)
{
    private const int MaxWarnings = 5;
    private const int MaxLookups = 10_000;
    private const int MaxBundledBytes = 1 << 20;
    private const int MaxTextLength = 4096;

    // Null once a function has its warning.
    private readonly Dictionary<CodeReach, FileUse?> _uses = [];
    private readonly HashSet<(CodeReach, string)> _read = [];
    private int _lookups;
    private int _warnings;

    private HashSet<string> Entries => field ??=
        [.. Directory.EnumerateFileSystemEntries(".", "*", new EnumerationOptions { AttributesToSkip = 0 })
            .Select(entry => Path.GetFileName(entry))];

    /// <param name="call">An activity, with its inputs.</param>
    /// <param name="reach">Its code.</param>
    /// <param name="values">The JSON of its function and its arguments.</param>
    /// <param name="staged">The strings whose files it gets.</param>
    internal void Check(Activity call, CodeReach reach, string[] values, IReadOnlySet<string> staged)
    {
        bool isFirst = !_uses.TryGetValue(reach, out FileUse? use);
        foreach (string name in isFirst ? ShellVariables.ReadBy(reach).Where(one => !IsSetBy(call, one)).Take(1) : [])
        {
            problems.Add(new(
                call.Name,
                $"it reads the variable {Printable.Of(name)}, but functions do not get the variables of your shell",
                "read it outside the function; or, if you mean the agent's value, unset it in your shell"));
        }

        if (isFirst && CallCulture.FindDifference(reach) is { } difference)
        {
            Warn(call, difference);
        }

        if (isFirst && AsksForFileTime(reach) && call.Draft.Inputs.Any(one => Campaign.Read(one.Input)
            is DataRef.Relative bundled && UserFiles.PathOf(bundled.Path) is not null))
        {
            problems.Add(new(
                call.Name,
                "it asks for the time of a file, but gets a copy with other times",
                "pass the time as an argument"));
        }

        if ((use = isFirst ? _uses[reach] = new(reach) : use) is null)
        {
            return;
        }

        string? path = (isFirst ? use.Literals : [])
            .Where(text => text is not ['/', ..] || OutsidePaths.MayBeData(text))
            .Concat(values.SelectMany(
                json => ValueTexts.In(json, name => _read.Add((reach, name)) ? MaxBundledBytes : 0)))
            .Select(text => FindPath(text, call, use, staged)).FirstOrDefault(found => found is not null);
        if ((path ?? use.FindBlind(staged)) is { } cause)
        {
            _uses[reach] = null;
            Warn(call, path is not null ? $"has '{Printable.Of(path)}' as a string, {AdviceFor(path, use)}"
                : $"looks for files with {Printable.Of(cause)}, but does not run in your folder, and gets only the "
                    + "files that it takes, captures or names; pass a UserFile, or look outside the function");
        }
    }

    private static string AdviceFor(string path, FileUse use)
    {
        const string ToRead = "to read it, pass a UserFile";
        const string ToWrite = "to write it, make a Result(PATH) outside the function and use its Path";
        return (path is ['/', ..] ? "which means that path on the host that runs it; " : "but that is not sent; ")
            + (!use.Writes ? ToRead : use.ReadsByName || use.StartsOthers ? $"{ToRead}; {ToWrite}" : ToWrite);
    }

    private static bool AsksForFileTime(CodeReach reach) =>
        reach.Reached.SelectMany(one => one.Node.Instructions).Select(one => one.Operand).OfType<MethodInfo>().Any(
            one => one.DeclaringType?.Namespace == typeof(File).Namespace && one.ReturnType == typeof(DateTime));

    private static bool IsSetBy(Activity call, string variable) => call.Draft.Environment.ContainsKey(variable)
        || call.Draft.Options.GetValueOrDefault(EnvironmentOptions.Secrets, "")
            .Contains($"{variable}=", StringComparison.Ordinal);

    // The value of a sent file is its staged path. A function that reads nothing by name may have its name as a label.
    private static bool IsDeclared(string path, Activity call, FileUse use) =>
        use.Written.Contains(path) || call.Draft.Outputs.Any(output => output == path || output == $"./{path}")
        || call.Draft.Inputs.Any(one => one.Input.Name is { } name && (RefPath.IsWithin(path, name)
            || (!use.ReadsByName && name.EndsWith($"/{path}", StringComparison.Ordinal))));

    private void Warn(Activity call, string what) =>
        warnings.AddRange(_warnings++ < MaxWarnings ? [$"'{Printable.Of(call.Name, 60)}' {what}"] : []);

    private string? FindPath(string text, Activity call, FileUse use, IReadOnlySet<string> staged)
    {
        if (text is ['/', ..] && _lookups++ < MaxLookups && File.Exists(text))
        {
            return text;
        }

        string[] words = text.Length > MaxTextLength || staged.Contains(text) ? []
            : use.StartsOthers ? FileUse.WordsOf(text) : use.ReadsByName ? [text] : [];
        return Array.Find(
            words,
            word => !staged.Contains(word) && IsHere(word, use.ReadsByName) && !IsDeclared(word, call, use));
    }

    // The rest of a path may be computed, so its first folder is enough.
    private bool IsHere(string path, bool mayBeStart) => path.Split('/') is [var first, .. var rest] && first switch
    {
        "" or "." or ".." => rest is [[_, ..], ..] && (first != "" || OutsidePaths.MayBeData(path))
            && _lookups++ < MaxLookups && (mayBeStart ? Path.Exists(path) : File.Exists(path)),
        _ => Entries.Contains(first) && (mayBeStart || File.Exists(path)),
    };
}
