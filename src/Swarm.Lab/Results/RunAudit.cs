namespace Swarm.Lab.Results;

/// <summary>Checks that nothing was lost and nothing was committed twice.</summary>
internal static class RunAudit
{
    private const int MaxViolations = 50;

    /// <summary>Adds the violations that the history and the witness show.</summary>
    /// <param name="acknowledged">The campaigns that the swarm accepted.</param>
    /// <param name="isWitnessed">Whether an activity records its executions.</param>
    internal static RunRecord Check(
        RunRecord run, IReadOnlyList<CampaignGraph> acknowledged, Func<ActivitySpec, bool> isWitnessed)
    {
        HashSet<(string, string)> witnessed =
        [
            .. acknowledged.SelectMany(
                graph => graph.Activities.Where(isWitnessed).Select(spec => (graph.Id.Text, spec.Name))),
        ];

        // A delegated job keeps its name at the site that runs it.
        HashSet<string> names = [.. witnessed.Select(one => one.Item2)];
        HashSet<string> hosted = [.. run.Hosted.Select(one => one.Campaign)];
        IEnumerable<string> commits = CommitAudit.Check(
            run.Events.Concat(run.Hosted).Select(
                one => new HistoryEntry(one.Campaign, one.Job, $"{one.State}", one.Attempt, one.Agent, (int)one.Code)),
            run.Witness,
            (campaign, job) => hosted.Contains(campaign) ? names.Contains(job) : witnessed.Contains((campaign, job)));
        IEnumerable<string> repeats = run.Witness.Where(line => !line.IsEnd)
            .GroupBy(line => (line.Campaign, line.Activity, line.Attempt)).Where(starts => starts.Count() > 1)
            .Select(starts => $"I3: {starts.Key.Campaign}/{starts.Key.Activity}.{starts.Key.Attempt} was started by "
                + string.Join(" and ", starts.Select(line => line.Agent)));
        return run with
        {
            WitnessedJobs = witnessed.Count,
            Violations =
                [.. run.Violations.Concat(Lost(run, acknowledged)).Concat(commits).Concat(repeats).Take(MaxViolations)],
        };
    }

    // At a timeout, jobs may be unfinished, but their campaign must be known.
    private static IEnumerable<string> Lost(RunRecord run, IReadOnlyList<CampaignGraph> acknowledged)
    {
        ILookup<string, JobEvent> campaigns = run.Events.ToLookup(one => one.Campaign);
        foreach (CampaignGraph graph in acknowledged)
        {
            if (!campaigns.Contains(graph.Id.Text))
            {
                yield return $"I2: {graph.Id} was acknowledged, but is not in the history";
                continue;
            }

            // A job whose outputs were lost and are no longer needed stays completed.
            HashSet<string> ended =
                [.. campaigns[graph.Id.Text].Where(one => one.State.IsFinal()).Select(one => one.Job)];
            foreach (ActivitySpec job in graph.Activities.Where(job => !run.IsTimedOut && !ended.Contains(job.Name)))
            {
                yield return $"I2: {graph.Id} has ended, but {job.Name} has no outcome";
            }
        }
    }
}
