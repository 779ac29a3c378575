using System.Text;
using Swarm.Formats.Pegasus.Definitions;
using Swarm.Formats.Yaml;
using Swarm.Model;
using Swarm.Sdk;

namespace Swarm.Formats.Pegasus.Planning;

/// <summary>Finds a job's program at its site, the programs that this requires, and its container.</summary>
internal sealed class ProgramResolver(ImportContext context, CatalogSet catalogs, IReadOnlyList<string> allowedSites)
{
    /// <summary>The site that exists without a catalog, besides <c>local</c>.</summary>
    internal const string DefaultSite = "condorpool";

    private const string ImageFolder = BundledFiles.PrivateFolder + "/images";

    private static readonly string[] s_registries = ["shub:", "library:", "oras:", "shifter:"];

    private readonly Dictionary<(TransformationName, string? Site, string? Pfn, string? Tag), ResolvedProgram[]>
        _choices = [];

    private Diagnostics Diagnostics => context.Diagnostics;

    /// <summary>The stageable programs and the images of a catalog, with the names that jobs give them.</summary>
    internal static IEnumerable<(string Name, Replica Copies)> FilesOf(Catalog catalog, PegasusOptions options) =>
        catalog.Transformations.Values.SelectMany(same => same)
            .SelectMany(program => program.Sites.Where(entry => entry.IsStageable)
                .Select(entry => (FileNameOf(program.Name.Name), CopiesOf(entry))))
            .Concat(catalog.Containers.Values.Select(one => (ImageNameOf(one), ArchiveOf(one, options) ?? one.Image)))
            .Concat(options.Images.Values.Select((path, i) => ($"{ImageFolder}/{i}", Local(path, default))));

    /// <summary>The program of a job; null after an error.</summary>
    /// <param name="job">The job.</param>
    /// <param name="profiles">Its own profiles and the defaults.</param>
    internal ResolvedProgram? Resolve(Job job, Profiles profiles)
    {
        (TransformationName name, string? site, string? pfn, string? tag) key =
            (job.Program!.Value, profiles.Site, profiles.Pfn, profiles.Tag?.Value);
        if (!_choices.TryGetValue(key, out ResolvedProgram[]? choices))
        {
            _choices[key] = choices = FindChoices(key.name, profiles, job.At);
        }

        // The choice depends only on the id, so that --resume finds the job at the same site.
        return choices.Length <= 1 ? choices.FirstOrDefault()
            : choices[Digest.Of(Encoding.UTF8.GetBytes(job.Id)).ToArray()[0] % choices.Length];
    }

    private static string FileNameOf(string name) =>
        WorkflowReader.Normalize(name.Replace('/', '_')) ?? "program";

    private static string ImageNameOf(Container container) => $"{ImageFolder}/{FileNameOf(container.Name)}";

    private static Replica CopiesOf(TransformationSite entry) => new([entry.File], entry.Checksum, entry.At);

    private static Replica Local(string path, Position at) => new([new(PhysicalFile.LocalSite, path, "/")], null, at);

    private static Replica? ArchiveOf(Container container, PegasusOptions options) =>
        (options.Images.GetValueOrDefault(container.Name)
            ?? options.Images.GetValueOrDefault(container.Image.Copies[0].Pfn)) is { } path
            ? Local(path, container.Image.At) : null;

