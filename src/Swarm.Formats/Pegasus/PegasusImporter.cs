using Swarm.Formats.Pegasus.Definitions;
using Swarm.Formats.Pegasus.Outputs;
using Swarm.Formats.Pegasus.Planning;
using Swarm.Formats.Yaml;
using Swarm.Model;
using Swarm.Sdk.Authoring;
using Swarm.Sdk.Formats;
using Swarm.Sdk.Wire;

namespace Swarm.Formats.Pegasus;

/// <summary>Imports a Pegasus 5 abstract workflow with its catalogs as a campaign that runs its programs.</summary>
/// <param name="options">The command line's options.</param>
/// <param name="environment">Reads the variables that <c>${NAME}</c> refers to.</param>
internal sealed class PegasusImporter(PegasusOptions options, Func<string, string?> environment)
{
    private readonly Diagnostics _diagnostics = new();
    private Property[] _properties = [];

    /// <summary>
    /// Chooses the submit directory and the log in it, from the campaign's name and the properties; null for none.
    /// </summary>
    internal Func<string, Func<string, string?>, (string Folder, string Log)>? ChooseSubmitFolder { get; init; }

    /// <summary>The chosen sites and the skipped jobs, in words.</summary>
    internal IEnumerable<string> Decisions { get; private set; } = [];

    /// <summary>What was ignored or reinterpreted, also if the import failed.</summary>
    internal IEnumerable<ImportNote> Warnings =>
        options.ShowsAllWarnings ? _diagnostics.Warnings.Concat(_diagnostics.Notes) : _diagnostics.Warnings;

    /// <summary>The number of warnings that are left out, because they cannot change a result.</summary>
    internal int HiddenWarnings => options.ShowsAllWarnings ? 0 : _diagnostics.Notes.Count();

    /// <summary>Finds the places of the imported workflow's outputs; null before the import.</summary>
    internal OutputPlanner? Outputs { get; private set; }

    /// <summary>The checksums that catalogs give for local files, by their full paths.</summary>
    internal IReadOnlyDictionary<string, Digest> Checksums { get; private set; } = new Dictionary<string, Digest>();

    /// <summary>Imports a workflow and hashes the files that travel with it.</summary>
    /// <exception cref="CampaignInvalidException">All errors, each with its file and line.</exception>
    internal FrozenCampaign Import(string file, CampaignId id, CancellationToken cancellationToken)
    {
        BundledFiles files = new(cancellationToken);
        ImportContext context = new(options, files, NewVariables(), _diagnostics, cancellationToken);
        WorkflowScope scope = Open(context, Path.GetFullPath(file), id) ?? throw _diagnostics.ToException();
        new WorkflowPlanner(context, scope).Run();
        context.Clusters.Apply();
        new HookPlanner(context, scope).Add(scope.Workflow.Annotations.Hooks, null);
        ReportUnusedFlags(scope, context);
        Decisions = context.Summary.Lines;
        Workflow workflow = scope.Workflow;
        (Outputs, Checksums) = (new OutputPlanner(context, scope), context.Sources.Checksums);
        CampaignSettings settings = new()
        {
            Metadata = MetadataReader.Limit(workflow.Annotations.Metadata, workflow.At, _diagnostics)
                .UnionBy([PegasusTerms.Mark], entry => entry.Key).Take(MetadataLimits.MaxKeys).ToDictionary(),
            InputMetadata = [.. context.InputMetadata.Select(input => new FileMetadata(input.Key, input.Value))],
        };
        if (context.Activities.IsFull)
        {
            _diagnostics.Error(
                workflow.At, $"the workflow needs more than {CampaignGraph.MaxActivities} activities", "split it");
        }

        if (options.IsStrict)
        {
            _diagnostics.Escalate();
        }

        return (_diagnostics.HasErrors ? null : Freeze(id, workflow, context.Activities, files, settings))
            ?? throw _diagnostics.ToException();
    }

