using Swarm.Formats.Pegasus.Definitions;
using Swarm.Formats.Pegasus.Planning;
using Swarm.Formats.Yaml;
using Swarm.Model;

namespace Swarm.Formats.Pegasus.Outputs;

/// <summary>Applies the output mapper of one workflow: Flat, Fixed, Hashed or Replica.</summary>
internal sealed class OutputMapper(ImportContext context, WorkflowScope scope, OutputOptions options)
{
    private const string MapperKey = "pegasus.dir.storage.mapper";

    // Pegasus sizes the tree of the mapper Hashed for 16 entries a file, and leaves 30 entries free.
    private const int EntriesPerFolder = 254;
    private const int EntriesPerFile = 16;
    private const int FreeEntries = 30;

    private static readonly Position s_sitesOption = new("--output-sites", 0);

    private Diagnostics Diagnostics => context.Diagnostics;

    private IEnumerable<string> Sites => options.Sites.DefaultIfEmpty(PhysicalFile.LocalSite);

    /// <summary>The places of the staged-out files.</summary>
    /// <param name="files">The files; null if they are known only at run time.</param>
    internal WorkflowOutputs Map(FileUse[]? files)
    {
        Property? mapper = Find(MapperKey);
        WorkflowOutputs outputs = mapper?.Value.ToLowerInvariant() switch
        {
            null or "flat" => Flat(),
            "fixed" => Fixed(mapper),
            "hashed" => Hashed(files ?? []),
            "replica" when files is not null => FromReplicas(mapper, files),
            "replica" => Refuse(
                mapper.At, "the mapper Replica cannot place the outputs of a sub-workflow that a job generates",
                "use Flat or Fixed"),
            _ => Refuse(
                mapper.At, $"there is no output mapper {Diagnostics.Quote(mapper.Value)}",
                "write Flat, Fixed, Hashed or Replica"),
        };
        if (options.Map is { } map)
        {
            CatalogSet catalog = Read(Path.GetFullPath(map));
            foreach (string name in files?.Select(file => file.Lfn) ?? catalog.Catalogs[0].Replicas.Keys)
            {
                if (catalog.FindReplica(name, scope.Workflow.At, Diagnostics) is { } replica)
                {
                    outputs.Add(name, replica.Copies.SelectMany(copy => PathOf(copy, replica.At)));
                }
            }
        }

        outputs.Unregistered.UnionWith((files ?? [])
            .Where(file => !file.IsRegistered || Is("pegasus.register", "false")).Select(file => file.Lfn));
        return outputs;
    }

    private WorkflowOutputs Flat()
    {
        string below = Is("pegasus.dir.storage.deep", "true") ? options.RelativeFolder : "";
        IEnumerable<string> folders = Sites.SelectMany(StorageOf).Select(folder =>
            folder.Contains("://", StringComparison.Ordinal)
                ? Path.Join(folder, below) : Path.GetFullPath(Path.Join(folder, below)));
        return new([.. folders.Distinct()], [], []);
    }

    private WorkflowOutputs Fixed(Property mapper) => Find(MapperKey + ".fixed.url") is { } url
        ? new(PathOf(new(Sites.First(), url.Value, url.Folder), url.At), [], [])
        : Refuse(mapper.At, "the mapper Fixed has no folder", $"set {MapperKey}.fixed.url");

    private WorkflowOutputs Hashed(FileUse[] files)
    {
        WorkflowOutputs outputs = Flat();
        long entries = ((long)files.Length * EntriesPerFile) + FreeEntries;
        foreach ((int index, FileUse file) in files.Index())
        {
            string path = file.Lfn;
            int number = index + FreeEntries;
            for (long left = entries; left > EntriesPerFolder; left /= EntriesPerFolder)
            {
                number /= EntriesPerFolder;
                path = $"{number % EntriesPerFolder:000}/{path}";
            }

            outputs.Places[file.Lfn] = [.. outputs.Folders.Select(folder => Path.Combine(folder, path))];
        }

        return outputs;
    }

