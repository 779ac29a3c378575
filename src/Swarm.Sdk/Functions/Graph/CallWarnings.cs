using System.Reflection;
using System.Text;
using System.Text.Json;
using Swarm.Sdk.Authoring;
using Swarm.Sdk.Functions.Code;

namespace Swarm.Sdk.Functions.Graph;

/// <summary>Finds the files and variables that a function would find in the program, but not where it runs.</summary>
/// <param name="warnings">Receives at most one warning about the files of each function.</param>
internal sealed class CallWarnings(List<string> warnings)
{
    private const int MaxWarnings = 5;
    private const int MaxLookups = 10_000;
    private const int MaxBundledBytes = 1 << 20;
    private const int MaxTextLength = 4096;

    // A path may be a word of a command or of a connection string.
    private static readonly char[] s_separators = [' ', '\n', '=', ';', ',', '"', '\'', '<', '>', '|'];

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
    internal void Check(Activity call, CodeReach reach, string[] values)
    {
        bool isFirst = !_uses.TryGetValue(reach, out FileUse? use);
        (string Text, MemberInfo? Next)[] literals = isFirst ? [.. LiteralsOf(reach)] : [];
        foreach ((string name, _) in literals.Where(one =>
            one.Next is { Name: nameof(Environment.GetEnvironmentVariable) } && IsOnlyHere(one.Text, call)).Take(1))
        {
            Warn(call, $"reads the variable {Printable.Of(name)}, but functions do not get the variables of your "
                + "shell; read it outside the function");
        }

        if ((use = isFirst ? _uses[reach] = new(reach) : use) is null)
        {
            return;
        }

        string? path = literals.Select(one => one.Text)
            .Where(text => text is not ['/', ..] || OutsidePaths.MayBeData(text))
            .Concat(values.SelectMany(json => TextsIn(Encoding.UTF8.GetBytes(json), reach)))
            .Select(text => FindPath(text, call, use)).FirstOrDefault(found => found is not null);
        if (path is not null || use.Blind is not null)
        {
            _uses[reach] = null;
            Warn(call, path is not null
                ? $"has '{Printable.Of(path)}' as a string, so the file is not sent, and --resume does not notice its "
                    + "changes; pass a UserFile"
                : $"looks for files with {Printable.Of(use.Blind!)}, but does not run in your folder, and gets only "
                    + "the files that it takes or captures; pass a UserFile, or look outside the function");
        }
    }

    private static IEnumerable<(string Text, MemberInfo? Next)> LiteralsOf(CodeReach reach) =>
        from reached in reach.Reached
        from one in reached.Node.Instructions.Index()
        where one.Item.Operand is string
        select ((string)one.Item.Operand,
            reached.Node.Instructions.ElementAtOrDefault(one.Index + 1).Operand as MemberInfo);

    private static bool IsOnlyHere(string variable, Activity call) =>
        Environment.GetEnvironmentVariable(variable) is not null && !call.Draft.Environment.ContainsKey(variable)
        && variable is not ("PATH" or "HOME" or "USER" or "TZ" or "TMPDIR" or "LANG")
        && !variable.StartsWith("SWARM_", StringComparison.Ordinal)
        && !call.Draft.Options.GetValueOrDefault(EnvironmentOptions.Secrets, "")
            .Contains($"{variable}=", StringComparison.Ordinal);

    // The value of a sent file is its staged path. A function that reads nothing by name may have its name as a label.
    private static bool IsDeclared(string path, Activity call, FileUse use) =>
        use.Written.Contains(path) || call.Draft.Outputs.Any(output => output == path || output == $"./{path}")
        || call.Draft.Inputs.Any(one => one.Input.Name is { } name && (RefPath.IsWithin(path, name)
            || (!use.ReadsByName && name.EndsWith($"/{path}", StringComparison.Ordinal))));

    private void Warn(Activity call, string what) =>
        warnings.AddRange(_warnings++ < MaxWarnings ? [$"'{Printable.Of(call.Name, 60)}' {what}"] : []);

    private string? FindPath(string text, Activity call, FileUse use)
    {
        if (text is ['/', ..] && _lookups++ < MaxLookups && File.Exists(text))
        {
            return text;
        }

        string[] words = text.Length > MaxTextLength ? []
            : use.StartsOthers ? [text, .. text.Split(s_separators)] : use.ReadsByName ? [text] : [];
        return Array.Find(words, word => IsHere(word, use.ReadsByName) && !IsDeclared(word, call, use));
    }

    // The rest of a path may be computed, so its first folder is enough.
    private bool IsHere(string path, bool mayBeStart) => path.Split('/') is [var first, .. var rest] && first switch
    {
        "" or "." or ".." => rest is [[_, ..], ..] && (first != "" || OutsidePaths.MayBeData(path))
            && _lookups++ < MaxLookups && (mayBeStart ? Path.Exists(path) : File.Exists(path)),
        _ => Entries.Contains(first) && (mayBeStart || File.Exists(path)),
    };

    // The strings in some JSON, and at the start of the bundled values that it names.
    private List<string> TextsIn(ReadOnlySpan<byte> json, CodeReach reach)
    {
        List<string> texts = [];
        Utf8JsonReader reader = new(json, isFinalBlock: false, new(new JsonReaderOptions { MaxDepth = int.MaxValue }));
        for (bool isBundled = false; reader.Read();)
        {
            if (reader.TokenType == JsonTokenType.String && reader.GetString() is { } text)
            {
                texts.AddRange(isBundled && File.Exists(GeneratedFiles.PathOf(text)) && _read.Add((reach, text))
                    ? TextsIn(ReadStart(GeneratedFiles.PathOf(text)!), reach) : [text]);
            }

            isBundled = reader.TokenType == JsonTokenType.PropertyName && reader.ValueTextEquals("bundled"u8);
        }

        return texts;
    }

    private static byte[] ReadStart(string path)
    {
        using BinaryReader file = new(File.OpenRead(path));
        return file.ReadBytes((int)Math.Min(file.BaseStream.Length, MaxBundledBytes));
    }
}