    /// <summary>Imports a sub-workflow that a job has written.</summary>
    /// <param name="outer">What it inherits.</param>
    /// <param name="folder">The folder that holds its files.</param>
    /// <param name="cancellationToken">Cancels the import.</param>
    /// <exception cref="CampaignInvalidException">All errors, each with its file and line.</exception>
    internal SubCampaign ImportGenerated(Inheritance outer, string folder, CancellationToken cancellationToken)
    {
        Dictionary<DataRef, string> staged = outer.Staged.DistinctBy(lfn => outer.Inputs[lfn].Ref)
            .ToDictionary(lfn => outer.Inputs[lfn].Ref, lfn => Path.Combine(folder, lfn));
        InheritedFiles files = new(folder, outer.LocalFiles, staged);
        ImportContext context = new(options, files, NewVariables(), _diagnostics, cancellationToken)
        {
            Activities = new ActivityList(outer.MaxNameLength),
        };
        Job job = outer.Job;
        foreach (string name in outer.OuterActivities.Append(Expansion.Plugin))
        {
            context.Activities.Exclude(name, job.At);
        }

        Workflow enclosing = new(outer.RootName, job.At, [job], [], new Catalog(), Annotations.None);
        WorkflowScope scope = new(enclosing, Path.Combine(folder, BundledFiles.PrivateFolder), outer.Catalogs)
        {
            Sites = outer.Sites,
            IsForced = options.IsForced,
            ErrorHooks = outer.ErrorHooks,
        };
        JobLinks links = new(
            job,
            [.. job.Uses.Where(use => outer.Inputs.ContainsKey(use.Lfn)).Select(use => (use, outer.Inputs[use.Lfn]))],
            outer.Outputs,
            []);
        PlannedJob planned =
            new SubWorkflowPlanner(context, scope).Inline(links, context.Activities.Reserve("end", job.At), "");
        context.Clusters.Apply();
        if (options.IsStrict)
        {
            _diagnostics.Escalate();
        }

        ActivityInput[] results =
        [
            .. outer.Outputs.Select(use => planned.SourceOf(use.Lfn)?.As(use.Lfn)).OfType<ActivityInput>()
                .Select(file => file.Ref is DataRef.Output ? file : AsOutput(file, context.Activities, job.At)),
        ];
        return _diagnostics.HasErrors ? throw _diagnostics.ToException()
            : new SubCampaign(OutputUploads.AddTo(context.Activities.Specs, outer), results);
    }

    // The result of a sub-campaign must be an activity's output, also if it is the replica of a skipped job.
    private static ActivityInput AsOutput(ActivityInput replica, ActivityList activities, Position at)
    {
        const string Name = "file";
        ActivitySpec copy =
            JobPlanner.Forwarder(activities.Reserve("stage_out_replica", at), [replica with { Name = Name }]);
        activities.Specs.Add(copy with { Outputs = [new DataRef.Relative(Name)], IsIntermediate = true });
        return new ActivityInput(new DataRef.Output(copy.Name, Name), replica.Name);
    }

    private Variables NewVariables() => new(ReadVariable, _diagnostics)
    {
        UnusedKeys = options.FollowsPlanner ? ["contact"] : ["grids", "directories"],
    };

    private string? ReadVariable(string name) => PlannerVariables.Read(name, environment, options)
        ?? Array.FindLast(_properties, one => one.Key == "env." + name)?.Value;

    private WorkflowScope? Open(ImportContext context, string file, CampaignId id)
    {
        DocumentLoader loader = context.Loader;
        string folder = Path.GetDirectoryName(file)!;
        Property[] properties = _properties = PropertyLayers.Read(context, folder, environment);
        if (loader.ReadWorkflow(file) is not { } workflow)
        {
            return null;
        }

        (string Folder, string Log)? submit = ChooseSubmitFolder?.Invoke(
            ActivityList.Fit(workflow.Name), key => Array.FindLast(properties, one => one.Key == key)?.Value);
        context.Options = options with
        {
            SubmitFolder = submit?.Folder,
            WorkflowLog = submit?.Log,
            GeneratedRoots = GeneratedReads.Of(properties, _diagnostics),
            Sites = Maps.Merge(options.Sites, SiteSelector.MappingOf(properties, _diagnostics)),
            Plugins = BatchMapping.PluginsOf(properties, _diagnostics),
            Run = options.FollowsPlanner ? id.Text : null,
            DefaultScratch = options.FollowsPlanner ? Path.Combine(options.CurrentFolder ?? folder, "scratch") : null,
            HasHTCondor = options.FollowsPlanner && IsOnPath("condor_submit"),
            HasSendmail = IsOnPath("sendmail") || File.Exists("/usr/sbin/sendmail"),
        };
        CatalogSet catalogs = new CatalogAssembler(context).Assemble(workflow, folder, properties, null, _ => null);

        // Without a catalog, every job would seem to lack its program or its inputs.
        return loader.HasFailed ? null : new WorkflowScope(workflow, file, catalogs)
        {
            Sites = options.ExecutionSites,
            Clustering = options.Clustering,
            IsForced = options.IsForced,
        };
    }

