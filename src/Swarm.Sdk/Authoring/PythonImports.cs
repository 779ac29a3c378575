using System.Text.RegularExpressions;

namespace Swarm.Sdk.Authoring;

/// <summary>
/// Makes the modules and packages that a bundled Python script imports from its own folder inputs of its activity,
/// beside the staged script. It reads the import statements, so it does not find a name that is computed.
/// </summary>
internal sealed partial class PythonImports(CampaignFolder folder, IReadOnlyList<ActivitySpec> campaign)
{
    private const string Extension = ".py";
    private const int MaxSourceBytes = 16 << 20;

    private readonly Dictionary<string, SortedSet<string>> _imports = new(StringComparer.Ordinal);

    private ILookup<string, ActivitySpec> Producers =>
        field ??= campaign.SelectMany(one => one.WithBodies()).ToLookup(one => one.Name, StringComparer.Ordinal);

    /// <summary>The activity, and those in its bodies, with the files that their scripts import.</summary>
    internal ActivitySpec AddTo(ActivitySpec activity)
    {
        if (activity.Expansion is { } block)
        {
            return activity with
            {
                Expansion = block with { Body = AddTo(block.Body), Otherwise = AddTo(block.Otherwise) },
            };
        }

        if (FunctionCalls.IsPython(activity.Arguments) && activity.Service?.IsCall != true)
        {
            (string home, string module) = ModuleOf(activity.Arguments[1].Split(':')[0]);
            activity = WithFiles(activity, home, home, ImportsOf($"{home}:{module}", home, [module]));
        }

        foreach (ActivityInput script in activity.Inputs)
        {
            if (script.Ref is DataRef.Relative { Path: var path } && path.EndsWith(Extension, StringComparison.Ordinal)
                && (script.Executable || IsRunBy(activity, script.Name)) && ImportsOf(path) is { Count: > 0 } files)
            {
                activity = WithFiles(activity, FolderOf(path), FolderOf(script.Name), files);
            }
        }

        return activity;
    }

    // Another .py file may be data, and its neighbours must not appear in the workspace.
    private static bool IsRunBy(ActivitySpec activity, string name)
    {
        string command = string.Join(' ', activity.Arguments.Concat(activity.Options.Values));
        return !FunctionCalls.IsPython(activity.Arguments)
            && command.IndexOf("python", StringComparison.Ordinal) is >= 0 and int interpreter
            && command.IndexOf(name, interpreter, StringComparison.Ordinal) >= 0;
    }

    private static string FolderOf(string path) => path[..Math.Max(0, path.LastIndexOf('/'))];

    private static IEnumerable<string> ModulesIn(string source)
    {
        foreach (Match statement in Import().Matches(source))
        {
            string from = statement.Groups["from"].Value;
            foreach (Match name in Name().Matches(statement.Groups["names"].Value))
            {
                yield return from.Length > 0 ? $"{from}.{name.Groups[1].Value}" : name.Groups[1].Value;
            }
        }
    }

    [GeneratedRegex(
        @"(?:^|[;:])[ \t]*(?:from[ \t]+(?<from>\w[\w.]*)[ \t]+)?import\b[ \t]*"
            + @"(?:\((?<names>[^)]*)|(?<names>(?:\\\r?\n|[^#;\n])*))",
        RegexOptions.Multiline)]
    private static partial Regex Import();

    [GeneratedRegex(@"(?:^|,)[\s\\]*(\w[\w.]*|\*)", RegexOptions.Multiline)]
    private static partial Regex Name();

    private SubCampaign? AddTo(SubCampaign? body) =>
        body is null ? null : body with { Activities = [.. body.Activities.Select(AddTo)] };

