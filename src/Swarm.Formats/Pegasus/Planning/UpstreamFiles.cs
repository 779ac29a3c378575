using Swarm.Formats.Pegasus.Definitions;

namespace Swarm.Formats.Pegasus.Planning;

/// <summary>
/// Lets a sub-workflow read what earlier jobs and sub-workflows wrote, as the cache files of Pegasus' planner do.
/// </summary>
internal sealed class UpstreamFiles(JobGraph graph, WorkflowScope scope, IReadOnlyList<PlannedJob?> planned)
{
    // The sub-workflows that write each file, in the order of the graph.
    private readonly Dictionary<string, List<int>> _innerWriters = [];

    /// <summary>Records a sub-workflow that has been planned.</summary>
    internal void Add(int job)
    {
        foreach (string lfn in planned[job]?.InnerFiles ?? [])
        {
            _innerWriters.TryAdd(lfn, []);
            _innerWriters[lfn].Add(job);
        }
    }

    /// <summary>The links of a sub-workflow job, with the files before it.</summary>
    internal JobLinks Extend(JobLinks links, int job)
    {
        Lazy<HashSet<int>> ancestors = new(() => graph.Ancestors(job));
        FileSource? Find(string lfn) => (_innerWriters.GetValueOrDefault(lfn) ?? [])
            .Prepend(graph.LastWriter(lfn) ?? -1).Where(writer => writer >= 0 && ancestors.Value.Contains(writer))
            .Select(writer => planned[writer]?.SourceOf(lfn)).LastOrDefault() ?? scope.Upstream(lfn);
        return links with
        {
            Upstream = Find,
            SiblingFiles = graph.Parents(job).Where(parent => scope.Workflow.Jobs[parent].WorkflowFile is not null)
                .SelectMany(parent => scope.Workflow.Jobs[parent].Uses.Where(use => use.Link == LinkType.Output)
                    .Select(use => use.Lfn).Concat(planned[parent]?.InnerFiles ?? [])),
        };
    }
}
