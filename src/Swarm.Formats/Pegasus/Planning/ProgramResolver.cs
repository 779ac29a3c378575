using System.Text;
using Swarm.Formats.Pegasus.Definitions;
using Swarm.Formats.Yaml;
using Swarm.Model;
using Swarm.Sdk;

namespace Swarm.Formats.Pegasus.Planning;

/// <summary>Chooses a job's site, and finds its program, the programs that this requires, and its container.</summary>
internal sealed class ProgramResolver(ImportContext context, CatalogSet catalogs, IReadOnlyList<string> allowedSites)
{
    /// <summary>The site that exists without a catalog, besides <c>local</c>.</summary>
    internal const string DefaultSite = "condorpool";

    private const string ImageFolder = BundledFiles.PrivateFolder + "/images";

    private static readonly string[] s_registries = ["shub:", "library:", "oras:", "shifter:"];

    private readonly Dictionary<(TransformationName, string? Site, string? Pfn), ResolvedProgram[]> _choices = [];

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
        (TransformationName name, string? site, string? pfn) key = (job.Program!.Value, profiles.Site, profiles.Pfn);
        if (!_choices.TryGetValue(key, out ResolvedProgram[]? choices))
        {
            _choices[key] = choices = FindChoices(key.name, profiles, job.At);
        }

        // The choice depends only on the id, so that --resume finds the job at the same site.
        return choices.Length <= 1 ? choices.FirstOrDefault()
            : choices[Digest.Of(Encoding.UTF8.GetBytes(job.Id)).ToArray()[0] % choices.Length];
    }

    private static TransformationSite? EntryAt(Transformation program, string site) =>
        program.Sites.Find(entry => entry.File.Site == site) ?? program.Sites.Find(entry => entry.IsStageable);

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
        Transformation? program = catalogs.FindTransformation(name);
        if (profiles.Pfn is { } pfn)
        {
            TransformationSite installed =
                new(new PhysicalFile(profiles.Site ?? DefaultSite, pfn, "/"), false, null, null, Annotations.None, at);
            program = program is not { Sites.Count: > 0 } ? new Transformation(name, [], [installed], at) : program with
            {
                Sites = [.. program.Sites.Select(
                    one => one with { File = one.File with { Pfn = pfn }, IsStageable = false })],
            };
        }

        if (program is not { Sites.Count: > 0 })
        {
            ReportMissing(name, at);
            return [];
        }

        program =
            context.IsGenerated ? program with { Sites = [.. program.Sites.Select(InstalledUnlessSent)] } : program;
        string[] sites = SitesFor(program, program.Sites[0].Annotations.Profiles.Site ?? profiles.Site, at);
        return [.. sites.Select(site => Build(program, site)).OfType<ResolvedProgram>()];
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
                : Diagnostics.Suggest(name.Name, catalogs.Catalogs.SelectMany(one => one.Transformations.Keys)))
            + "add it with a site, or name its catalog with --transformation-catalog");
    }

    // Jobs are spread over the mapped sites that have the program. Without one, the site only selects profiles.
    private string[] SitesFor(Transformation program, string? required, Position at)
    {
        IReadOnlyDictionary<string, Placement> mapping = context.Options.Sites;
        IEnumerable<string> known = required is not null ? [required] : allowedSites
            .Concat(mapping.Keys.Order(StringComparer.Ordinal))
            .Concat(catalogs.SiteNames.Where(site => site != PhysicalFile.LocalSite))
            .Concat(program.Sites.Select(entry => entry.File.Site));
        string[] capable = [.. known.Distinct().Where(site => EntryAt(program, site) is not null)];
        capable = capable.Any(allowedSites.Contains) ? [.. capable.Where(allowedSites.Contains)] : capable;
        if (capable.Length == 0)
        {
            Diagnostics.Error(
                at,
                $"the program {Diagnostics.Quote(program.Name.ToString())} is not installed at the site "
                + Diagnostics.Quote(required!),
                "add that site to its transformation, or make it stageable");
            return [];
        }

        // As in Pegasus, the submit host runs only the jobs that can run nowhere else.
        capable = capable.Length > 1 && capable.Count(mapping.ContainsKey) != 1
            ? [.. capable.Where(site => site != PhysicalFile.LocalSite)] : capable;
        string[] mapped = [.. capable.Where(mapping.ContainsKey)];
        if (mapped.Length == 0 && (required is not null || mapping.Count > 0))
        {
            Diagnostics.Warn(at, $"the site {Diagnostics.Quote(capable[0])} has no --site, so any agent runs its jobs");
        }

        return mapped.Length > 0 ? mapped : [capable[0]];
    }

    private ResolvedProgram? Build(Transformation program, string site)
    {
        TransformationSite entry = EntryAt(program, site)!;
        List<ActivityInput> inputs = [];
        AddFiles(program, site, inputs);
        Annotations annotations = entry.Annotations;
        DataRef? image = null;
        string? registryImage = null;
        if (entry.Container is { } name)
        {
            if (catalogs.FindContainer(name) is not { } container)
            {
                Diagnostics.Error(
                    entry.At, $"there is no container {Diagnostics.Quote(name)}", "add it to 'containers'");
                return null;
            }

            annotations = annotations.Over(container.Annotations);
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
            annotations.Over(Annotations.None with { Profiles = catalogs.ProfilesOf(site) }))
        {
            RegistryImage = registryImage,
        };
    }

    private void AddFiles(Transformation main, string site, List<ActivityInput> inputs)
    {
        HashSet<TransformationName> seen = [main.Name];
        for (Queue<Transformation> open = new([main]); open.TryDequeue(out Transformation? program);)
        {
            if (EntryAt(program, site) is { IsStageable: true } entry)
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
