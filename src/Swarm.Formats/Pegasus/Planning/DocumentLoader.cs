using System.Text.RegularExpressions;
using Swarm.Formats.Pegasus.Definitions;
using Swarm.Formats.Yaml;

namespace Swarm.Formats.Pegasus.Planning;

/// <summary>Finds and reads workflows, catalogs and properties. Each file is read once.</summary>
internal sealed partial class DocumentLoader(
    string rootFolder, Variables variables, Diagnostics diagnostics, CancellationToken cancellationToken)
{
    private const string DefaultProperties = "pegasus.properties";

    // A submit directory of Pegasus keeps copies of the catalogs here, under their own names.
    private const string SubmitCatalogs = "catalogs";

    private static readonly string[] s_defaultCatalogs = ["replicas.yml", "transformations.yml", "sites.yml"];

    private readonly Dictionary<string, Workflow?> _workflows = [];
    private readonly Dictionary<string, Catalog> _catalogs = [];
    private readonly Dictionary<string, Property[]> _properties = [];

    /// <summary>Whether a catalog could not be read at all.</summary>
    internal bool HasFailed { get; private set; }

    /// <summary>The catalogs that have been read, also inline ones.</summary>
    internal IEnumerable<Catalog> AllCatalogs =>
        _catalogs.Values.Concat(_workflows.Values.OfType<Workflow>().Select(workflow => workflow.Catalog));

    /// <summary>The workflow in a file; null after an error.</summary>
    internal Workflow? ReadWorkflow(string fullPath) => _workflows.TryGetValue(fullPath, out Workflow? known)
        ? known
        : _workflows[fullPath] = new WorkflowReader(Open(fullPath)).Read(variables, cancellationToken);

    /// <summary>The entries of a catalog file; none after an error.</summary>
    internal Catalog ReadCatalog(string fullPath)
    {
        if (_catalogs.TryGetValue(fullPath, out Catalog? known))
        {
            return known;
        }

        Catalog catalog = _catalogs[fullPath] = new Catalog();
        SourceFile file = Open(fullPath);
        string? text = file.ReadText();
        if (text is not null && TextReplicaReader.Recognizes(text))
        {
            TextReplicaReader.Read(file, text, variables, catalog);
            return catalog;
        }

        YamlSection? root = text is null ? null : new YamlReader(file, variables, cancellationToken).Read(text);
        HasFailed |= root is null;
        if (root is not null && CatalogReader.IsCatalog(root))
        {
            new CatalogReader(catalog).Read(root);
        }
        else if (root is not null)
        {
            diagnostics.Error(root.At, "this is not a catalog", "name a file with replicas, transformations or sites");
        }

        return catalog;
    }

    /// <summary>The entries of a file if it is a catalog; otherwise null.</summary>
    internal Catalog? TryReadCatalog(string fullPath)
    {
        SourceFile file = new(fullPath, rootFolder, new Diagnostics());
        Variables unused = new(_ => "x", file.Diagnostics);
        string text = file.ReadText() ?? "";
        if (TextReplicaReader.Recognizes(text))
        {
            TextReplicaReader.Read(file, text, unused, new Catalog());
            return file.Diagnostics.HasErrors ? null : ReadCatalog(fullPath);
        }

        YamlSection? root = new YamlReader(file, unused, cancellationToken).Read(text);
        return root is not null && CatalogReader.IsCatalog(root) ? ReadCatalog(fullPath) : null;
    }

    /// <summary>The properties of a file.</summary>
    internal IReadOnlyList<Property> ReadProperties(string fullPath) =>
        _properties.TryGetValue(fullPath, out Property[]? known)
            ? known : _properties[fullPath] = [.. PropertiesReader.Read(Open(fullPath), variables)];

    /// <summary>The properties of a named file, or else of the default file in a folder.</summary>
    internal IReadOnlyList<Property> ReadProperties(string? named, string folder) =>
        named is not null ? ReadProperties(Path.GetFullPath(named))
        : Path.Combine(folder, DefaultProperties) is var beside && File.Exists(beside) ? ReadProperties(beside) : [];

    /// <summary>Assembles what a workflow sees.</summary>
    /// <param name="first">The catalogs of highest precedence.</param>
    /// <param name="folder">The workflow's folder.</param>
    /// <param name="properties">Its properties; a later one replaces an earlier one.</param>
    /// <param name="outer">What the enclosing workflow sees.</param>
    /// <param name="locate">Finds a catalog that a property names, before it is taken as a path.</param>
    internal CatalogSet Assemble(
        IEnumerable<Catalog> first,
        string folder,
        IEnumerable<Property> properties,
        CatalogSet outer,
        Func<string, string?> locate)
    {
        ProfileReader defaults = new(diagnostics);
        Dictionary<string, ProfileReader> sites = [];
        Dictionary<string, string> named = [];
        foreach ((string key, string value, Position at, string from) in properties)
        {
            if (CatalogProperty().Match(key) is { Success: true } catalog && catalog.Groups[2].Success)
            {
                named[catalog.Groups[1].Value] = locate(value) ?? Path.GetFullPath(value, from);
            }
            else if (SiteProperty().Match(key) is { Success: true, Groups: var parts })
            {
                sites.TryAdd(parts[1].Value, new ProfileReader(diagnostics));
                sites[parts[1].Value].Add(parts[2].Value, parts[3].Value, value, at);
            }
            else if (!(CatalogProperty().IsMatch(key) && value.Equals("YAML", StringComparison.OrdinalIgnoreCase)))
            {
                string[] words = key.Split('.', 2);
                defaults.Add(words[0], words.ElementAtOrDefault(1) ?? "", value, at);
            }
        }

        IEnumerable<string> files = named.Values.Concat(DefaultCatalogs(folder));
        return new CatalogSet(
            [.. first.Concat(files.Select(ReadCatalog)).Concat(outer.Catalogs).Distinct()],
            outer.InputFolders,
            defaults.Result.Over(outer.Defaults),
            Maps.Merge(sites.ToDictionary(site => site.Key, site => site.Value.Result), outer.SiteOverrides))
        {
            Properties = Maps.Merge(
                properties.GroupBy(one => one.Key).ToDictionary(same => same.Key, same => same.Last()),
                outer.Properties),
        };
    }

    private SourceFile Open(string fullPath) => new(fullPath, rootFolder, diagnostics);

    private static IEnumerable<string> DefaultCatalogs(string folder)
    {
        string copies = Path.Combine(folder, SubmitCatalogs);
        string[] beside = [.. s_defaultCatalogs.Select(name => Path.Combine(folder, name)).Where(File.Exists)];
        return beside.Length > 0 || !Directory.Exists(copies)
            ? beside : Directory.EnumerateFiles(copies, "*.yml").Order(StringComparer.Ordinal);
    }

    [GeneratedRegex(@"^pegasus\.catalog\.(replica|transformation|site)(\.file)?$")]
    private static partial Regex CatalogProperty();

    [GeneratedRegex(@"^pegasus\.catalog\.site\.sites\.([^.]+)\.profiles\.([^.]+)\.(.+)$")]
    private static partial Regex SiteProperty();
}
