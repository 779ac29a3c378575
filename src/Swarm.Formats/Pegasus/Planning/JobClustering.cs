using Swarm.Formats.Pegasus.Definitions;
using Swarm.Formats.Yaml;
using Swarm.Model;

namespace Swarm.Formats.Pegasus.Planning;

/// <summary>Decides by their clustering profiles which batch jobs are submitted as one.</summary>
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
        if (activity.Plugin == BatchMapping.Shell || (label is null && !isHorizontal))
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
                .Append($"{activity.Plugin} {activity.Placement} {activity.Resources with { MemoryBytes = 0 }}"));
        _candidates[activity.Name] =
            new Candidate(new Kind(scope.Suffix, label, label is null ? job.Program : null, request), profiles, job.At);
    }

    /// <summary>Replaces the activities of the clustered jobs.</summary>
    internal void Apply()
    {
        if (_candidates.Count == 0)
        {
            return;
        }

        // The level rises along every edge but those within a label, so merging within a level makes no cycle.
        Dictionary<string, int> levels = [];
        foreach (ActivitySpec spec in activities.Specs)
        {
            levels[spec.Name] = spec.Dependencies().Select(parent => levels.GetValueOrDefault(parent)
                + (KindOf(spec.Name) is { Label: not null } kind && kind == KindOf(parent) ? 0 : 1)).Append(0).Max();
        }

        Dictionary<string, ActivitySpec[]> replaced = [];
        foreach (List<ActivitySpec> jobs in activities.Specs.Where(spec => _candidates.ContainsKey(spec.Name))
            .GroupBy(spec => (KindOf(spec.Name), levels[spec.Name])).SelectMany(same => Split([.. same]))
            .Where(jobs => jobs.Count > 1))
        {
            ClusterActivity cluster =
                new(activities.Reserve("merge_" + jobs[0].Name, _candidates[jobs[0].Name].At), jobs);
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
            (double runtime, long length) = (job.ExpectedTime?.TotalSeconds ?? 0, ClusterActivity.ScriptBytesOf(job));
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

    private sealed record Kind(string Scope, string? Label, TransformationName? Program, string Request);

    private sealed record Candidate(Kind Kind, Profiles Profiles, Position At);
}
