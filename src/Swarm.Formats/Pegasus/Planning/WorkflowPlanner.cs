using Swarm.Formats.Pegasus.Definitions;
using Swarm.Formats.Yaml;
using Swarm.Model;

namespace Swarm.Formats.Pegasus.Planning;

/// <summary>Connects the jobs of one workflow to their files and to each other, and adds their activities.</summary>
internal sealed class WorkflowPlanner(ImportContext context, WorkflowScope scope)
{
    private readonly IReadOnlyList<Job> _jobs = scope.Workflow.Jobs;
    private readonly JobGraph _graph = new(scope.Workflow, context.Diagnostics);
    private readonly PlannedJob?[] _planned = new PlannedJob?[scope.Workflow.Jobs.Count];
    private readonly Dictionary<(string Lfn, bool IsOptional), FileSource?> _replicas = [];

    /// <summary>The activities after which all jobs have completed.</summary>
    internal IEnumerable<string> Last =>
        _planned.Where((_, job) => !_graph.HasChildren(job)).OfType<PlannedJob>().Select(job => job.Name);

    /// <summary>The files that its jobs write.</summary>
    internal IEnumerable<string> Written => _graph.Written;

    /// <summary>The final version of a file; null if no job writes it.</summary>
    internal FileSource? SourceOf(string lfn) =>
        _graph.LastWriter(lfn) is { } job ? _planned[job]?.SourceOf(lfn) : null;

    /// <summary>Adds the activities of all jobs.</summary>
    internal void Run()
    {
        JobPlanner programs = new(context, scope);
        SubWorkflowPlanner workflows = new(context, scope);
        DataReuse reuse = new(context, scope, _graph);
        HashSet<int> skipped = reuse.FindSkipped();
        UpstreamFiles upstream = new(_graph, scope, _planned);
        Dictionary<string, IReadOnlyDictionary<string, string>> metadata = CollectMetadata();
        foreach (int index in _graph.Order.TakeWhile(_ => !context.Activities.IsFull))
        {
            context.Cancellation.ThrowIfCancellationRequested();
            if (skipped.Contains(index))
            {
                string[] after = [.. _graph.Parents(index).Select(one => _planned[one]?.Name).OfType<string>()];
                _planned[index] = programs.Skip(_jobs[index], after, reuse.ReplicaOf);
                continue;
            }

            JobLinks links = Link(index, metadata);
            _planned[index] =
                links.Job.WorkflowFile is null ? programs.Add(links) : workflows.Add(upstream.Extend(links, index));
            upstream.Add(index);
        }

        programs.Finish();
    }

    // Any use of a file can give it metadata.
    private Dictionary<string, IReadOnlyDictionary<string, string>> CollectMetadata()
    {
        Dictionary<string, IReadOnlyDictionary<string, string>> metadata = [];
        foreach (FileUse use in _jobs.SelectMany(job => job.Uses).Where(use => use.Metadata.Count > 0))
        {
            metadata[use.Lfn] = Maps.Merge(metadata.GetValueOrDefault(use.Lfn, use.Metadata), use.Metadata);
        }

        return metadata;
    }

    private JobLinks Link(int index, Dictionary<string, IReadOnlyDictionary<string, string>> metadata)
    {
        Job job = _jobs[index];
        List<(FileUse Use, FileSource Source)> reads = [];
        List<FileUse> writes = [];
        foreach (FileUse declared in job.Uses)
        {
            FileUse use = metadata.TryGetValue(declared.Lfn, out var all) ? declared with { Metadata = all } : declared;
            if (use.Link != LinkType.Output && Find(index, use) is { } source)
            {
                reads.Add((use, source));
            }

            if (use.Link == LinkType.Output && !context.Options.FollowsPlanner
                && scope.Catalogs.Catalogs.Any(one => one.Replicas.ContainsKey(use.Lfn)))
            {
                context.Diagnostics.Warn(
                    job.At with { Line = use.Line },
                    $"the replica of {Diagnostics.Quote(use.Lfn)} is ignored; --as-pegasus skips its job",
                    "replica of an output");
            }

            if (use.IsWritten)
            {
                bool isResult = (use.IsStagedOut || scope.StagedOut.Contains(use.Lfn))
                    && (_graph.LastWriter(use.Lfn) ?? index) == index;
                writes.Add(isResult == use.IsStagedOut ? use : use with { IsStagedOut = isResult });
            }
        }

        IReadOnlyList<int> parents = _graph.ExplicitParents(index);
        IEnumerable<string> after = parents.Count == 0 && scope.Start is { } start
            ? [start] : parents.Select(parent => _planned[parent]?.Name).OfType<string>();

        // A sub-workflow need not read what its job lists, so it waits for the producers too.
        IEnumerable<string> producers =
            reads.Select(read => (read.Source.Ref as DataRef.Output)?.Activity).OfType<string>();
        return new JobLinks(
            job, reads, writes, [.. job.WorkflowFile is null ? after.Except(producers) : after.Union(producers)]);
    }

