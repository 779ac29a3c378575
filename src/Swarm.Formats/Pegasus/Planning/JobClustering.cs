using Swarm.Formats.Pegasus.Definitions;
using Swarm.Formats.Yaml;
using Swarm.Model;

namespace Swarm.Formats.Pegasus.Planning;

/// <summary>Decides by their clustering profiles which jobs run as one activity.</summary>
/// <remarks>
/// A cluster is split where its jobs differ in their batch request or container, have other jobs between them, or have
/// more than 100 kB of commands.
/// </remarks>
internal sealed class JobClustering(ActivityList activities, Diagnostics diagnostics)
{
    private const string Size = "pegasus.clusters.size";
    private const string Number = "pegasus.clusters.num";
    private const string MaxRuntime = "pegasus.clusters.maxruntime";

    private readonly Dictionary<string, Candidate> _candidates = [];

    /// <summary>Considers a job for a cluster.</summary>
    internal void Add(ActivitySpec activity, Job job, Annotations annotations, WorkflowScope scope)
    {
        Profiles profiles = annotations.Profiles;

        // A wall time is that of a whole cluster only if its author asked for clusters.
        bool Uses(string technique) =>
            scope.Clustering.Count == 0 ? profiles.WallTime is null : scope.Clustering.Contains(technique);
        string? label = scope.Clustering.Contains("whole") ? "" : Uses("label") ? profiles.Text("pegasus.label") : null;
        bool isHorizontal =
            Uses("horizontal") && (profiles.Count(Size) ?? profiles.Count(Number) ?? profiles.Count(MaxRuntime)) > 0;

        // Agents gain no time from a cluster, but jobs that their author has put together may need each other's files.
        bool sharesFolder = label is not null && scope.Clustering.Count > 0;
        if ((activity.Plugin == BatchMapping.Shell && !sharesFolder) || (label is null && !isHorizontal))
        {
            return;
        }

        if (activity is not { Checkpoint: null, FailurePatterns.Count: 0 }
            || annotations.Hooks.Count + scope.ErrorHooks.Count > 0)
        {
            diagnostics.Warn(job.At, "a job with a hook, a checkpoint or a failure message is not clustered");
            return;
        }

        string request = string.Join(
            '\n',
            ClusterActivity.OptionsOf(activity).Select(option => $"{option}").Order(StringComparer.Ordinal)
                .Concat(activity.Limits.Select(limit => limit.Name))
                .Append($"{activity.Plugin} {activity.Placement}")
                .Append(sharesFolder ? "" : $"{activity.Resources with { MemoryBytes = 0 }}"));
        Kind kind = new(scope.Suffix, label, label is null ? job.Program : null, request, sharesFolder);
        _candidates[activity.Name] = new Candidate(kind, profiles, job.At);
    }

    /// <summary>Replaces the activities of the clustered jobs.</summary>
    internal void Apply()
    {
        if (_candidates.Count == 0)
        {
            return;
        }

        Dictionary<string, int> levels = Levels();
        List<ActivitySpec>[] clusters =
        [
            .. activities.Specs.Where(spec => _candidates.ContainsKey(spec.Name))
                .GroupBy(spec => (KindOf(spec.Name), levels[spec.Name])).SelectMany(same => Split([.. same]))
                .Where(jobs => jobs.Count > 0),
        ];
        WarnOfSplits(clusters.Select(jobs => _candidates[jobs[0].Name]));
        Dictionary<string, ActivitySpec[]> replaced = [];
        foreach (List<ActivitySpec> jobs in clusters.Where(jobs => jobs.Count > 1))
        {
            Candidate first = _candidates[jobs[0].Name];
            ClusterActivity cluster =
                new(activities.Reserve("merge_" + jobs[0].Name, first.At), jobs, first.Kind.SharesFolder);
            foreach ((int index, ActivitySpec job) in jobs.Index())
            {
                replaced[job.Name] = index > 0
                    ? [cluster.Receiver(index)] : [cluster.Build(TimeLimitOf(jobs)), cluster.Receiver(0)];
            }
        }

        ActivitySpec[] all = [.. activities.Specs.SelectMany(spec => replaced.GetValueOrDefault(spec.Name) ?? [spec])];
        activities.Specs.Clear();
        activities.Specs.AddRange(all);
    }

    private Kind? KindOf(string activity) => _candidates.GetValueOrDefault(activity)?.Kind;

