using Swarm.Formats.Pegasus.Definitions;
using Swarm.Formats.Yaml;

namespace Swarm.Formats.Pegasus.Planning;

/// <summary>Finds the catalog files of one workflow.</summary>
/// <param name="context">The import.</param>
/// <param name="folder">The workflow's folder.</param>
/// <param name="properties">The workflow's own properties.</param>
/// <param name="locate">Finds a catalog that a property names, before it is taken as a path.</param>
internal sealed class CatalogFinder(
    ImportContext context, string folder, IReadOnlyDictionary<string, Property> properties,
    Func<string, string?> locate)
{
    private const int MaxProgramDepth = 4;

    private static readonly string[] s_kinds = ["replica", "transformation", "site"];

    /// <summary>The folder of the replica catalog of the type <c>Directory</c>, if there is one.</summary>
    internal IEnumerable<string> InputFolders => Named("replica.directory") is { } named ? [PathOf(named)] : [];

    /// <summary>The catalogs of a sub-workflow, in order of precedence.</summary>
    internal IEnumerable<Catalog> OfSubWorkflow() =>
        NamedFiles(isFallback: false).Concat(FilesBeside()).Concat(NamedFiles(isFallback: true))
            .Select(context.Loader.ReadCatalog);

    /// <summary>The catalogs of the outermost workflow, in order of precedence.</summary>
    internal IEnumerable<Catalog> OfRoot()
    {
        string[] defaults =
        [
            .. s_kinds.Where(kind => Named($"{kind}.file") is null).SelectMany(kind =>
                (kind == "replica" ? ["replicas.yml", "rc.txt"] : new[] { $"{kind}s.yml" })
                    .SelectMany(name => context.Options.PathsOf(name, folder)).Where(File.Exists).Take(1)),
        ];

        WarnOfOlderFiles();

        // Without the planner, the current folder may have nothing to do with the workflow.
        IEnumerable<Catalog> files = context.Options.FollowsPlanner
            ? NamedFiles(isFallback: false).Concat(NamedFiles(isFallback: true)).Concat(defaults)
                .Select(context.Loader.ReadCatalog)
            : OfSubWorkflow().Concat(defaults.Select(context.Loader.TryReadCatalog).OfType<Catalog>());
        string? programs = context.Options.TransformationsFolder
            ?? (Named("transformation.directory") is { } named ? PathOf(named) : null)
            ?? context.Options.PathsOf("transformations", folder).FirstOrDefault(Directory.Exists);
        return Directory.Exists(programs) ? files.Append(ProgramsIn(programs)) : files;
    }

    private static Catalog ProgramsIn(string programs)
    {
        Catalog catalog = new();
        EnumerationOptions below = new() { RecurseSubdirectories = true, MaxRecursionDepth = MaxProgramDepth };
        foreach (string path in Directory.EnumerateFiles(programs, "*", below).Order(StringComparer.Ordinal))
        {
            string name = Path.GetRelativePath(programs, path);
            Position at = new(SourceFile.Shown(path), 0);
            TransformationSite entry =
                new(new(PhysicalFile.LocalSite, path, programs), true, null, null, Annotations.None, at);
            catalog.Transformations[name] = [new Transformation(new(null, name, null), [], [entry], at)];
        }

        return catalog;
    }

    // Pegasus reads these where there is no YAML file.
    private void WarnOfOlderFiles()
    {
        foreach ((string kind, string file, string remedy) in OlderCatalogs.Defaults)
        {
            if (Named($"{kind}.file") is null && !context.Options.PathsOf($"{kind}s.yml", folder).Any(File.Exists)
                && context.Options.PathsOf(file, folder).FirstOrDefault(File.Exists) is { } path)
            {
                context.Diagnostics.Caution(
                    new Position(SourceFile.Shown(path), 0), $"this catalog of Pegasus 4 is not read; {remedy}");
            }
        }
    }

    private Property? Named(string key) => properties.GetValueOrDefault("pegasus.catalog." + key);

    private string PathOf(Property named) =>
        context.Options.PathsOf(named.Value, named.Folder).OrderByDescending(Path.Exists).First();

    private IEnumerable<string> NamedFiles(bool isFallback)
    {
        foreach (Property named in s_kinds.Select(kind => Named($"{kind}.file")).OfType<Property>()
            .Where(one => one.IsFallback == isFallback))
        {
            string path = locate(named.Value) ?? PathOf(named);
            if (context.IsGenerated || Path.Exists(path))
            {
                yield return path;
            }
            else
            {
                context.Diagnostics.Warn(
                    named.At, $"the catalog {Diagnostics.Quote(named.Value)} does not exist, and counts as empty");
            }
        }
    }

    // A submit directory of Pegasus keeps copies of the catalogs in a folder, under their own names.
    private IEnumerable<string> FilesBeside()
    {
        string copies = Path.Combine(folder, "catalogs");
        string[] beside = [.. s_kinds.Select(kind => Path.Combine(folder, $"{kind}s.yml")).Where(File.Exists)];
        return beside.Length > 0 || !Directory.Exists(copies)
            ? beside : Directory.EnumerateFiles(copies, "*.yml").Order(StringComparer.Ordinal);
    }
}
