using System.Text.RegularExpressions;
using Xunit;

namespace Swarm.Faults;

/// <summary>
/// The invariants of every test: each activity has exactly one committed result (I1), nothing acknowledged is lost
/// (I2), each attempt has one owner and attempt numbers only grow (I3), everything ends in time (I4, which the test
/// itself waits for), no stray files or processes remain (I5), and the history explains every unsuccessful run (I6).
/// They are checked against the activities' execution records, each agent's history and the log on the broker's disk.
/// </summary>
internal sealed class Invariants(FaultRun run)
{
    private const int InputMissing = 300;
    private const int AgentLost = 600;
    private const string OnDisk = "the log on the broker's disk";

    private static readonly TimeSpan s_limit = TimeSpan.FromSeconds(30);

    private readonly Dictionary<string, IReadOnlyList<ChangeFacts>> _stories = [];
    private readonly Dictionary<string, CampaignFacts> _facts = [];

    /// <summary>Checks the invariants that need running agents.</summary>
    internal async Task CheckLiveAsync()
    {
        string[] names = [.. run.Swarm.Agents.Select(agent => agent.Name).Where(name => !run.Gone.Contains(name))];
        foreach (string id in run.Accepted)
        {
            foreach (string name in names)
            {
                IReadOnlyList<ChangeFacts> story = await StoryAsync(id, name);
                _stories.TryAdd(id, story);
                Assert.True(
                    _stories[id].SequenceEqual(story),
                    $"I1: {names[0]} and {name} report different histories of {id}:\n{Differences(_stories[id], story)}");
            }

            _facts[id] = await run.ShowAsync(id, names[0]);
            CheckCommits(id);
        }

        // Reassigned attempts must be killed; no process may outlive its activity.
        await Until.HoldsAsync(() => Bodies().Count == 0, s_limit, "I5: no process outlives its activity");
        CheckPlaces();
        run.Note("witness_minus_commits", Surplus());
    }

    /// <summary>Checks the history against the broker's log, after all processes have exited.</summary>
    internal void CheckLog(PoolLog log)
    {
        string[] submitted =
        [
            .. log.Entries.Where(said => said.Entry.CampaignSubmitted is not null)
                .Select(said => said.Entry.CampaignSubmitted.Campaign.ToStringUtf8()),
        ];
        foreach (string id in run.Accepted)
        {
            Assert.True(
                submitted.Any(body => body.Contains(id, StringComparison.Ordinal)), $"I2: {id} is not in {OnDisk}");
            foreach (ChangeFacts commit in Commits(id))
            {
                IReadOnlyList<string> finishers =
                    log.FinishersOf(id, _facts[id].IndexOf(commit.Activity!), commit.Attempt);
                Assert.True(
                    finishers.Distinct().SequenceEqual([commit.Agent]),
                    $"I1: {id}/{commit.Activity}.{commit.Attempt} is committed for {commit.Agent}, and in {OnDisk} "
                    + $"it was finished by: {string.Join(", ", finishers)}");
            }
        }

        run.Note("log_entries", log.Entries.Count);
    }

    private void CheckCommits(string id)
    {
        foreach (IGrouping<string, ChangeFacts> activity in _stories[id].Where(change => change.Activity is not null)
            .GroupBy(change => change.Activity!))
        {
            ChangeFacts[] committed = [.. activity.Where(change => change.State == "Completed")];
            CheckStanding(id, activity.Key, [.. activity]);
            Assert.True(
                activity.Zip(activity.Skip(1)).All(pair => pair.First.Attempt <= pair.Second.Attempt),
                $"I3: the attempts of {id}/{activity.Key} do not only grow");
            foreach (IGrouping<long, ChangeFacts> attempt in activity.GroupBy(change => change.Attempt))
            {
                string[] owners = [.. attempt.Select(change => change.Agent).Where(name => name.Length > 0).Distinct()];
                Assert.True(
                    owners.Length <= 1,
                    $"I3: {id}/{activity.Key}.{attempt.Key} has the owners {string.Join(", ", owners)}");
            }

            CheckWitness(id, committed);
            CheckReasons(id, [.. activity]);
        }
    }