    // What the author has put under a name, or what the activity writes there, takes precedence.
    private ActivitySpec WithFiles(ActivitySpec activity, string from, string to, SortedSet<string> files)
    {
        string[] taken =
        [
            .. activity.Inputs.Select(input => input.Name).Where(name => name.Length > 0),
            .. activity.Inputs.Where(input => input.Name.Length == 0).Select(input => input.Ref)
                .OfType<DataRef.Output>().SelectMany(output => Producers[output.Activity]).Append(activity)
                .SelectMany(writer => writer.Outputs).Select(output => output.BaseName),
        ];
        IEnumerable<ActivityInput> added = files
            .Select(file => new ActivityInput(new DataRef.Relative(RefPath.Join(from, file)), RefPath.Join(to, file)))
            .Where(input => !taken.Any(name => RefPath.IsWithin(input.Name, name)));
        return activity with { Inputs = [.. activity.Inputs, .. added] };
    }

    // The folder from which Python imports the file or module of a function, and the name that it has there.
    private (string Home, string Module) ModuleOf(string target)
    {
        if (!target.EndsWith(Extension, StringComparison.Ordinal))
        {
            return ("", target);
        }

        string path = target.StartsWith("./", StringComparison.Ordinal) ? target[2..] : target;
        string home = FolderOf(path);
        while (home.Length > 0 && File.Exists(Path.Combine(folder.Resolve(home), "__init__.py")))
        {
            home = FolderOf(home);
        }

        return (home, path[home.Length..^Extension.Length].TrimStart('/').Replace('/', '.'));
    }

    private SortedSet<string> ImportsOf(string script) => _imports.GetValueOrDefault(script)
        ?? ImportsOf(script, FolderOf(script), ModulesIn(Read(folder.Resolve(script))));

    // The paths are relative to the folder from which the modules are imported.
    private SortedSet<string> ImportsOf(string key, string from, IEnumerable<string> imported)
    {
        if (_imports.TryGetValue(key, out SortedSet<string>? files))
        {
            return files;
        }

        files = _imports[key] = new SortedSet<string>(StringComparer.Ordinal);
        string home = folder.Resolve(from);
        HashSet<string> modules = new(StringComparer.Ordinal);
        Queue<IEnumerable<string>> unread = new([imported]);
        while (unread.TryDequeue(out IEnumerable<string>? names))
        {
            foreach (string file in names.Where(modules.Add).SelectMany(one => FilesOf(one, home)))
            {
                if (RefPath.IsPlain(file) && files.Add(file) && file.EndsWith(Extension, StringComparison.Ordinal))
                {
                    unread.Enqueue(ModulesIn(Read(Path.Combine(home, file))));
                }
            }
        }

        return files;
    }

    // A file that cannot be read is reported when the campaign's files are hashed.
    private static string Read(string path)
    {
        try
        {
            return new FileInfo(path) is { Exists: true, Length: <= MaxSourceBytes } ? File.ReadAllText(path) : "";
        }
        catch (Exception unreadable) when (unreadable is IOException or UnauthorizedAccessException)
        {
            return "";
        }
    }

    // A package comes with its data files. A folder without __init__.py may be anything, so only its modules do.
    private static IEnumerable<string> FilesOf(string module, string home)
    {
        string[] parts = module.Split('.');
        string top = Path.Combine(home, parts[0]);
        bool isPackage = File.Exists(Path.Combine(top, "__init__.py"));
        if (!isPackage && File.Exists(top + Extension))
        {
            return [parts[0] + Extension];
        }

        bool hasModule = Enumerable.Range(1, parts.Length).Select(count => Path.Combine([home, .. parts[..count]]))
            .Any(path => File.Exists(path + Extension) || File.Exists(Path.Combine(path, "__init__.py")));
        return !hasModule ? [] : Directory
            .EnumerateFiles(
                top, isPackage ? "*" : $"*{Extension}", new EnumerationOptions { RecurseSubdirectories = true })
            .Select(file => Path.GetRelativePath(home, file).Replace(Path.DirectorySeparatorChar, '/'))
            .Where(file => !file.Contains("/__pycache__/", StringComparison.Ordinal) && File.Exists($"{home}/{file}"));
    }
}
