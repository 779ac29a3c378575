using System.Collections.ObjectModel;
using System.Text.RegularExpressions;
using Swarm.Formats.Pegasus.Definitions;
using Swarm.Formats.Yaml;

namespace Swarm.Formats.Pegasus.Planning;

/// <summary>The catalogs and properties that one workflow sees, in order of precedence.</summary>
/// <param name="Catalogs">The catalogs.</param>
/// <param name="InputFolders">Folders that hold input files under their logical names.</param>
/// <param name="Defaults">The profiles that properties set for all jobs.</param>
/// <param name="SiteOverrides">The profiles that properties set for the jobs at a site.</param>
internal sealed partial record CatalogSet(
    IReadOnlyList<Catalog> Catalogs,
    IReadOnlyList<string> InputFolders,
    Profiles Defaults,
    IReadOnlyDictionary<string, Profiles> SiteOverrides)
{
    internal static CatalogSet Empty { get; } = new([], [], Profiles.None, ReadOnlyDictionary<string, Profiles>.Empty);

    /// <summary>The properties in effect, by their keys.</summary>
    internal IReadOnlyDictionary<string, Property> Properties { get; init; } =
        ReadOnlyDictionary<string, Property>.Empty;

    /// <summary>The hosted site catalog; null for none.</summary>
    public HostedCatalog? Hosted { get; init; }

    internal IEnumerable<SiteDirectory> Directories => WithHosted(Catalogs).SelectMany(catalog => catalog.Directories);

    internal IEnumerable<string> SiteNames => WithHosted(Catalogs).SelectMany(catalog => catalog.Sites.Keys).Distinct();

    /// <summary>All copies of a file; null if there is no entry.</summary>
    internal Replica? FindReplica(string lfn, Position at, Diagnostics diagnostics)
    {
        Replica[] found =
        [
            .. InputFolders.Where(folder => File.Exists(Path.Combine(folder, lfn)))
                .Select(
                    folder => new Replica([new(PhysicalFile.LocalSite, Path.Combine(folder, lfn), folder)], null, at)),
            .. Catalogs.SelectMany(
                catalog => catalog.Patterns.Select(one => Match(one.Key, one.Value, lfn, diagnostics))
                .Prepend(catalog.Replicas.GetValueOrDefault(lfn))).OfType<Replica>(),
        ];
        return found.Length <= 1 ? found.FirstOrDefault() : new Replica(
            [.. found.SelectMany(one => one.Copies).Distinct()],
            found.Select(one => one.Checksum).FirstOrDefault(checksum => checksum is not null),
            found[0].At)
        {
            Metadata = found.Select(one => one.Metadata).Aggregate(Maps.Merge),
        };
    }

    /// <summary>The transformation of this name, or else one where either name has no version.</summary>
    /// <remarks>An entry without sites names no program, so it comes last.</remarks>
    internal Transformation? FindTransformation(TransformationName name) => Named(name.Name)
        .Where(one => one.Name.Namespace == name.Namespace
            && (one.Name == name || one.Name.Version is null || name.Version is null))
        .OrderBy(one => (one.Sites.Count == 0, one.Name != name)).FirstOrDefault();

    /// <summary>The same from the first catalog that has it for one of these sites, if any does.</summary>
    internal Transformation? FindTransformation(TransformationName name, IReadOnlyList<string> sites) =>
        FindTransformation(name) is not { } first ? null : Named(name.Name).FirstOrDefault(
            one => one.Name == first.Name && sites.Any(site => one.EntryAt(site) is not null), first);

    /// <summary>The transformations with this name, in any namespace and version.</summary>
    internal IEnumerable<Transformation> Named(string name) =>
        Catalogs.SelectMany(catalog => catalog.Transformations.GetValueOrDefault(name) ?? []);

    internal Container? FindContainer(string name) =>
        Catalogs.Select(catalog => catalog.Containers.GetValueOrDefault(name)).FirstOrDefault(one => one is not null);

    internal Profiles ProfilesOf(string site) => Describing(site).Aggregate(
        SiteOverrides.GetValueOrDefault(site, Profiles.None),
        (upper, catalog) => upper.Over(catalog.Sites.GetValueOrDefault(site, Profiles.None)));

    /// <summary>The directories of a site, in order of precedence.</summary>
    internal IEnumerable<SiteDirectory> DirectoriesOf(string site) =>
        Describing(site).SelectMany(catalog => catalog.Directories).Where(one => one.Site == site);

    // Of the user's own entries for a site, the first replaces the others.
    private IEnumerable<Catalog> Describing(string site) =>
        WithHosted(Catalogs.Where(catalog => catalog.Sites.ContainsKey(site)).Take(1));

    private IEnumerable<Catalog> WithHosted(IEnumerable<Catalog> own) =>
        Hosted is null ? own : own.Append(Hosted.Catalog);

    [GeneratedRegex(@"\[([0-9]{1,3})\]")]
    private static partial Regex GroupReference();

    private static Replica? Match(Regex pattern, Replica replica, string lfn, Diagnostics diagnostics)
    {
        // After an error, a slow expression must not be tried again for every file.
        if (diagnostics.HasErrorAt(replica.At))
        {
            return null;
        }

        try
        {
            Match match = pattern.Match(lfn);
            string GroupOf(Match number) =>
                match.Groups[number.Groups[1].Value] is { Name.Length: > 0 } group ? group.Value : number.Value;
            PhysicalFile Fill(PhysicalFile copy) => copy with { Pfn = GroupReference().Replace(copy.Pfn, GroupOf) };
            return match.Success ? replica with { Copies = [.. replica.Copies.Select(Fill)] } : null;
        }
        catch (RegexMatchTimeoutException)
        {
            diagnostics.Error(
                replica.At, $"the regular expression takes too long for {Diagnostics.Quote(lfn)}", "simplify it");
            return null;
        }
    }
}
