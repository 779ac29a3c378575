using Swarm.Formats.Pegasus.Definitions;
using Swarm.Formats.Yaml;

namespace Swarm.Formats.Pegasus.Planning;

/// <summary>Finds the jobs that Pegasus does not run, because their outputs have replicas or are not needed.</summary>
/// <remarks>
/// A job runs in any case if its local replica is missing, or if it has an <c>inout</c> file or an output that is a
/// folder.
/// </remarks>
internal sealed class DataReuse(ImportContext context, WorkflowScope scope, JobGraph graph)
{
    private const string ScopeKey = "pegasus.data.reuse.scope";

    private readonly IReadOnlyList<Job> _jobs = scope.Workflow.Jobs;
    private readonly Dictionary<string, FileSource?> _replicas = [];

    /// <summary>The replica of an output; null if it has none that can be used.</summary>
    internal FileSource? ReplicaOf(string lfn) => _replicas.TryGetValue(lfn, out FileSource? known) ? known
        : _replicas[lfn] = scope.Catalogs.FindReplica(lfn, scope.Workflow.At, context.Diagnostics) is { } replica
            ? context.Sources.Resolve(replica, lfn, []) : null;

    /// <summary>The jobs to skip.</summary>
    internal HashSet<int> FindSkipped()
    {
        HashSet<int> skipped = [];
        if (!context.Options.FollowsPlanner || scope.IsForced || scope.Defaults.Has(ScopeKey, "none"))
        {
            return skipped;
        }

        // An enclosing or sibling workflow may read a file that no job of this one reads.
        HashSet<string> read = [.. _jobs.SelectMany(job => job.Uses).Where(use => use.IsRead).Select(use => use.Lfn)];
        HashSet<string> needed = [.. scope.Exported];
        bool IsNeeded(FileUse use) =>
            use.IsStagedOut || needed.Contains(use.Lfn) || (scope.Parent is not null && !read.Contains(use.Lfn));
        foreach (int index in graph.Order.Reverse())
        {
            Job job = _jobs[index];
            FileUse[] outputs = [.. job.Uses.Where(use => use.Link == LinkType.Output)];
            bool isUnused = graph.HasChildren(index) && graph.Children(index).All(skipped.Contains);
            bool MayReuse(FileUse use) => IsEnabled(job) && graph.LastWriter(use.Lfn) == index
                && ReplicaOf(use.Lfn) is not null;
            if (job.WorkflowFile is null
                && job.Uses.All(use => use.Link is LinkType.Input or LinkType.Output
                    || (use.Link == LinkType.Checkpoint && !needed.Contains(use.Lfn)))
                && outputs.Where(IsNeeded).All(MayReuse) && (isUnused || outputs.Any(MayReuse)))
            {
                skipped.Add(index);
                CautionIfShared(job, outputs.Where(MayReuse));
            }
            else
            {
                needed.UnionWith(job.Uses.Where(use => use.IsRead).Select(use => use.Lfn));
            }
        }

        return skipped;
    }

    private void CautionIfShared(Job job, IEnumerable<FileUse> reused)
    {
        foreach (FileUse use in reused.Where(use => !context.Reused.Add((use.Lfn, ReplicaOf(use.Lfn)!.Ref))))
        {
            context.Diagnostics.Caution(
                job.At,
                $"several workflows write {Diagnostics.Quote(use.Lfn)}, and one replica stands for all of them; "
                + "if their files differ, pass --force or give them different names",
                "shared replica");
        }
    }

    private bool IsEnabled(Job job) => !scope.Defaults.Has(ScopeKey, "partial")
        || job.Annotations.Profiles.Has("pegasus.enable_for_data_reuse", "true");
}
