using Swarm.Formats.Pegasus.Definitions;
using Swarm.Formats.Yaml;
using Swarm.Model;

namespace Swarm.Formats.Pegasus.Planning;

/// <summary>Adds the jobs of sub-workflows to the campaign, between two activities that do nothing.</summary>
internal sealed class SubWorkflowPlanner(ImportContext context, WorkflowScope scope)
{
    internal const int MaxDepth = 16;

    private static readonly Resources s_markerNeeds = new(MilliCores: 100);

    private string Folder => Path.GetDirectoryName(scope.File)!;

    /// <summary>The error hooks of a sub-workflow, which has no activity of its own that could fail.</summary>
    internal static Hook[] ErrorHooksOf(IEnumerable<Hook> hooks, ImportContext context)
    {
        Hook[] selected = HookPlanner.Select(hooks, HookEvents.Error);
        foreach (Hook hook in selected)
        {
            context.Diagnostics.Warn(hook.At, "the error hook of a sub-workflow runs for each of its jobs that fails");
        }

        return selected;
    }

    /// <summary>Adds the activities of a sub-workflow job.</summary>
    internal PlannedJob Add(JobLinks links)
    {
        Job job = links.Job;
        string name = context.Activities.Reserve($"subworkflow_{job.Id}{scope.Suffix}", job.At);
        if (links.Reads.Any(read => read.Use.IsForPlanning && context.Files.PathOf(read.Source.Ref) is null))
        {
            context.SubWorkflows.Add(new(job, scope, null, [name]));
            return new GeneratedWorkflowPlanner(context, WithInputFiles(job)).Add(WithSiblingFiles(links), name);
        }

        if (job.Annotations.Profiles != Profiles.None)
        {
            context.Diagnostics.Note(
                job.At, "the profiles of a sub-workflow job are ignored: they are for its planner");
        }

        return Inline(links, name, $"{scope.Suffix}.{job.Id}");
    }

    /// <summary>Adds the jobs of a sub-workflow whose files can be read now.</summary>
    /// <param name="links">The sub-workflow job.</param>
    /// <param name="name">The name of the activity that ends it.</param>
    /// <param name="suffix">What follows the names of its jobs.</param>
    internal PlannedJob Inline(JobLinks links, string name, string suffix)
    {
        Job job = links.Job;
        if (Enter(links) is not { } inner)
        {
            return new PlannedJob(name, _ => null);
        }

        Hook[] hooks = [.. job.Annotations.Hooks, .. inner.Workflow.Annotations.Hooks];
        Hook[] atStart = HookPlanner.Select(hooks, HookEvents.Start);
        inner = inner with { Suffix = suffix, ErrorHooks = [.. scope.ErrorHooks, .. ErrorHooksOf(hooks, context)] };
        if (links.After.Count + atStart.Length > 0)
        {
            inner = inner with { Start = context.Activities.Reserve("start_" + name, job.At) };
            context.Activities.Specs.Add(Marker(inner.Start, links.After));
            new HookPlanner(context, scope).Add(atStart, inner.Start);
        }

        WorkflowPlanner planner = new(context, inner);
        int first = context.Activities.Specs.Count;
        planner.Run();
        context.SubWorkflows.Add(
            new(job, scope, inner, [.. context.Activities.Specs[first..].Select(one => one.Name)]));
        context.Activities.Specs.Add(Marker(name, [.. planner.Last]) with
        {
            Metadata = MetadataReader.Limit(
                Maps.Merge(job.Annotations.Metadata, inner.Workflow.Annotations.Metadata), job.At, context.Diagnostics),
        });
        new HookPlanner(context, scope).Add(HookPlanner.Select(hooks, HookEvents.Success), name);
        foreach (FileUse use in links.Writes.Where(use => !use.IsOptional && planner.SourceOf(use.Lfn) is null))
        {
            context.Diagnostics.Error(
                job.At with { Line = use.Line },
                $"no job of {Diagnostics.Quote(job.WorkflowFile!)} writes {Diagnostics.Quote(use.Lfn)}",
                "correct the name");
        }

        return new PlannedJob(name, planner.SourceOf) { InnerFiles = planner.Written };
    }

    private WorkflowScope WithInputFiles(Job job)
    {
        if (!context.Options.FollowsPlanner || context.IsGenerated)
        {
            return scope;
        }

        PlannerArguments arguments = new(job, Folder, new Diagnostics(), context.PlacesOutputs);
        Catalog inputs = InputFolderCatalog.Of(
            arguments.InputFolders.Concat(scope.Catalogs.InputFolders), job.At, context.Diagnostics);
        return scope with { Catalogs = scope.Catalogs with { Catalogs = [inputs, .. scope.Catalogs.Catalogs] } };
    }

