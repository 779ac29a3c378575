using System.Collections.Concurrent;
using System.Text.Json;
using Swarm.Model;
using Swarm.Sdk;
using Xunit;

namespace Swarm.Faults;

/// <summary>One run of a test with one seed: its swarm, its workload and its measurements.</summary>
internal sealed class FaultRun : IAsyncDisposable
{
    private const int MoreActivities = 30;

    private static readonly TimeSpan s_limit = TimeSpan.FromSeconds(60);

    private readonly TestPrograms _programs;
    private readonly List<string> _accepted = [];
    private readonly SortedDictionary<string, double> _figures = new(StringComparer.Ordinal);

    internal FaultRun(TestPrograms programs, int seed)
    {
        (_programs, Seed) = (programs, seed);
        Random = new Random(seed);
        Swarm = TestSwarm.Empty(programs, Log);
        Observer = new Observer(Swarm.Queries, Artifacts);
    }

    internal int Seed { get; }

    /// <summary>Chooses the time and the target of each fault.</summary>
    internal Random Random { get; }

    internal TestSwarm Swarm { get; }

    internal Observer Observer { get; }

    internal FaultRunLog Log { get; } = new(TimeProvider.System);

    /// <summary>The campaigns whose submission was acknowledged.</summary>
    internal IReadOnlyList<string> Accepted => _accepted;

    internal IReadOnlyDictionary<string, double> Figures => _figures;

    /// <summary>The broker's store, if it is not the founder's.</summary>
    internal string? Store { get; set; }

    /// <summary>Texts to save with the logs on failure, by file name.</summary>
    internal ConcurrentDictionary<string, IReadOnlyList<string>> Artifacts { get; } = [];

    /// <summary>Agents that the test left dead, which the final checks skip.</summary>
    internal HashSet<string> Dead { get; } = [];

    private bool IsVerified { get; set; }

    /// <summary>A second swarm, with a home of its own. The caller disposes of it.</summary>
    internal FaultRun CreateSite() => new(_programs, Seed);

    /// <summary>Records a measurement, keeping the maximum for each name.</summary>
    internal void Measure(string figure, double value)
    {
        _figures[figure] = Math.Max(value, _figures.GetValueOrDefault(figure, double.MinValue));
        Log.Write($"{figure} = {value:0.###}");
    }

    /// <summary>Starts agents on this host and waits until they share a view.</summary>
    internal async Task StartAsync(params string[] names)
    {
        foreach (string name in names)
        {
            await Swarm.AddAsync(name);
        }

        await Swarm.WaitForCommonViewAsync(names);
        Log.Write($"{names.Length} agents share a view");
    }

    /// <summary>Wraps a command so that it records its start and end.</summary>
    internal string Body(string does) =>
        $"{ExecutionRecord.Shell(Swarm.ExecutionLog, "begin")}; {does} && "
        + $"{ExecutionRecord.Shell(Swarm.ExecutionLog, "end")}";

    /// <summary>Submits a campaign, which must not be lost from then on.</summary>
    internal async Task<string> SubmitAsync(string agent, string name, params string[] shape)
    {
        string id = await Swarm.DispatchAsync(agent, [name, .. shape]);
        Accept(id);
        return id;
    }

    /// <summary>Submits the standard load of fifty activities.</summary>
    internal Task<string> SubmitLoadAsync(string agent, string name = "load") =>
        SubmitAsync(agent, name, Load.Shape(this));

    /// <summary>Submits more work for a fault to hit, and waits until this many more activities finish.</summary>
    internal async Task AddLoadAsync(string agent, int more)
    {
        await SubmitAsync(agent, "more", Load.Shape(this, MoreActivities));
        await DoneAsync(Executions.Count(line => line.IsEnd) + more, s_limit);
    }

    /// <summary>Records an acknowledged campaign.</summary>
    internal void Accept(string id)
    {
        if (!_accepted.Contains(id))
        {
            _accepted.Add(id);
            Log.Write($"{id} is accepted");
        }
    }