    private void CheckReasons(string id, ChangeFacts[] changes)
    {
        foreach (Testimony begun in run.Testimonies.Where(
            line => !line.IsEnd && line.Campaign == id && line.Activity == changes[0].Activity))
        {
            Assert.True(
                changes.Any(change => change.Attempt == begun.Attempt && IsClear(change, begun.Agent)),
                $"I6: the history has no outcome for {id}/{begun.Activity}.{begun.Attempt} at {begun.Agent}");
        }
    }

    // The attempt completed, was canceled, or has a reason, which must name the agent if that was lost.
    private static bool IsClear(ChangeFacts change, string agent) => change.State is "Completed" or "Canceled"
        || (change.Message.Length > 0
            && (change.Code != AgentLost || change.Message.Contains(agent, StringComparison.Ordinal)));

    // A second result is allowed only after the log records that the first one's outputs are lost.
    private void CheckStanding(string id, string activity, IReadOnlyList<ChangeFacts> changes)
    {
        bool stands = false;
        foreach (ChangeFacts change in changes)
        {
            Assert.False(
                stands && change.State == "Completed",
                $"I1: {id}/{activity} is committed again in attempt {change.Attempt} although an earlier result is valid");
            stands = change.State == "Completed" || (stands && change.Code != InputMissing);
        }

        Assert.True(
            stands == (_facts[id].StateOf(activity) == "Completed"),
            $"I1: {id}/{activity} is shown as {_facts[id].StateOf(activity)}, and its history says otherwise");
    }

    // Each committed result was produced exactly once, by that agent and in that attempt.
    private void CheckWitness(string id, ChangeFacts[] committed)
    {
        foreach (ChangeFacts commit in committed)
        {
            Testimony[] ends =
            [
                .. run.Testimonies.Where(line => line.Campaign == id && line.Activity == commit.Activity
                    && line.Attempt == commit.Attempt && line.IsEnd),
            ];
            bool testifies = run.Testimonies.Any(line => line.Campaign == id && line.Activity == commit.Activity);
            Assert.True(
                !testifies || (ends.Length == 1 && ends[0].Agent == commit.Agent),
                $"I1: {id}/{commit.Activity}.{commit.Attempt} is committed for {commit.Agent}, and its end was "
                + $"recorded by: {string.Join(", ", ends.Select(end => end.Agent))}");
        }
    }

    private IEnumerable<ChangeFacts> Commits(string id) =>
        _stories[id].Where(change => change.Activity is not null && change.State == "Completed");

    private int Surplus() =>
        run.Testimonies.Count(line => line.IsEnd && run.Accepted.Contains(line.Campaign))
        - run.Accepted.Sum(id => Commits(id).Count(commit => run.Testimonies.Any(
            line => line.IsEnd && line.Campaign == id && line.Activity == commit.Activity)));

    private async Task<IReadOnlyList<ChangeFacts>> StoryAsync(string id, string agent)
    {
        ChangeFacts[] story =
        [
            .. (await run.Observer.StoryAsync(id, agent, s_limit)).Select(change => new ChangeFacts(
                change.Number, change.Activity, $"{change.State}", change.Attempt, change.Agent, (int)change.Code,
                change.Message)),
        ];
        return story;
    }

    private IReadOnlyList<int> Bodies() => Processes.Naming($">> {run.Swarm.Witness}");

    private void CheckPlaces()
    {
        foreach (TestAgent agent in run.Swarm.Agents)
        {
            string root = Path.Combine(agent.StateFolder, "data");
            string[] strange =
            [
                .. Entries(root).Where(name => name is not "campaigns" and not ".swarm"),
                .. Entries(Path.Combine(root, "campaigns"))
                    .Where(name => !run.Accepted.Contains(name) && Regex.IsMatch(name, "^[0-9a-z-]+$")),
            ];
            Assert.True(strange.Length == 0, $"I5: {agent.Name}'s root has stray entries: {string.Join(", ", strange)}");
        }
    }

    private static IEnumerable<string> Entries(string folder) => Directory.Exists(folder)
        ? Directory.EnumerateFileSystemEntries(folder).Select(path => Path.GetFileName(path))
        : [];

    private static string Differences(IReadOnlyList<ChangeFacts> first, IReadOnlyList<ChangeFacts> second) =>
        string.Join('\n', first.Except(second).Take(3).Select(change => $"< {change}")
            .Concat(second.Except(first).Take(3).Select(change => $"> {change}")));
}