    // The level rises along every edge but those within a label, so merging within a level makes no cycle.
    private Dictionary<string, int> Levels()
    {
        Dictionary<string, int> levels = [];
        foreach (ActivitySpec[] group in GroupsInOrder())
        {
            Kind? kind = KindOf(group[0].Name);
            int level = group.SelectMany(spec => spec.Dependencies()).Select(parent => levels.GetValueOrDefault(parent)
                + (kind is { Label: not null } && kind == KindOf(parent) ? 0 : 1)).Append(0).Max();
            Array.ForEach(group, spec => levels[spec.Name] = level);
        }

        return levels;
    }

    // Parents come first. Jobs that share a folder are one group, unless that makes a cycle or follows one.
    private IEnumerable<ActivitySpec[]> GroupsInOrder()
    {
        ActivitySpec[][] groups =
        [
            .. activities.Specs
                .GroupBy(spec => KindOf(spec.Name) is { SharesFolder: true } kind ? kind : (object)spec.Name)
                .Select(same => same.ToArray()),
        ];
        Dictionary<string, int> groupOf = groups.SelectMany((group, index) => group.Select(spec => (spec.Name, index)))
            .ToDictionary();
        int[][] parents =
        [
            .. groups.Select((group, index) => group.SelectMany(spec => spec.Dependencies())
                .Select(parent => groupOf.GetValueOrDefault(parent, index)).Except([index]).ToArray()),
        ];
        ILookup<int, int> children = parents.SelectMany((some, child) => some.Select(parent => (parent, child)))
            .ToLookup(edge => edge.parent, edge => edge.child);
        int[] waiting = [.. parents.Select(some => some.Length)];
        List<int> order = [.. Enumerable.Range(0, groups.Length).Where(index => waiting[index] == 0)];
        for (int i = 0; i < order.Count; i++)
        {
            foreach (int child in children[order[i]])
            {
                if (--waiting[child] == 0)
                {
                    order.Add(child);
                }
            }
        }

        return order.Select(index => groups[index])
            .Concat(activities.Specs.Where(spec => waiting[groupOf[spec.Name]] > 0).Select(spec => new[] { spec }));
    }

    private void WarnOfSplits(IEnumerable<Candidate> firstJobs)
    {
        foreach (Candidate apart in firstJobs.Where(job => job.Kind.SharesFolder)
            .GroupBy(job => (job.Kind.Scope, job.Kind.Label)).SelectMany(parts => parts.Skip(1)))
        {
            diagnostics.Caution(
                apart.At,
                "a cluster is split at this job, because of its batch request, container, dependencies or size; its "
                + "parts share no folder, so list all of a job's files in 'uses'");
        }
    }

    private TimeSpan? TimeLimitOf(List<ActivitySpec> jobs) =>
        jobs.Max(job => _candidates[job.Name].Profiles.WallTime)
        ?? (jobs.TrueForAll(job => job is { TimeLimit: not null, ExpectedTime: not null })
            ? TimeSpan.FromMinutes(Math.Ceiling(jobs.Sum(job => job.ExpectedTime!.Value.TotalMinutes))) : null);

    private IEnumerable<List<ActivitySpec>> Split(ActivitySpec[] jobs)
    {
        Candidate first = _candidates[jobs[0].Name];
        Profiles hints = first.Kind.Label is null ? first.Profiles : Profiles.None;
        int size = ((jobs.Length - 1) / hints.Count(Number)) + 1 ?? hints.Count(Size) ?? jobs.Length;
        List<ActivitySpec> cluster = [];
        (double seconds, long bytes) = (0, 0);
        foreach (ActivitySpec job in jobs)
        {
            double runtime = job.ExpectedTime?.TotalSeconds ?? 0;
            long length = ClusterActivity.ScriptBytesOf(job, first.Kind.SharesFolder);
            if (cluster.Count == size || seconds + runtime > hints.Count(MaxRuntime)
                || bytes + length > ClusterActivity.MaxScriptBytes)
            {
                yield return cluster;
                (cluster, seconds, bytes) = ([], 0, 0);
            }

            cluster.Add(job);
            (seconds, bytes) = (seconds + runtime, bytes + length);
        }

        yield return cluster;
    }

    private sealed record Kind(
        string Scope, string? Label, TransformationName? Program, string Request, bool SharesFolder);

    private sealed record Candidate(Kind Kind, Profiles Profiles, Position At);
}
