namespace Swarm.Testbed;

/// <summary>Checks the history that a swarm reports against what the executions recorded of themselves.</summary>
internal static class CommitAudit
{
    private const string Completed = "Completed";
    private const int InputMissing = 300;

    /// <summary>Lists the violations of invariants I1 and I3.</summary>
    /// <param name="history">The changes of activities, in order.</param>
    /// <param name="executions">The witness.</param>
    /// <param name="isWitnessed">Whether an activity of a campaign records its executions.</param>
    internal static IEnumerable<string> Check(
        IEnumerable<HistoryEntry> history,
        IEnumerable<ExecutionRecord> executions,
        Func<string, string, bool> isWitnessed)
    {
        ILookup<(string, string, long), string> ends = executions.Where(line => line.IsEnd)
            .ToLookup(line => (line.Campaign, line.Activity, line.Attempt), line => line.Agent);
        foreach (var activity in history.GroupBy(change => (change.Campaign, change.Activity)))
        {
            (string campaign, string name) = activity.Key;
            bool hasResult = false;
            foreach (HistoryEntry change in activity)
            {
                if (change.State == Completed && hasResult)
                {
                    yield return $"I1: {campaign}/{name} is committed again in attempt {change.Attempt} although an "
                        + "earlier result is valid";
                }

                IEnumerable<string> finishers = ends[(campaign, name, change.Attempt)];
                if (change.State == Completed && !IsAtSite(change) && isWitnessed(campaign, name)
                    && !finishers.SequenceEqual([change.Agent]))
                {
                    yield return $"I1: {campaign}/{name}.{change.Attempt} is committed for {change.Agent}, and its end "
                        + $"was recorded by: {string.Join(", ", finishers.DefaultIfEmpty("nobody"))}";
                }

                hasResult = HasResultAfter(hasResult, change);
            }

            // Another site runs it in a campaign of its own. A result that it made up must not be the one that stays.
            if (activity.LastOrDefault(change => change.State == Completed) is { } last && IsAtSite(last)
                && !ends.Any(end => end.Key.Item1 != campaign && end.Key.Item2 == name)
                && isWitnessed(campaign, name))
            {
                yield return $"I1: {campaign}/{name} is committed for {last.Agent}, but did not end there";
            }

            if (activity.Zip(activity.Skip(1)).Any(pair => pair.First.Attempt > pair.Second.Attempt))
            {
                yield return $"I3: the attempts of {campaign}/{name} do not only grow";
            }

            foreach (IGrouping<long, HistoryEntry> attempt in activity.GroupBy(change => change.Attempt))
            {
                string[] owners = [.. attempt.Select(change => change.Agent).Where(one => one.Length > 0).Distinct()];
                if (owners.Length > 1)
                {
                    yield return $"I3: {campaign}/{name}.{attempt.Key} has the owners {string.Join(", ", owners)}";
                }
            }
        }
    }

    /// <summary>Whether an activity has a valid result after these changes.</summary>
    internal static bool HasResult(IEnumerable<HistoryEntry> changes) => changes.Aggregate(false, HasResultAfter);

    private static bool IsAtSite(HistoryEntry change) => change.Agent.StartsWith("site:", StringComparison.Ordinal);

    // A second result is allowed only after the log records that the first one's outputs are lost.
    private static bool HasResultAfter(bool hasResult, HistoryEntry change) =>
        change.State == Completed || (hasResult && change.Code != InputMissing);
}
