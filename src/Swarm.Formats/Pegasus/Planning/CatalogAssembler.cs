using System.Text.RegularExpressions;
using Swarm.Formats.Pegasus.Definitions;
using Swarm.Model;

namespace Swarm.Formats.Pegasus.Planning;

/// <summary>Combines the catalogs and properties of a workflow with those of the enclosing one.</summary>
internal sealed partial class CatalogAssembler(ImportContext context)
{
    /// <summary>Assembles what a workflow sees.</summary>
    /// <param name="workflow">The workflow.</param>
    /// <param name="folder">Its folder.</param>
    /// <param name="properties">Its properties; a later one replaces an earlier one.</param>
    /// <param name="outer">What the enclosing workflow sees; null for the outermost one.</param>
    /// <param name="locate">Finds a catalog that a property names, before it is taken as a path.</param>
    internal CatalogSet Assemble(
        Workflow workflow, string folder, IEnumerable<Property> properties, CatalogSet? outer,
        Func<string, string?> locate)
    {
        Property[] effective = [.. properties.Reverse().DistinctBy(one => one.Key).Reverse()];
        Dictionary<string, Property> byKey = effective.ToDictionary(one => one.Key);
        ProfileReader defaults = new(context.Diagnostics);
        Dictionary<string, ProfileReader> sites = [];
        foreach (Property property in effective.Where(one => !IsForPlanner(one)))
        {
            if (SiteProperty().Match(property.Key) is { Success: true, Groups: var parts })
            {
                sites.TryAdd(parts[1].Value, new ProfileReader(context.Diagnostics));
                sites[parts[1].Value].Add(parts[2].Value, parts[3].Value, property.Value, property.At, property.Folder);
            }
            else
            {
                string[] words = property.Key.Split('.', 2);
                defaults.Add(words[0], words.ElementAtOrDefault(1) ?? "", property.Value, property.At, property.Folder);
            }
        }

        CatalogFinder finder = new(context, folder, byKey, locate);
        IEnumerable<Catalog> own = context.Options.Catalogs.Select(context.Loader.ReadCatalog).Append(workflow.Catalog)
            .Concat(outer is null ? finder.OfRoot() : finder.OfSubWorkflow());
        outer ??= CatalogSet.Empty with { InputFolders = context.Options.InputFolders };
        IReadOnlyDictionary<string, Property> merged = Maps.Merge(byKey, outer.Properties);
        return new CatalogSet(
            [.. own.Concat(outer.Catalogs).Distinct()],
            [.. outer.InputFolders, .. finder.InputFolders],
            defaults.Result.Over(outer.Defaults),
            Maps.Merge(sites.ToDictionary(site => site.Key, site => site.Value.Result), outer.SiteOverrides))
        {
            Properties = merged,
            Hosted = new HostedCatalogFinder(context, folder, merged).Find(outer.Hosted),
        };
    }

    // These are no profiles. A catalog's content tells its type.
    private bool IsForPlanner(Property property) =>
        (CatalogProperty().Match(property.Key) is { Success: true } catalog && (catalog.Groups[2].Success
            || property.Value.ToLowerInvariant() is "yaml" or "file" or "simplefile" or "regex" or "directory"))
        || HostedCatalogFinder.Reads(property.Key)
        || property.Key == PegasusTerms.GeneratedReads
        || property.Key.StartsWith(SiteSelector.MappingPrefix, StringComparison.Ordinal)
        || property.Key.StartsWith(BatchMapping.PluginPrefix, StringComparison.Ordinal)
        || (context.Options.FollowsPlanner && property.Key.StartsWith("pegasus.dir.storage", StringComparison.Ordinal));

    [GeneratedRegex(@"^pegasus\.catalog\.(replica|transformation|site)(\.file|\.directory)?$")]
    private static partial Regex CatalogProperty();

    [GeneratedRegex(@"^pegasus\.catalog\.site\.sites\.([^.]+)\.profiles\.([^.]+)\.(.+)$")]
    private static partial Regex SiteProperty();
}