    // It is not known yet which of them a generated workflow reads.
    private static JobLinks WithSiblingFiles(JobLinks links)
    {
        (FileUse Use, FileSource Source)[] more =
        [
            .. from lfn in links.SiblingFiles.Except(links.Job.Uses.Select(use => use.Lfn))
               let source = links.Upstream(lfn)
               where source is not null
               select (new FileUse(lfn, LinkType.Input, links.Job.At.Line), source),
        ];
        return links with
        {
            Job = links.Job with { Uses = [.. links.Job.Uses, .. more.Select(read => read.Use)] },
            Reads = [.. links.Reads, .. more],
            After = [.. links.After.Union(
                more.Select(read => read.Source.Ref).OfType<DataRef.Output>().Select(output => output.Activity))],
        };
    }

    /// <summary>An activity that only orders others.</summary>
    internal static ActivitySpec Marker(string name, IReadOnlyList<string> after) =>
        new() { Name = name, Plugin = "noop", After = after, Resources = s_markerNeeds };

    private WorkflowScope? Enter(JobLinks links)
    {
        Job job = links.Job;
        Dictionary<string, FileSource> inputs = links.Reads.ToDictionary(read => read.Use.Lfn, read => read.Source);
        if (Locate(job.WorkflowFile!, job, inputs) is not { } file
            || context.Loader.ReadWorkflow(file) is not { } workflow)
        {
            return null;
        }

        if (scope.Ancestry.Any(outer => outer.File == file) || scope.Ancestry.Count() > MaxDepth)
        {
            context.Diagnostics.Error(
                job.At,
                $"{Diagnostics.Quote(job.WorkflowFile!)} includes itself, or is nested more than {MaxDepth} deep",
                "remove the recursion");
            return null;
        }

        PlannerArguments arguments = new(job, Folder, context.Diagnostics, context.PlacesOutputs);
        bool mayBeAbsent = context.Options.FollowsPlanner && !context.IsGenerated;
        IReadOnlyList<Property> properties =
            arguments.PropertiesFile is { } conf && Locate(conf, job, inputs, mayBeAbsent) is { } path
                ? context.Loader.ReadProperties(path) : [];
        CatalogSet catalogs = new CatalogAssembler(context).Assemble(
            workflow,
            Path.GetDirectoryName(file)!,
            [.. properties, .. arguments.Properties],
            scope.Catalogs with { InputFolders = [.. arguments.InputFolders, .. scope.Catalogs.InputFolders] },
            named => inputs.TryGetValue(named, out FileSource? source) ? context.Files.PathOf(source.Ref) : null);
        return new WorkflowScope(workflow, file, catalogs)
        {
            Parent = scope,
            Sites = arguments.Sites.Count > 0 ? arguments.Sites : scope.Sites,
            Inputs = inputs,
            Clustering = arguments.Clustering,
            Exported = [.. links.Writes.Select(use => use.Lfn)],
            IsForced = scope.IsForced || arguments.IsForced,
            Upstream = links.Upstream,
            StagedOut = links.Writes.Where(use => use.IsStagedOut).Select(use => use.Lfn).ToHashSet(),
        };
    }

    // A file for planning is an input of the job, has a replica, or is beside the enclosing workflow.
    private string? Locate(string name, Job job, Dictionary<string, FileSource> inputs, bool mayBeAbsent = false)
    {
        if (!inputs.TryGetValue(name, out FileSource? source)
            && job.Uses.Any(use => use.Lfn == name && !use.IsOptional))
        {
            // The input has been reported as missing.
            return null;
        }

        string? path = source is not null ? context.Files.PathOf(source.Ref)
            : (scope.Catalogs.FindReplica(name, job.At, context.Diagnostics)?.Copies ?? [])
                .Select(SourceResolver.PathOf).Concat(context.Options.PathsOf(name, Folder))
                .FirstOrDefault(File.Exists);
        if (path is null && mayBeAbsent && source is null
            && scope.Catalogs.FindReplica(name, job.At, context.Diagnostics) is null)
        {
            PropertyLayers.WarnOfMissing(name, job.At, context.Diagnostics);
        }
        else if (path is null)
        {
            context.Diagnostics.Error(
                job.At, $"the file {Diagnostics.Quote(name)} of the sub-workflow is not on this machine",
                "give it a replica at the site local, and list it in the job's 'uses'");
        }

        return path;
    }
}