    private bool IsOnPath(string program) =>
        (environment("PATH") ?? "").Split(':').Any(bin => File.Exists(Path.Combine(bin, program)));

    private void ReportUnusedFlags(WorkflowScope scope, ImportContext context)
    {
        Catalog[] catalogs = [.. context.Loader.AllCatalogs];
        IEnumerable<string> sites = catalogs.SelectMany(catalog => catalog.Sites.Keys
            .Concat(catalog.Transformations.Values.SelectMany(same => same).SelectMany(program => program.Sites)
                .Select(entry => entry.File.Site))
            .Concat(catalog.Replicas.Values.SelectMany(replica => replica.Copies).Select(copy => copy.Site)))
            .Concat(scope.Workflow.Jobs.Select(job => job.Annotations.Profiles.Site).OfType<string>());
        foreach (string site in options.Sites.Keys.Except([PhysicalFile.LocalSite, ProgramResolver.DefaultSite])
            .Where(site => !sites.Contains(site)))
        {
            _diagnostics.Warn(new Position("--site", 0), $"no catalog has the site {Diagnostics.Quote(site)}");
        }

        foreach (string site in options.ExecutionSites.Except([PhysicalFile.LocalSite, ProgramResolver.DefaultSite])
            .Except(sites).Except(context.Options.Sites.Keys).Except(scope.Catalogs.SiteOverrides.Keys))
        {
            _diagnostics.Error(
                new Position("--sites", 0), $"no catalog has the site {Diagnostics.Quote(site)}",
                _diagnostics.Suggest(site, sites) + "add it to sites.yml");
        }

        // The properties may serve other workflows too, so this is no error.
        string[] known =
        [
            .. sites, PhysicalFile.LocalSite, ProgramResolver.DefaultSite, .. context.Options.Sites.Keys,
            .. scope.Catalogs.SiteOverrides.Keys,
        ];
        foreach (string site in context.Options.Plugins?.Keys.Except(known) ?? [])
        {
            string key = BatchMapping.PluginPrefix + site;
            _diagnostics.Caution(
                scope.Catalogs.Properties[key].At,
                $"no catalog has the site of {Diagnostics.Quote(key)}; {_diagnostics.Suggest(site, known)}"
                + "add it to sites.yml");
        }

        foreach (string image in options.Images.Keys.Except(catalogs.SelectMany(catalog => catalog.Containers.Values)
            .SelectMany(container => new[] { container.Name, container.Image.Copies[0].Pfn })))
        {
            _diagnostics.Warn(
                new Position("--image", 0), $"no container has the name or image {Diagnostics.Quote(image)}");
        }
    }

    private FrozenCampaign? Freeze(
        CampaignId id, Workflow workflow, ActivityList activities, BundledFiles bundled, CampaignSettings settings)
    {
        LocalFile[] files = bundled.Select(
            activities.Specs.SelectMany(spec => spec.Inputs).Select(input => input.Ref).Concat(
                activities.Specs.SelectMany(spec => spec.Expansion?.Bounds?.Data ?? []).Select(DataRef.Parse)));
        try
        {
            CampaignGraph graph = CampaignGraph.Create(
                id, ActivityList.Fit(workflow.Name), activities.Specs, [.. files.Select(file => file.Carried)],
                settings);
            return new FrozenCampaign(graph, CampaignBytes.Encode(graph), files);
        }
        catch (CampaignInvalidException invalid)
        {
            foreach (CampaignProblem problem in invalid.Problems)
            {
                _diagnostics.Error(
                    activities.PositionOf(problem.Activity) ?? workflow.At,
                    (problem with { Remedy = "" }).ToString(),
                    PegasusTerms.Translate(problem.Remedy));
            }

            return null;
        }
    }
}