    private ResolvedProgram[] FindChoices(TransformationName name, Profiles profiles, Position at)
    {
        Transformation? program = catalogs.FindTransformation(name, profiles.Site is { } own ? [own] : allowedSites);
        if (profiles.Pfn is { } pfn)
        {
            string site = profiles.Site ?? (allowedSites.Count > 0 ? allowedSites[0] : DefaultSite);
            List<TransformationSite> entries = program is { Sites.Count: > 0 }
                ? program.Sites : [new(new(site, pfn, "/"), false, null, null, Annotations.None, at)];

            // The job says that the program is at its site, whatever the catalog lists.
            IEnumerable<TransformationSite> pinned = profiles.Site is null && allowedSites.Count == 0
                ? entries : entries.Append(entries[0] with { File = entries[0].File with { Site = site } });
            program = (program ?? new Transformation(name, [], [], at)) with
            {
                Sites = [.. pinned.Select(one => one with { File = one.File with { Pfn = pfn }, IsStageable = false })],
            };
        }

        if (program is not { Sites.Count: > 0 })
        {
            ReportMissing(name, at);
            return [];
        }

        program =
            context.IsGenerated ? program with { Sites = [.. program.Sites.Select(InstalledUnlessSent)] } : program;
        string[] sites = new SiteSelector(context, catalogs, allowedSites)
            .SitesFor(program, program.Sites[0].Annotations.Profiles.Site ?? profiles.Site, at);
        return [.. sites.Select(site => Build(program, site, profiles.Tag)).OfType<ResolvedProgram>()];
    }

    // The submitting machine can no longer send a program that only a generated catalog names.
    private TransformationSite InstalledUnlessSent(TransformationSite entry)
    {
        if (entry is not { IsStageable: true, File.Site: PhysicalFile.LocalSite }
            || SourceResolver.PathOf(entry.File) is not { } path || context.Files.Added.ContainsKey(path))
        {
            return entry;
        }

        Diagnostics.Warn(
            entry.At, $"{Diagnostics.Quote(path)} was not sent with the campaign, so it must be installed");
        return entry with { IsStageable = false, File = entry.File with { Pfn = path } };
    }

    private void ReportMissing(TransformationName name, Position at)
    {
        string? other = catalogs.Named(name.Name).Where(one => one.Name != name).Select(one => one.Name.ToString())
            .FirstOrDefault();
        Diagnostics.Error(
            at,
            $"the program {Diagnostics.Quote(name.ToString())} is in no transformation catalog",
            (other is not null ? $"did you mean {Diagnostics.Quote(other)}? Otherwise "
                : Diagnostics.Suggest(
                    name.Name, catalogs.Catalogs.SelectMany(one => one.Transformations.Keys).Except([name.Name])))
            + "add it with a site, or put it into the folder 'transformations'");
    }

    private ResolvedProgram? Build(Transformation program, string site, Property? tag)
    {
        TransformationSite entry = program.EntryAt(site)!;
        List<ActivityInput> inputs = [];
        AddFiles(program, site, inputs);
        Annotations annotations = entry.Annotations;
        DataRef? image = null;
        string? registryImage = null;
        string[] mounts = [];
        if (entry.Container is { } name)
        {
            if (catalogs.FindContainer(name) is not { } container)
            {
                Diagnostics.Error(
                    entry.At, $"there is no container {Diagnostics.Quote(name)}", "add it to 'containers'");
                return null;
            }

            annotations = annotations.Over(container.Annotations);
            mounts = [.. container.Mounts.Select(mount => MountOf(mount, container.Image.At)).OfType<string>()];
            string url = container.Image.Copies[0].Pfn;
            if (ArchiveOf(container, context.Options) is null
                && url.StartsWith(EnvironmentOptions.RegistryScheme, StringComparison.Ordinal))
            {
                registryImage = url;
            }
            else if (ImageOf(container) is { } input)
            {
                inputs.Add(input);
                image = input.Ref;
            }
        }

        string path = entry.IsStageable ? "./" + FileNameOf(program.Name.Name)
            : entry.File.Pfn.StartsWith("file:", StringComparison.Ordinal) ? SourceResolver.PathOf(entry.File) ?? ""
            : entry.File.Pfn;
        return new ResolvedProgram(
            path,
            inputs,
            image,
            context.Options.Sites.GetValueOrDefault(site, Placement.Anywhere),
            annotations.Over(Annotations.None with { Profiles = ProfilesAt(site, annotations.Profiles.Tag ?? tag) }))
        {
            Site = site,
            Mounts = mounts,
            ImageVariables = entry.Container is null ? []
                : [.. annotations.Profiles.Environment.Where(one => ResolvedProgram.IsImageVariable(one.Key))],
            RegistryImage = registryImage,
        };
    }