    private FileSource? Find(int job, FileUse use)
    {
        if (use.IsRead && _graph.WriterFor(job, use.Lfn) is { } writer)
        {
            return _planned[writer]?.SourceOf(use.Lfn);
        }

        if (scope.Inputs.TryGetValue(use.Lfn, out FileSource? inherited))
        {
            return inherited;
        }

        if (use.IsRead && scope.Upstream(use.Lfn) is { } earlier && (context.Options.FollowsPlanner
            || scope.Catalogs.FindReplica(use.Lfn, _jobs[job].At, context.Diagnostics) is null))
        {
            return earlier;
        }

        (string, bool) key = (use.Lfn, use.IsOptional);
        return _replicas.TryGetValue(key, out FileSource? known)
            ? known : _replicas[key] = FindReplica(use, _jobs[job].At with { Line = use.Line });
    }

    private FileSource? FindReplica(FileUse use, Position at)
    {
        Diagnostics diagnostics = context.Diagnostics;
        Replica? replica = scope.Catalogs.FindReplica(use.Lfn, at, diagnostics);
        List<string> problems = [];
        FileSource? source = replica is null ? null : context.Sources.Resolve(replica, use.Lfn, problems);
        source ??= replica is null || use.IsOptional ? null : context.Sources.Defer(replica, use.Lfn);
        if (source is not null)
        {
            AddMetadata(source, Maps.Merge(use.Metadata, replica!.Metadata), at);
            if (use.IsOptional && source.Ref is not DataRef.Relative)
            {
                diagnostics.Warn(at, "'optional' is ignored for a file that agents fetch from outside");
            }
        }
        else if (!use.IsOptional && problems.Count > 0)
        {
            diagnostics.Error(
                replica!.At,
                $"the input {Diagnostics.Quote(use.Lfn)} is not available: {string.Join(", and ", problems.Take(5))}",
                "correct the replica, or name a folder that has the file with --input-dir");
        }
        else if (!use.IsOptional && !_graph.HasCycle)
        {
            IEnumerable<string> known = _graph.Written.Where(lfn => lfn != use.Lfn)
                .Concat(scope.Catalogs.Catalogs.SelectMany(catalog => catalog.Replicas.Keys));
            diagnostics.Error(
                at,
                $"the input {Diagnostics.Quote(use.Lfn)} is missing: no job writes it, and it has no replica",
                diagnostics.Suggest(use.Lfn, known)
                    + (context.IsGenerated ? "add it to the inputs of the sub-workflow's job"
                        : "add it to the replica catalog, or name its folder with --input-dir")
                    + (scope.Parent is null ? "" : "; or list it as an output of the sub-workflow job that makes it"));
        }

        return source;
    }

    private void AddMetadata(FileSource source, IReadOnlyDictionary<string, string> metadata, Position at)
    {
        if (metadata.Count > 0 && context.InputMetadata.Count >= MetadataLimits.MaxInputs)
        {
            context.Diagnostics.Note(at, $"metadata beyond {MetadataLimits.MaxInputs} input files is ignored");
        }
        else if (metadata.Count > 0)
        {
            context.InputMetadata[(source.Ref with { Digest = null }).ToString()] =
                MetadataReader.Limit(metadata, at, context.Diagnostics);
        }
    }
}
