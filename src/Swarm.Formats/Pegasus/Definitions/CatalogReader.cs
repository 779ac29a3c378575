using System.Text.RegularExpressions;
using Swarm.Formats.Yaml;
using Swarm.Model;

namespace Swarm.Formats.Pegasus.Definitions;

/// <summary>Reads replica, transformation and site catalogs, inline or from files of their own.</summary>
internal sealed class CatalogReader(Catalog catalog)
{
    private const string NoPlatforms = "agents are chosen by --site and by resources";
    private const string NoBypass = "agents always fetch files directly";
    private static readonly string[] s_platformKeys = ["arch", "os.type", "os.release", "os.version"];
    private static readonly TimeSpan s_matchTimeout = TimeSpan.FromSeconds(1);

    /// <summary>Whether a mapping has the list of some catalog.</summary>
    internal static bool IsCatalog(YamlSection root) =>
        root.Has("replicas") || root.Has("transformations") || root.Has("containers") || root.Has("sites");

    /// <summary>The regular expression of a replica, with a time limit.</summary>
    internal static Regex PatternOf(string text) => new(text, RegexOptions.CultureInvariant, s_matchTimeout);

    /// <summary>Checks the key <c>pegasus</c>, if there is one.</summary>
    internal static void CheckVersion(YamlSection root)
    {
        // The development versions of Pegasus 6 write the same format.
        if (root.Text("pegasus") is { } version && version.Split('.')[0] is not ("5" or "6"))
        {
            root.File.Diagnostics.Error(
                root.PositionOf("pegasus"), $"the format's version is {Diagnostics.Quote(version)}",
                "generate the file with the API of Pegasus 5");
        }
    }

    /// <summary>Adds the entries of a catalog of any kind.</summary>
    internal void Read(YamlSection root)
    {
        CheckVersion(root);
        if (root.Take("$ref") is not null)
        {
            root.File.Diagnostics.Warn(
                root.PositionOf("$ref"), "'$ref' is ignored: download the catalog and save it as sites.yml");
        }

        ReadEach(root, "replicas", ReadReplica);
        ReadEach(root, "transformations", ReadTransformation);
        ReadEach(root, "containers", ReadContainer);
        ReadEach(root, "sites", ReadSite);
        root.ReportUnread();
    }

    /// <summary>A checksum; null for none, or after an error.</summary>
    internal static Digest? ChecksumOf(string? text, Position at, Diagnostics diagnostics)
    {
        if (text is null)
        {
            return null;
        }

        if (Digest.TryParse(text, out Digest digest))
        {
            return digest;
        }

        diagnostics.Error(
            at, $"the checksum is {Diagnostics.Quote(text)}", "write the 64 hexadecimal digits of sha256sum");
        return null;
    }

    /// <summary>Adds the copies of a logical file, or of all files that match a regular expression.</summary>
    internal void Add(string lfn, Replica replica, bool isPattern, Diagnostics diagnostics)
    {
        if (!isPattern)
        {
            lfn = WorkflowReader.Normalize(lfn) ?? lfn;
            catalog.Replicas[lfn] = catalog.Replicas.TryGetValue(lfn, out Replica? earlier)
                ? earlier with { Copies = [.. earlier.Copies, .. replica.Copies] } : replica;
            return;
        }

        try
        {
            catalog.Patterns.Add(new(PatternOf($@"\A(?:{lfn})\z"), replica));
        }
        catch (RegexParseException invalid)
        {
            diagnostics.Error(
                replica.At, $"{Diagnostics.Quote(lfn)} is not a regular expression ({invalid.Error})", "correct it");
        }
    }

    private static void ReadEach(YamlSection owner, string key, Action<YamlSection> read)
    {
        foreach (YamlSection item in owner.Sections(key))
        {
            read(item);
            item.ReportUnread();
        }
    }

    private static Digest? ReadChecksum(YamlSection owner)
    {
        YamlSection? checksum = owner.Section("checksum");
        string? text = checksum?.Text("sha256");
        checksum?.ReportUnread();
        return ChecksumOf(text, (checksum ?? owner).At, owner.File.Diagnostics);
    }

    private static PhysicalFile? ReadFile(YamlSection owner, string siteKey, string pfnKey)
    {
        string site = owner.Text(siteKey) ?? PhysicalFile.LocalSite;
        return owner.RequiredText(pfnKey) is { } pfn ? new PhysicalFile(site, pfn, owner.File.Folder) : null;
    }

    private static void IgnorePlatform(YamlSection owner) =>
        Array.ForEach(s_platformKeys, key => owner.Ignore(key, NoPlatforms));