    private Profiles ProfilesAt(string site, Property? tag)
    {
        Profiles general = catalogs.ProfilesOf(site);
        if ((tag ?? general.Tag) is not { } named)
        {
            return general;
        }

        Profiles? tagged = general.Tags?.GetValueOrDefault(named.Value);
        if (tagged is null)
        {
            Diagnostics.Warn(
                named.At,
                $"the tag {Diagnostics.Quote(named.Value)} is ignored: it is not in 'x-tags' of the site "
                + Diagnostics.Quote(site));
        }

        return tagged?.Over(general) ?? general;
    }

    private void AddFiles(Transformation main, string site, List<ActivityInput> inputs)
    {
        HashSet<TransformationName> seen = [main.Name];
        for (Queue<Transformation> open = new([main]); open.TryDequeue(out Transformation? program);)
        {
            if (program.EntryAt(site) is { IsStageable: true } entry)
            {
                string name = FileNameOf(program.Name.Name);
                Replica copies = CopiesOf(entry);
                inputs.AddRange(Fetch(copies, name, $"the program {Diagnostics.Quote(program.Name.ToString())}")
                    is { } source ? [source.As(name, isExecutable: true)] : []);
            }

            foreach (TransformationName name in program.Requires)
            {
                Transformation? required = catalogs.FindTransformation(name)
                    ?? (name is { Namespace: null, Version: null } ? catalogs.Named(name.Name).FirstOrDefault() : null);
                if (required is null)
                {
                    ReportMissing(name, program.At);
                }
                else if (seen.Add(required.Name))
                {
                    open.Enqueue(required);
                }
            }
        }
    }

    private string? MountOf(string mount, Position at)
    {
        if (!context.Options.FollowsPlanner)
        {
            Diagnostics.Warn(at, "without --as-pegasus, a container has no 'mounts' and sees only its job's files");
        }
        else if (mount.Split(':') is [['/', ..] source, ['/', ..] target, .. var rest] && !mount.Contains('$'))
        {
            bool isReadOnly = rest.SelectMany(options => options.Split(',')).Contains("ro");
            return $"{Path.TrimEndingDirectorySeparator(source)}:{target}:{(isReadOnly ? "ro" : "rw")}";
        }
        else
        {
            Diagnostics.Error(
                at, $"a mount is {Diagnostics.Quote(mount)}", "write /SOURCE:/TARGET[:ro], and a variable as ${NAME}");
        }

        return null;
    }

    private ActivityInput? ImageOf(Container container)
    {
        Replica image = container.Image;
        string url = image.Copies[0].Pfn;
        if (ArchiveOf(container, context.Options) is { } archive)
        {
            image = archive;
        }
        else if (s_registries.Any(scheme => url.StartsWith(scheme, StringComparison.OrdinalIgnoreCase)))
        {
            Diagnostics.Error(
                image.At,
                $"there is no archive of the image {Diagnostics.Quote(url)}, and agents pull only docker:// images",
                "save it with 'podman save' or 'apptainer pull', and add --image "
                + Printable.Of(ShellWords.Quote(container.Name + "=FILE")));
            return null;
        }

        string name = ImageNameOf(container);
        return Fetch(image, name, $"the image of {Diagnostics.Quote(container.Name)}") is { } source
            ? source.As(name) with { IsReadOnly = true } : null;
    }

    private FileSource? Fetch(Replica copies, string name, string what)
    {
        List<string> problems = [];
        FileSource? source = context.Sources.Resolve(copies, name, problems) ?? context.Sources.Defer(copies, name);
        if (source is null)
        {
            Diagnostics.Error(
                copies.At, $"{what} is not available: {problems[0]}", "put it there, or correct the path");
        }

        return source;
    }
}
