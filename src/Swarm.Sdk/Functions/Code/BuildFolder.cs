using System.Reflection;
using System.Runtime.InteropServices;
using System.Runtime.Loader;
using System.Text.Json;

namespace Swarm.Sdk.Functions.Code;

/// <summary>
/// The folder of a program that the .NET SDK has built. A package may load any of its files by name, so all are sent
/// but those that only Swarm, the runtime or another platform needs.
/// </summary>
internal sealed class BuildFolder
{
    /// <summary>The subfolder in which <c>reference.targets</c> keeps the SDK and its own packages.</summary>
    internal const string SdkFolder = "swarm-sdk";

    private static readonly string[] s_sections = ["runtime", "runtimeTargets", "native", "resources"];

    private readonly string _name;
    private readonly JsonElement[] _libraries;
    private readonly List<JsonElement> _used;
    private readonly HashSet<string> _ownNames;

    private BuildFolder(string program)
    {
        (Folder, _name) = (Path.GetDirectoryName(program)!, Path.GetFileNameWithoutExtension(program));
        JsonElement all = JsonElement.Parse(File.ReadAllBytes(Path.ChangeExtension(program, ".deps.json")));
        JsonProperty[] libraries = [.. all.GetProperty("targets").EnumerateObject().Last().Value.EnumerateObject()];
        ILookup<string, JsonElement> byName =
            libraries.ToLookup(one => one.Name.Split('/')[0], one => one.Value, StringComparer.OrdinalIgnoreCase);
        _libraries = [.. libraries.Select(one => one.Value)];

        _ownNames =
        [
            .. from library in all.GetProperty("libraries").EnumerateObject()
               where library.Value.GetProperty("type").GetString() != "package"
               from entry in byName[library.Name.Split('/')[0]].SelectMany(one => EntriesOf(one, "runtime"))
               select Path.GetFileNameWithoutExtension(entry.Name),
        ];

        // The program comes first. The list grows while it is read.
        _used = [_libraries[0]];
        HashSet<string> seen = new(StringComparer.OrdinalIgnoreCase);
        for (int i = 0; i < _used.Count; i++)
        {
            _used.AddRange(EntriesOf(_used[i], "dependencies").Select(one => one.Name)
                .Where(name => name.Split('.')[0] is not ("Swarm" or "runtimepack") && seen.Add(name))
                .SelectMany(name => byName[name]));
        }
    }

    /// <summary>The runtime identifier of the native libraries that are sent.</summary>
    internal static string Platform { get; } = $"linux-{RuntimeInformation.ProcessArchitecture}".ToLowerInvariant();

    internal string Folder { get; }

    /// <summary>The assemblies of its packages.</summary>
    internal IEnumerable<AssemblyName> Assemblies =>
        from library in _used
        from entry in EntriesOf(library, "runtime").Concat(EntriesOf(library, "runtimeTargets"))
        where entry.Name.EndsWith(".dll", StringComparison.Ordinal)
        select new AssemblyName { Name = Path.GetFileNameWithoutExtension(entry.Name) };

    /// <summary>The paths of its packages' satellite assemblies and native files.</summary>
    internal IEnumerable<string> Assets => _used.SelectMany(library => PathsOf(library, "native", "resources").Concat(
            PathsOf(library, "runtimeTargets").Where(path => path.Split('/') is [_, var platform, "native", ..]
                && (platform == Platform || platform is "linux" or "unix"))))
        .Where(path => File.Exists(Path.Combine(Folder, path)));

    /// <summary>The folder of an assembly that is a program; null for any other.</summary>
    internal static BuildFolder? Of(Assembly? assembly) =>
        assembly?.Location is [_, ..] path && File.Exists(Path.ChangeExtension(path, ".deps.json")) ? new(path) : null;

    /// <summary>A program and the user's own class libraries that it refers to, as opposed to packages.</summary>
    internal static HashSet<Assembly> OwnAssembliesOf(Assembly program) =>
        [program, .. Of(program)?.ProjectsOf(program) ?? []];

    private IEnumerable<Assembly> ProjectsOf(Assembly assembly) =>
        from name in assembly.GetReferencedAssemblies()
        where _ownNames.Contains(name.Name!)
        let library = AssemblyLoadContext.GetLoadContext(assembly)!.LoadFromAssemblyName(name)
        where SourceLines.ReaderOf(library) is not null
        from one in ProjectsOf(library).Prepend(library)
        select one;

    /// <summary>The paths of the files that <c>deps.json</c> does not list, such as the data of packages.</summary>
    internal IEnumerable<string> FindContent()
    {
        HashSet<string> skipped =
            [_name, $"{_name}.deps.json", $"{_name}.runtimeconfig.json", SdkFolder, "publish", LocalZone.RulesFile];
        foreach (string path in _libraries.SelectMany(library => PathsOf(library, s_sections)))
        {
            skipped.UnionWith([path, Path.ChangeExtension(path, ".pdb"), Path.ChangeExtension(path, ".xml")]);
        }

        // A program that runs in its own folder has the user's files there.
        bool isUsers = RefPath.IsWithin(Environment.CurrentDirectory, Folder);
        EnumerationOptions all = new() { RecurseSubdirectories = true };
        return isUsers ? [] : Directory.EnumerateFiles(Folder, "*", all)
            .Select(file => Path.GetRelativePath(Folder, file))
            .Where(path => !skipped.Contains(path) && !skipped.Contains(path.Split('/')[0]) && RefPath.IsPlain(path));
    }

    // The build flattens the paths of a package, except those for one platform.
    private static IEnumerable<string> PathsOf(JsonElement library, params string[] sections) =>
        from section in sections
        from entry in EntriesOf(library, section)
        select section == "runtimeTargets" ? entry.Name : Path.Join(
            entry.Value.TryGetProperty("locale", out JsonElement locale) ? locale.GetString() : null,
            Path.GetFileName(entry.Name));

    private static JsonProperty[] EntriesOf(JsonElement library, string section) =>
        library.TryGetProperty(section, out JsonElement entries) ? [.. entries.EnumerateObject()] : [];
}
