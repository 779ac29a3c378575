using Swarm.Formats.Pegasus.Definitions;
using Swarm.Formats.Yaml;

namespace Swarm.Formats.Pegasus.Planning;

/// <summary>Reads workflows, catalogs and properties. Each file is read once.</summary>
internal sealed class DocumentLoader(
    string rootFolder, Variables variables, Diagnostics diagnostics, CancellationToken cancellationToken)
{
    private readonly Dictionary<string, Workflow?> _workflows = [];
    private readonly Dictionary<string, Catalog> _catalogs = [];
    private readonly Dictionary<string, Property[]> _properties = [];

    /// <summary>Whether a catalog could not be read at all.</summary>
    internal bool HasFailed { get; set; }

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

        if (text.AsSpan().TrimStart().StartsWith('<'))
        {
            diagnostics.Error(file.At(1), "this is an XML site catalog of Pegasus 4", OlderCatalogs.ConvertSites);
            HasFailed = true;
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

    private SourceFile Open(string fullPath) => new(fullPath, rootFolder, diagnostics);
}