    private static TransformationSite? ReadProgram(YamlSection site, Digest? checksum, Annotations shared)
    {
        IgnorePlatform(site);
        site.Ignore("bypass", NoBypass);
        string? type = site.Text("type")?.ToLowerInvariant();
        if (type is not (null or "installed" or "stageable"))
        {
            site.File.Diagnostics.Error(
                site.PositionOf("type"), $"'type' is {Diagnostics.Quote(type)}", "write installed or stageable");
        }

        (string? container, Annotations own) = (site.Text("container"), Annotations.Read(site));
        return ReadFile(site, "name", "pfn") is { } file
            ? new TransformationSite(file, type == "stageable", container, checksum, own.Over(shared), site.At) : null;
    }

    private static SiteDirectory? ReadDirectory(string site, YamlSection entry)
    {
        string? url = entry.Sections("fileServers").FirstOrDefault(one => one.Text("operation") != "get")?.Text("url");
        return (entry.Text("type"), entry.Text("path")) is ({ } type, { } path) && !path.Contains('\0')
            ? new SiteDirectory(site, type, Path.GetFullPath(path, entry.File.Folder), url, entry.At) : null;
    }

    private static Dictionary<string, Profiles>? ReadTags(YamlSection site)
    {
        Dictionary<string, Profiles>? tags = null;

        // Other tools may use this extension key for anything else.
        foreach (YamlValue item in site.Take("x-tags")?.Items?.Where(one => one.Entries is not null) ?? [])
        {
            if (YamlSection.Of(item, "x-tags", site.File) is { } tag && tag.Text("name") is { } name)
            {
                (tags ??= [])[name] = ProfileReader.Read(tag);
            }
        }

        return tags;
    }

    private void ReadReplica(YamlSection entry)
    {
        List<PhysicalFile> copies = [];
        ReadEach(entry, "pfns", copy => copies.AddRange(ReadFile(copy, "site", "pfn") is { } file ? [file] : []));
        Replica replica = new(copies, ReadChecksum(entry), entry.At) { Metadata = MetadataReader.Read(entry) };
        bool isPattern = entry.Flag("regex") == true;
        if (entry.RequiredText("lfn") is { } lfn)
        {
            Add(lfn, replica, isPattern, entry.File.Diagnostics);
        }
    }

    private void ReadTransformation(YamlSection entry)
    {
        (Digest? checksum, Annotations shared) = (ReadChecksum(entry), Annotations.Read(entry));
        TransformationName[] requires =
            [.. entry.Texts("requires").Order(StringComparer.Ordinal).Select(TransformationName.Parse)];
        List<TransformationSite> sites = [];
        ReadEach(entry, "sites", site => sites.AddRange(ReadProgram(site, checksum, shared) is { } one ? [one] : []));
        if (TransformationName.Read(entry) is not { } name)
        {
            return;
        }

        catalog.Transformations.TryAdd(name.Name, []);
        if (catalog.Transformations[name.Name].Find(other => other.Name == name) is { } earlier)
        {
            earlier.Sites.AddRange(sites);
        }
        else
        {
            catalog.Transformations[name.Name].Add(new Transformation(name, requires, sites, entry.At));
        }
    }

    private void ReadContainer(YamlSection entry)
    {
        // The agent's runtime takes both kinds of image.
        _ = entry.Text("type");
        string[] mounts = entry.Texts("mounts");
        entry.Ignore("bypass", NoBypass);
        (Digest? checksum, Annotations annotations) = (ReadChecksum(entry), Annotations.Read(entry));
        if ((entry.RequiredText("name"), ReadFile(entry, "image.site", "image")) is ({ } name, { } image))
        {
            catalog.Containers.TryAdd(
                name, new Container(name, new Replica([image], checksum, entry.At), annotations) { Mounts = mounts });
        }
    }

    private void ReadSite(YamlSection entry)
    {
        IgnorePlatform(entry);
        ProfileReader gateway = new(entry.File.Diagnostics);
        foreach (YamlSection grid in entry.Sections("grids").Where(one => one.Text("jobtype") is null or "compute"))
        {
            gateway.Add("condor", "grid_resource", $"batch {grid.Text("scheduler")}", grid.At, entry.File.Folder);
        }

        Profiles profiles = ProfileReader.Read(entry).Over(gateway.Result) with { Tags = ReadTags(entry) };
        if (entry.RequiredText("name") is { } name)
        {
            catalog.Sites.TryAdd(name, profiles);
            catalog.Directories.AddRange(
                entry.Sections("directories").Select(one => ReadDirectory(name, one)).OfType<SiteDirectory>());
        }
    }
}
