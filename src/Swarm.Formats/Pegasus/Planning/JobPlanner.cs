using Swarm.Formats.Pegasus.Definitions;
using Swarm.Formats.Yaml;
using Swarm.Model;

namespace Swarm.Formats.Pegasus.Planning;

/// <summary>Converts the jobs that run a program to activities.</summary>
/// <remarks>
/// The outputs of an activity are either all intermediate or all results under their logical names. If those of a job
/// are neither, they are intermediate, and a second activity publishes the staged-out ones.
/// </remarks>
internal sealed class JobPlanner(ImportContext context, WorkflowScope scope)
{
    private static readonly Resources s_stageOutNeeds = new(MilliCores: 100);

    private readonly ProgramResolver _programs = new(context, scope.Catalogs, scope.Sites);
    private readonly BatchMapping _batch = new(context);
    private readonly JobSetup _setup = new(context, scope);
    private readonly SharedFolders _shared = new(context, scope);
    private readonly Annotations _defaults = Annotations.None with { Profiles = scope.Defaults };

    /// <summary>An activity that does nothing, so that its inputs can be declared as its outputs.</summary>
    internal static ActivitySpec Forwarder(string name, IEnumerable<ActivityInput> files) => new()
    {
        Name = name,
        Plugin = "shell",
        Arguments = ["/bin/sh", "-c", ":"],
        Inputs = [.. files],
        Resources = s_stageOutNeeds,
    };

    internal static bool IsForwarder(ActivitySpec activity) => activity.Arguments is ["/bin/sh", "-c", ":"];

    /// <summary>Adds the activities of a job.</summary>
    internal PlannedJob Add(JobLinks links)
    {
        Job job = links.Job;
        string name = context.Activities.Reserve($"{job.Program?.Name}_{job.Id}{scope.Suffix}", job.At);
        OutputLayout outputs = OutputLayout.Of(links.Writes);
        PlannedJob planned = new(name, lfn => new FileSource(new DataRef.Output(name, outputs.PathOf(lfn))));
        Annotations own = job.Annotations.Over(_defaults);
        if (job.Program is null || _programs.Resolve(job, own.Profiles) is not { } program)
        {
            return planned;
        }

        Annotations all = program.Annotations.Over(own);
        bool isShared = _shared.AppliesTo(all.Profiles);
        ActivitySpec activity =
            _batch.Apply(Build(name, links, program, outputs, all, isShared), all.Profiles, program.Site);
        activity = isShared ? _shared.AfterCreation(activity, program.Site, all.Profiles, job.At) : activity;
        context.Clusters.Add(activity, job, all, scope);
        context.Summary.Add(program.Site, activity.Plugin);
        FileUse[] results = [.. links.Writes.Where(file => file.IsStagedOut)];
        bool isDirect = results.Length == links.Writes.Count && !results.Any(file => file.Lfn.Contains('/'));
        context.Activities.Specs.Add(isDirect ? activity : activity with { IsIntermediate = true });
        if (!isDirect && results.Length > 0)
        {
            // The agent of a batch site may run no programs itself.
            Placement place = activity.Plugin == BatchMapping.Shell ? program.Placement : Placement.Anywhere;
            AddStageOut(planned, results, place, job.At);
        }

        if (all.Hooks.Count + scope.ErrorHooks.Count > 0)
        {
            new HookPlanner(context, scope).Add(all.Hooks.Concat(scope.ErrorHooks), name);
        }

        return planned;
    }

    /// <summary>Adds an activity that keeps the place of a job in the order, and stages out its replicas.</summary>
    internal PlannedJob Skip(Job job, string[] parents, Func<string, FileSource?> replicaOf)
    {
        string name = context.Activities.Reserve($"reused_{job.Program?.Name}_{job.Id}{scope.Suffix}", job.At);
        PlannedJob planned = new(name, replicaOf);
        context.Summary.Skipped++;
        context.Activities.Specs.Add(
            SubWorkflowPlanner.Marker(name, parents.Length == 0 && scope.Start is { } start ? [start] : parents));
        FileUse[] results =
        [
            .. job.Uses.Where(
                use => use.Link == LinkType.Output && (use.IsStagedOut || scope.StagedOut.Contains(use.Lfn))),
        ];
        if (results.Length > 0)
        {
            AddStageOut(planned, results, Placement.Anywhere, job.At);
        }

        return planned;
    }