    private WorkflowOutputs FromReplicas(Property mapper, FileUse[] files)
    {
        if (Find(MapperKey + ".replica.file") is not { } named)
        {
            return Refuse(mapper.At, "the mapper Replica has no catalog", $"set {MapperKey}.replica.file");
        }

        WorkflowOutputs outputs = new([], [], []);
        CatalogSet catalog = Read(Path.GetFullPath(named.Value, context.Options.CurrentFolder ?? named.Folder));
        foreach ((string name, string site) in files.SelectMany(file => Sites.Select(site => (file.Lfn, site))))
        {
            Replica? replica = catalog.FindReplica(name, named.At, Diagnostics);
            if (replica?.Copies.FirstOrDefault(one => one.Site == site) is { } copy)
            {
                outputs.Add(name, PathOf(copy, replica.At));
            }
            else if (!context.Loader.HasFailed)
            {
                Diagnostics.Error(
                    named.At,
                    $"the output {Diagnostics.Quote(name)} has no place at the site {Diagnostics.Quote(site)}",
                    $"add it to {Diagnostics.Quote(named.Value)}");
            }
        }

        return outputs;
    }

    private IEnumerable<string> StorageOf(string site)
    {
        SiteDirectory[] all = [.. scope.Catalogs.DirectoriesOf(site)];
        SiteDirectory? storage = all.FirstOrDefault(one => one.Type == "localStorage")
            ?? all.FirstOrDefault(one => one.Type == "sharedStorage");
        if (site == PhysicalFile.LocalSite && (options.Folder is not null || storage is null))
        {
            return [options.Folder ?? options.DefaultStorage];
        }

        if (storage is null)
        {
            Diagnostics.Error(
                s_sitesOption, $"the site {Diagnostics.Quote(site)} has no storage directory",
                "give it a localStorage or sharedStorage directory in the site catalog, or use the site local");
            return [];
        }

        // A server of the site local, such as scp://HOST, is how other sites reach a folder of this machine.
        bool isServed = storage.PutUrl is { } url && !url.StartsWith("file:", StringComparison.OrdinalIgnoreCase);
        string place = site == PhysicalFile.LocalSite && isServed && !storage.PutUrl!.StartsWith(
            "s3", StringComparison.OrdinalIgnoreCase) ? storage.Path : storage.PutUrl ?? storage.Path;
        return PathOf(new(site, place, context.Options.CurrentFolder ?? Path.GetDirectoryName(scope.File)!), storage.At)
            .Select(folder => Path.Combine(folder, options.Folder ?? ""));
    }

    // Empty after an error.
    private string[] PathOf(PhysicalFile place, Position at)
    {
        string? path = SourceResolver.PathOf(place);
        bool isAtAgent = place.Site != PhysicalFile.LocalSite
            && (context.Options.Sites.ContainsKey(place.Site) || Find("swarm.site." + place.Site) is not null);
        if (path is not null && (!isAtAgent || Directory.Exists(Path.GetDirectoryName(path))))
        {
            return [Path.TrimEndingDirectorySeparator(path)];
        }

        if (path is null && options.CanUpload && UrlOf(place.Pfn, at) is { } url)
        {
            return [url];
        }

        Diagnostics.Error(
            at, $"outputs cannot be saved at {Diagnostics.Quote(place.Pfn)}, which is not a path on this machine",
            $"use a file:// URL of this machine, {(options.CanUpload ? "a URL that agents can write to, " : "")}"
            + "or --output-sites local with --output-dir");
        return [];
    }

    // Null unless an agent can upload there.
    private string? UrlOf(string text, Position at)
    {
        try
        {
            return context.Sources.OfUrl(text, at) is DataRef.Uri url && ActivityValidator.CanWrite(url)
                ? url.ToString().TrimEnd('/') : null;
        }
        catch (FormatException)
        {
            return null;
        }
    }

    private CatalogSet Read(string file) => CatalogSet.Empty with { Catalogs = [context.Loader.ReadCatalog(file)] };

    private Property? Find(string key) => scope.Catalogs.Properties.GetValueOrDefault(key);

    private bool Is(string key, string value) => value.Equals(Find(key)?.Value, StringComparison.OrdinalIgnoreCase);

    private WorkflowOutputs Refuse(Position at, string what, string remedy)
    {
        Diagnostics.Error(at, what, remedy);
        return new([], [], []);
    }
}
