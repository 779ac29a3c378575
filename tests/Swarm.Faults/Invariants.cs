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
    private const int AgentLost = 600;
    private const string OnDisk = "the log on the broker's disk";

    private static readonly TimeSpan s_limit = TimeSpan.FromSeconds(30);

    private readonly Dictionary<string, IReadOnlyList<ChangeJson>> _histories = [];
    private readonly Dictionary<string, CampaignJson> _facts = [];

    /// <summary>Checks the invariants that need running agents.</summary>
    internal async Task CheckLiveAsync()
    {
        string[] names = [.. run.Swarm.Agents.Select(agent => agent.Name).Where(name => !run.Dead.Contains(name))];
        foreach (string id in run.Accepted)
        {
            foreach (string name in names)
            {
                IReadOnlyList<ChangeJson> history = await HistoryAsync(id, name);
                _histories.TryAdd(id, history);
                Assert.True(
                    _histories[id].SequenceEqual(history),
                    $"I1: {names[0]} and {name} report different histories of "
                    + $"{id}:\n{Differences(_histories[id], history)}");
            }

            _facts[id] = await run.ShowAsync(id, names[0]);
            CheckCommits(id);
        }

        // Reassigned attempts must be killed; no process may outlive its activity.
        await Until.HoldsAsync(() => ActivityProcesses().Count == 0, s_limit, "I5: no process outlives its activity");
        CheckStrayFiles();
        run.Measure("witness_minus_commits", Surplus());
    }

    /// <summary>Checks the history against the broker's log, after all processes have exited.</summary>
    internal void CheckLog(StoredLog log)
    {
        string[] submitted =
        [
            .. log.Entries.Where(logged => logged.Entry.CampaignSubmitted is not null)
                .Select(logged => logged.Entry.CampaignSubmitted.Campaign.ToStringUtf8()),
        ];
        foreach (string id in run.Accepted)
        {
            Assert.True(
                submitted.Any(body => body.Contains(id, StringComparison.Ordinal)), $"I2: {id} is not in {OnDisk}");
            foreach (ChangeJson commit in Commits(id))
            {
                IReadOnlyList<string> finishers =
                    log.FinishersOf(id, _facts[id].IndexOf(commit.Activity!), commit.Attempt);
                Assert.True(
                    finishers.Distinct().SequenceEqual([commit.Agent]),
                    $"I1: {id}/{commit.Activity}.{commit.Attempt} is committed for {commit.Agent}, and in {OnDisk} "
                    + $"it was finished by: {string.Join(", ", finishers)}");
            }
        }

        run.Measure("log_entries", log.Entries.Count);
    }

    private void CheckCommits(string id)
    {
        ChangeJson[] changes = [.. _histories[id].Where(change => change.Activity is not null)];
        HistoryEntry[] history =
        [
            .. changes.Select(one => new HistoryEntry(id, one.Activity!, one.State, one.Attempt, one.Agent, one.Code)),
        ];
        IReadOnlyList<ExecutionRecord> executions = run.Executions;
        Assert.Empty(CommitAudit.Check(
            history,
            executions,
            (_, name) => executions.Any(
                line => line.Activity == name && (line.Campaign == id || line.Campaign.StartsWith("lab-")))));
        foreach (IGrouping<string, HistoryEntry> activity in history.GroupBy(change => change.Activity))
        {
            string shown = _facts[id].StateOf(activity.Key);
            Assert.True(
                CommitAudit.HasResult(activity) == (shown == "Completed"),
                $"I1: {id}/{activity.Key} is shown as {shown}, and its history says otherwise");
            CheckReasons(id, [.. changes.Where(change => change.Activity == activity.Key)]);
        }
    }

    private void CheckReasons(string id, ChangeJson[] changes)
    {
        foreach (ExecutionRecord begun in run.Executions.Where(
            line => !line.IsEnd && line.Campaign == id && line.Activity == changes[0].Activity))
        {
            Assert.True(
                changes.Any(change => change.Attempt == begun.Attempt && IsExplained(change, begun.Agent)),
                $"I6: the history has no outcome for {id}/{begun.Activity}.{begun.Attempt} at {begun.Agent}");
        }
    }

    // The attempt completed, was canceled, or has a reason, which must name the agent if that was lost.
    private static bool IsExplained(ChangeJson change, string agent) => change.State is "Completed" or "Canceled"
        || (change.Message.Length > 0
            && (change.Code != AgentLost || change.Message.Contains(agent, StringComparison.Ordinal)));

    private IEnumerable<ChangeJson> Commits(string id) =>
        _histories[id].Where(change => change.Activity is not null && change.State == "Completed");

    private int Surplus() =>
        run.Executions.Count(line => line.IsEnd && run.Accepted.Contains(line.Campaign))
        - run.Accepted.Sum(id => Commits(id).Count(commit => run.Executions.Any(
            line => line.IsEnd && line.Campaign == id && line.Activity == commit.Activity)));

    private async Task<IReadOnlyList<ChangeJson>> HistoryAsync(string id, string agent)
    {
        ChangeJson[] history =
        [
            .. (await run.Observer.HistoryAsync(id, agent, s_limit)).Select(change => new ChangeJson(
                change.Number, change.Activity, $"{change.State}", change.Attempt, change.Agent, (int)change.Code,
                change.Message)),
        ];
        return history;
    }

    private IReadOnlyList<int> ActivityProcesses() => Processes.Naming($">> {run.Swarm.ExecutionLog}");

    private void CheckStrayFiles()
    {
        foreach (TestAgent agent in run.Swarm.Agents)
        {
            string root = Path.Combine(agent.StateFolder, "data");
            string[] stray =
            [
                .. Entries(root).Where(name => name is not "campaigns" and not ".swarm"),
                .. Entries(Path.Combine(root, "campaigns"))
                    .Where(name => !run.Accepted.Contains(name) && Regex.IsMatch(name, "^[0-9a-z-]+$")),
            ];
            Assert.True(stray.Length == 0, $"I5: {agent.Name}'s root has stray entries: {string.Join(", ", stray)}");
        }
    }

    private static IEnumerable<string> Entries(string folder) => Directory.Exists(folder)
        ? Directory.EnumerateFileSystemEntries(folder).Select(path => Path.GetFileName(path))
        : [];

    private static string Differences(IReadOnlyList<ChangeJson> first, IReadOnlyList<ChangeJson> second) =>
        string.Join('\n', first.Except(second).Take(3).Select(change => $"< {change}")
            .Concat(second.Except(first).Take(3).Select(change => $"> {change}")));
}