    /// <summary>The starts and ends that the activities recorded.</summary>
    internal IReadOnlyList<ExecutionRecord> Executions => [.. Swarm.Executions().Select(ExecutionRecord.Read)];

    /// <summary>The runs that recorded a start but no end, including killed ones.</summary>
    internal IReadOnlyList<ExecutionRecord> Open()
    {
        IReadOnlyList<ExecutionRecord> all = Executions;
        return [.. all.Where(begin => !begin.IsEnd && !all.Any(end => end.IsEnd && end.IsSameRun(begin)))];
    }

    /// <summary>Picks a random running attempt, waiting for one if necessary.</summary>
    internal async Task<ExecutionRecord> SomeRunAsync()
    {
        IReadOnlyList<ExecutionRecord> open = [];
        await Until.HoldsAsync(() => (open = Open()).Count > 0, s_limit, "an activity is running");
        return OneOf(open);
    }

    /// <summary>The live agents other than this one.</summary>
    internal IReadOnlyList<TestAgent> Others(string name) =>
        [.. Swarm.Agents.Where(agent => agent.Name != name && !agent.HasExited && !Dead.Contains(agent.Name))];

    /// <summary>Waits until this many runs have finished.</summary>
    internal Task DoneAsync(int count, TimeSpan limit) => Until.HoldsAsync(
        () => Swarm.Executions().Count(line => line.EndsWith(" end", StringComparison.Ordinal)) >= count,
        limit,
        $"{count} runs are done");

    /// <summary>
    /// Waits until an agent reports that all accepted campaigns have ended, and asserts that they completed.
    /// </summary>
    internal async Task CompletesAsync(string agent, TimeSpan limit)
    {
        long begun = TimeProvider.System.GetTimestamp();
        foreach (string id in _accepted)
        {
            CampaignEvent end = (await Observer.HistoryAsync(id, agent, limit))[^1];
            Assert.True(end is { Activity: null, State: ActivityState.Completed }, $"{id} ends with: {end}");
        }

        Measure("completed_after_s", TimeProvider.System.GetElapsedTime(begun).TotalSeconds);
    }

    /// <summary>Waits until an agent reports that a campaign has ended, in any state.</summary>
    internal Task EndsAsync(string id, string agent, TimeSpan limit) => Observer.HistoryAsync(id, agent, limit);

    /// <summary>
    /// Measures the step latencies of a chain of no-ops, in milliseconds by the broker's clock, sorted ascending. Each
    /// step is one decision and two log entries.
    /// </summary>
    internal async Task<double[]> StepsAsync(string agent, int steps, TimeSpan limit)
    {
        string id = await SubmitAsync(agent, "chain", [
            "--noop", "n0",
            .. Enumerable.Range(0, steps).SelectMany(i => (string[])["--noop", $"n{i + 1}", "--after", $"n{i}"])]);
        DateTimeOffset[] ends =
        [
            .. from change in await Observer.HistoryAsync(id, agent, limit)
               where change is { Activity: not null, State: ActivityState.Completed }
               select change.Time,
        ];
        return [.. ends.Zip(ends.Skip(1), (before, after) => (after - before).TotalMilliseconds).Order()];
    }

    /// <summary>Waits until an activity has started and returns its record.</summary>
    internal async Task<ExecutionRecord> RunningAsync(string id, string activity)
    {
        ExecutionRecord? begun = null;
        await Until.HoldsAsync(
            () => (begun = Executions.FirstOrDefault(
                line => line.Campaign == id && line.Activity == activity && !line.IsEnd)) is not null,
            s_limit,
            $"{activity} runs");
        return begun!;
    }

    /// <summary>Returns an agent's status.</summary>
    internal async Task<JsonElement> StatusAsync(string agent) =>
        (await Swarm.Home.RunAsync("agent", "status", agent, "--output", "json")).AssertSuccess().Json;