    /// <summary>Adds the activities that follow all jobs.</summary>
    internal void Finish() => _shared.AddCleanup();

    private ActivitySpec Build(
        string name, JobLinks links, ResolvedProgram program, OutputLayout outputs, Annotations annotations,
        bool isShared)
    {
        Job job = links.Job;
        JobCommand command = new(program.Path, JobArguments.Of(job, program.Path, annotations.Profiles, context))
        {
            SuccessMessages = annotations.Profiles.SuccessMessages,
        };

        // In Pegasus, a job has its own copy of each input, and may change or delete it.
        bool isWritable = context.Options.FollowsPlanner && !isShared;
        ActivityInput[] inputs =
        [
            .. links.Reads.Select(read => read.Use.IsWritten
                ? read.Source.As(command.CopyIn(read.Use))
                : read.Source.As(read.Use.Lfn) with { IsWritable = isWritable }),
            .. program.Inputs,
            .. _setup.Prepare(command, links, program, annotations.Profiles),
        ];
        command.Expect([.. outputs.InFolders]);
        if (isShared)
        {
            string scratch = _shared.ScratchOf(program.Site);
            _shared.Enter(command, links, program);
            program = program with { Mounts = [$"{scratch}:{scratch}:rw", .. program.Mounts] };
        }

        string[] checkpoints = [.. job.Uses.Where(use => use.Link == LinkType.Checkpoint).Select(use => use.Lfn)];
        ActivitySpec activity = new()
        {
            Name = name,
            Plugin = "shell",
            Inputs = program.Inputs.Count == 0 ? inputs : WithoutRepeatedPrograms(inputs, job),
            After = links.After,
            Placement = program.Placement,
            StandardInput = links.Reads.Any(read => read.Use.Lfn == job.Stdin) ? job.Stdin : null,
            StandardOutput = job.Stdout,
            StandardError = job.Stderr,
            Checkpoint = checkpoints.Length > 0 ? new CheckpointPolicy(checkpoints) : null,
            Metadata = MetadataReader.Limit(annotations.Metadata, job.At, context.Diagnostics),
        };
        activity = program.HasContainer ? activity with { Options = program.ContainerOptions() } : activity;
        activity = outputs.ApplyTo(command.ApplyTo(activity), job.At, context.Diagnostics);
        activity = ProfileMapping.Apply(activity, annotations.Profiles, scope.RootName);

        // A private working directory has no path before the job starts.
        string folder = isShared ? _shared.FolderOf(program.Site) : ".";
        return _setup.WithVariables(activity, program.Site, annotations.Profiles, folder);
    }

    // A job may also list a program among its inputs.
    private ActivityInput[] WithoutRepeatedPrograms(ActivityInput[] inputs, Job job)
    {
        OrderedDictionary<string, ActivityInput> named = new(inputs.Length);
        foreach (ActivityInput input in inputs)
        {
            if (named.TryGetValue(input.Name, out ActivityInput? other) && other.Ref != input.Ref)
            {
                context.Diagnostics.Error(
                    job.At, $"{Diagnostics.Quote(input.Name)} is the name of a program and of another file of the job",
                    "rename one of them");
            }

            named[input.Name] = input;
        }

        return [.. named.Values];
    }

    private void AddStageOut(PlannedJob job, FileUse[] results, Placement placement, Position at)
    {
        IEnumerable<ActivityInput> files = results.Select(file => job.SourceOf(file.Lfn)!.As(file.Lfn));
        ActivitySpec activity =
            Forwarder(context.Activities.Reserve("stage_out_" + job.Name, at), files) with { Placement = placement };
        context.Activities.Specs.Add(
            new OutputLayout(results, byFolder: true).ApplyTo(activity, at, context.Diagnostics));
    }
}
