using Swarm.Formats.Pegasus.Definitions;
using Swarm.Formats.Yaml;
using Swarm.Model;
using Swarm.Plugins.Pegasus;

namespace Swarm.Formats.Pegasus.Planning;

/// <summary>
/// Plans a sub-workflow that can be read only while the campaign runs: one activity converts it to a sub-campaign, a
/// generator adds that, and a join gathers its outputs.
/// </summary>
internal sealed class GeneratedWorkflowPlanner(ImportContext context, WorkflowScope scope)
{
    private const int MaxActivities = 100_000;
    private const int MaxDepth = 4;

    // The activity's name is followed by a dot, and that of a nested generator by ".expand".
    private const int NameOverhead = 8;

    private bool NeedsPlanner => context.Options is { FollowsPlanner: true } or { Plugins: not null };

    /// <summary>Adds the activities of a sub-workflow job.</summary>
    /// <param name="links">The job.</param>
    /// <param name="name">The name of the join.</param>
    internal PlannedJob Add(JobLinks links, string name)
    {
        Job job = links.Job;
        Dictionary<string, FileSource> inputs = links.Reads.ToDictionary(read => read.Use.Lfn, read => read.Source);
        string[] staged =
        [
            .. links.Reads.Select(read => read.Use)
                .Where(use => use.IsForPlanning || Path.GetExtension(use.Lfn) is ".yml" or ".yaml" or ".properties")
                .Select(use => use.Lfn),
        ];
        RequireInputs(job, staged);
        HashSet<string> data = [.. Reachable(links).SelectMany(source => source.Mirrors.Prepend(source.Ref))
            .Where(reference => reference is not DataRef.Output).Concat(GeneratedReads.ReferencesOf(context.Options))
            .Select(TextOf)];
        Inheritance inheritance = new()
        {
            Job = job with { Annotations = Annotations.None },
            Inputs = inputs,
            Staged = staged,
            Outputs = links.Writes,
            OuterActivities = links.After,
            Catalogs = scope.Catalogs with { InputFolders = [] },
            LocalFiles = context.Files.Added.Where(file => data.Contains(TextOf(file.Value))).ToDictionary(),
            ErrorHooks = [.. scope.ErrorHooks, .. SubWorkflowPlanner.ErrorHooksOf(job.Annotations.Hooks, context)],
            RootName = scope.RootName,
            Sites = scope.Sites,
            MaxNameLength = (context.IsGenerated ? context.Activities.MaxLength : Names.MaxActivityName)
                - name.Length - NameOverhead,
            Options = context.Options with
            {
                Run = context.Options.Run is { } run ? $"{run}/{name}" : null,
                IsForced = scope.IsForced,
            },
        };
        string converter = AddConverter(links, inheritance, name);
        AddGenerator(links, name, converter, data);
        HookPlanner hooks = new(context, scope);
        hooks.Add(
            [.. HookPlanner.Select(job.Annotations.Hooks, HookEvents.Start), .. inheritance.ErrorHooks], converter);
        hooks.Add(HookPlanner.Select(job.Annotations.Hooks, HookEvents.Success), name);
        return new PlannedJob(name, lfn => new FileSource(new DataRef.Output(name, lfn)));
    }

    private static string TextOf(DataRef reference) => (reference with { Digest = null }).ToString();

    private void RequireInputs(Job job, string[] staged)
    {
        string? properties = new PlannerArguments(job, "/", context.Diagnostics, context.PlacesOutputs).PropertiesFile;
        foreach (string name in new[] { job.WorkflowFile, properties }.OfType<string>().Except(staged)
            .Where(name => job.Uses.All(use => use.Lfn != name || use.IsOptional || !use.IsForPlanning)))
        {
            context.Diagnostics.Error(
                job.At,
                $"an agent imports this sub-workflow, and would not have {Diagnostics.Quote(name)}",
                "give it a replica, and list it in the job's 'uses' with 'forPlanning: true'");
        }
    }

    // All that the sub-workflow's jobs might read. Local files have to travel now, and the owner signs for the rest.
    private IEnumerable<FileSource> Reachable(JobLinks links)
    {
        IEnumerable<Catalog> own = links.Reads.Select(read => read.Use.IsForPlanning ? read.Source.Ref : null)
            .OfType<DataRef>().Select(context.Files.PathOf).OfType<string>()
            .Select(context.Loader.TryReadCatalog).OfType<Catalog>();

        // An entry that is not available matters only if the sub-workflow uses it.
        SourceResolver sources = new(context.Options, context.Files, new Diagnostics());
        return scope.Catalogs.Catalogs.Concat(own)
            .SelectMany(catalog => ProgramResolver.FilesOf(catalog, context.Options)
                .Concat(catalog.Replicas.Select(entry => (Name: entry.Key, Copies: entry.Value))))
            .Concat(JobSetup.ScriptsOf(scope.Catalogs).Select(script => (Name: JobSetup.ScriptName, Copies: script)))
            .Where(file => WorkflowReader.Normalize(file.Name) == file.Name)
            .Select(file => sources.Resolve(file.Copies, file.Name, [])).OfType<FileSource>()
            .Concat(links.Reads.Select(read => read.Source));
    }

    private string AddConverter(JobLinks links, Inheritance inheritance, string join)
    {
        ActivitySpec converter = new()
        {
            Name = context.Activities.Reserve("plan_" + join, links.Job.At),
            Plugin = PegasusConversion.Plugin,
            Arguments = [links.Job.WorkflowFile!],
            Options = new Dictionary<string, string> { [PegasusConversion.ContextOption] = inheritance.ToJson() },
            Inputs = [.. inheritance.Staged.Select(lfn => inheritance.Inputs[lfn].As(lfn))],
            Outputs = [new DataRef.Relative(PegasusConversion.ResultFile)],
            After = links.After,
            IsIntermediate = true,
        };
        Profiles profiles = links.Job.Annotations.Profiles with { FailureMessages = [] };
        context.Activities.Specs.Add(ProfileMapping.Apply(converter, profiles, scope.RootName));
        return converter.Name;
    }

    private void AddGenerator(JobLinks links, string name, string converter, HashSet<string> data)
    {
        // The bounds of the outermost generator also apply to those below it.
        Expansion expansion = new(ExpansionKind.SubCampaign, name)
        {
            Bounds = context.IsGenerated ? null : new ExpansionBounds
            {
                Plugins = [.. NeedsPlanner ? BatchMapping.Plugins : ["shell"], "noop", PegasusConversion.Plugin],
                Data = [.. data.Order(StringComparer.Ordinal)],
                MaxActivities = MaxActivities,
                MaxDepth = MaxDepth,
            },
        };
        ActivitySpec join = new()
        {
            Name = name,
            Plugin = Expansion.Plugin,
            After = links.After,
            IsIntermediate = true,
            Metadata = MetadataReader.Limit(links.Job.Annotations.Metadata, links.Job.At, context.Diagnostics),
        };
        DataRef.Output source = new(converter, RefPath.BaseName(PegasusConversion.ResultFile));
        IReadOnlyList<ActivitySpec> pair = expansion.ToActivities(join, source);

        // The conversion checks that required outputs have a producer; optional ones may be missing.
        context.Activities.Specs.AddRange(
            [pair[0], pair[1] with { OutputPatterns = [new("*", IsOptional: true), new(".*", IsOptional: true)] }]);
    }
}