    /// <summary>I6: waits until an agent lists another as suspected or lost.</summary>
    internal Task WaitUntilSuspectedAsync(string agent, string missed) => Until.HoldsAsync(
        async () =>
            (await Swarm.Home.RunAsync("agent", "list", "--agent", agent, "--output", "json")).AssertSuccess().Json
            .EnumerateArray().Any(one => one.GetProperty("agent").GetString() == missed
                && one.GetProperty("state").GetString() is "suspected" or "lost"),
        s_limit,
        $"I6: {agent} lists {missed} as missed");

    /// <summary>I6: waits until agents report that the broker is unreachable.</summary>
    internal async Task WaitUntilDisconnectedAsync(IEnumerable<string> agents)
    {
        foreach (string agent in agents)
        {
            await Until.HoldsAsync(
                async () => !(await StatusAsync(agent)).GetProperty("brokerConnected").GetBoolean(),
                s_limit,
                $"I6: {agent} says that it has no broker");
        }
    }

    /// <summary>The number of log entries that an agent has applied.</summary>
    internal async Task<long> AppliedEntriesAsync(string agent) =>
        (await StatusAsync(agent)).GetProperty("folded").GetInt64();

    /// <summary>The epoch of an agent's view.</summary>
    internal async Task<long> EpochAsync(string agent) => (await Observer.StatusAsync(agent)).Epoch;

    /// <summary>A campaign's state as an agent reports it.</summary>
    internal async Task<CampaignJson> ShowAsync(string id, string agent) => new(
        (await Swarm.Home.RunAsync("campaign", "show", id, "--limit", "0", "--agent", agent, "--output", "json"))
        .AssertSuccess().Json);

    /// <summary>
    /// Checks the common invariants and kills all processes. A test calls this itself if it owns something that the
    /// agents need, such as a disk.
    /// </summary>
    /// <param name="readLog">Reads the log of an external broker; by default the founder's is read.</param>
    internal async Task VerifyAsync(Func<Task<StoredLog>>? readLog = null)
    {
        if (IsVerified)
        {
            return;
        }

        Invariants invariants = new(this);
        await invariants.CheckLiveAsync();
        StoredLog? left = readLog is null ? null : await readLog();
        string store = Store ?? Path.Combine(Swarm.Founder.StateFolder, "broker", "js");
        await Processes.EndAsync(Swarm.Home.Folder);
        invariants.CheckLog(left ?? await StoredLog.ReadAsync(store, Swarm.Home.Folder));
        IsVerified = true;
    }

    /// <summary>Checks the common invariants against a backup of a log that is replicated on these agents.</summary>
    internal async Task VerifyReplicatedAsync(params string[] replicas)
    {
        string leader = await Swarm.WaitForCopiesAsync(replicas[0], replicas);
        await VerifyAsync(async () =>
        {
            // The leader can report a replica as current although its store is stale.
            await Until.HoldsAsync(
                () => replicas.All(name => Directory
                    .EnumerateFiles(Swarm[name].StateFolder, "*.blk", SearchOption.AllDirectories)
                    .Where(file => file.Contains("/replica-") && file.Contains("/streams/SWARM_LOG_"))
                    .Any(file => File.ReadAllText(file).Contains(_accepted[^1], StringComparison.Ordinal))),
                s_limit,
                "each replica has stored the last campaign");
            (await Swarm.PoolAsync(leader, "backup", Swarm.Home.File("final.tar"))).AssertSuccess();
            return await StoredLog.ReadBackupAsync(Swarm.Home.File("final.tar"));
        });
    }

    /// <summary>Waits until an activity starts on one of these agents, and records the delay since a fault.</summary>
    /// <remarks>It belongs to a campaign that is submitted now, so it needs a working log and a new decision.</remarks>
    internal async Task MeasureResumptionAsync(string id, long faultAt, params string[] agents)
    {
        await new Submitter(this).SubmitAsync(id, agents);
        await RunningAsync(id, "one");
        Measure("new_work_after_s", TimeProvider.System.GetElapsedTime(faultAt).TotalSeconds);
    }

    /// <summary>Picks a random element.</summary>
    internal T OneOf<T>(IReadOnlyList<T> choices) => choices[Random.Next(choices.Count)];

    public ValueTask DisposeAsync() => Swarm.DisposeAsync();
}
