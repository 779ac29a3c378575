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

    private readonly List<string> _accepted = [];
    private readonly SortedDictionary<string, double> _figures = new(StringComparer.Ordinal);

    internal FaultRun(TestPrograms programs, int seed)
    {
        Seed = seed;
        Draw = new Random(seed);
        Swarm = TestSwarm.Empty(programs, Talk);
        Observer = new Observer(Swarm.Home, Exhibits);
        Swarm.SeenByAsync = Observer.SeenByAsync;
    }

    internal int Seed { get; }

    /// <summary>Chooses the time and the target of each fault.</summary>
    internal Random Draw { get; }

    internal TestSwarm Swarm { get; }

    internal Observer Observer { get; }

    internal Talk Talk { get; } = new(TimeProvider.System);

    /// <summary>The campaigns whose submission was acknowledged.</summary>
    internal IReadOnlyList<string> Accepted => _accepted;

    internal IReadOnlyDictionary<string, double> Figures => _figures;

    /// <summary>The broker's store, if it is not the founder's.</summary>
    internal string? Store { get; set; }

    /// <summary>Texts to save with the logs on failure, by file name.</summary>
    internal ConcurrentDictionary<string, IReadOnlyList<string>> Exhibits { get; } = [];

    /// <summary>Agents that the test left dead, which the final checks skip.</summary>
    internal HashSet<string> Gone { get; } = [];

    private bool IsJudged { get; set; }

    /// <summary>Records a measurement, keeping the maximum for each name.</summary>
    internal void Note(string figure, double value)
    {
        _figures[figure] = Math.Max(value, _figures.GetValueOrDefault(figure, double.MinValue));
        Talk.Say($"{figure} = {value:0.###}");
    }

    /// <summary>Starts agents on this host and waits until they share a view.</summary>
    internal async Task StartAsync(params string[] names)
    {
        foreach (string name in names)
        {
            await Swarm.AddAsync(name);
        }

        await Swarm.AgreesOnAsync(names);
        Talk.Say($"{names.Length} agents share a view");
    }

    /// <summary>Wraps a command so that it records its start and end.</summary>
    internal string Body(string does) =>
        $"{Testimony.Shell(Swarm.Witness, "begin")}; {does} && {Testimony.Shell(Swarm.Witness, "end")}";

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
        await DoneAsync(Testimonies.Count(line => line.IsEnd) + more, s_limit);
    }

    /// <summary>Records an acknowledged campaign.</summary>
    internal void Accept(string id)
    {
        if (!_accepted.Contains(id))
        {
            _accepted.Add(id);
            Talk.Say($"{id} is accepted");
        }
    }

    /// <summary>The starts and ends that the activities recorded.</summary>
    internal IReadOnlyList<Testimony> Testimonies => [.. Swarm.Testimonies().Select(Testimony.Read)];

    /// <summary>The runs that recorded a start but no end, including killed ones.</summary>
    internal IReadOnlyList<Testimony> Open()
    {
        IReadOnlyList<Testimony> all = Testimonies;
        return [.. all.Where(begin => !begin.IsEnd && !all.Any(end => end.IsEnd && end.IsOf(begin)))];
    }

    /// <summary>Picks a random running attempt, waiting for one if necessary.</summary>
    internal async Task<Testimony> SomeRunAsync()
    {
        IReadOnlyList<Testimony> open = [];
        await Until.HoldsAsync(() => (open = Open()).Count > 0, s_limit, "an activity is running");
        return OneOf(open);
    }

    /// <summary>The live agents other than this one.</summary>
    internal IReadOnlyList<TestAgent> Others(string name) =>
        [.. Swarm.Agents.Where(agent => agent.Name != name && !agent.HasExited && !Gone.Contains(agent.Name))];

    /// <summary>Waits until this many runs have finished.</summary>
    internal Task DoneAsync(int count, TimeSpan limit) => Until.HoldsAsync(
        () => Swarm.Testimonies().Count(line => line.EndsWith(" end", StringComparison.Ordinal)) >= count,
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
            CampaignEvent end = (await Observer.StoryAsync(id, agent, limit))[^1];
            Assert.True(end is { Activity: null, State: ActivityState.Completed }, $"{id} ends with: {end}");
        }

        Note("completed_after_s", TimeProvider.System.GetElapsedTime(begun).TotalSeconds);
    }

    /// <summary>Waits until an agent reports that a campaign has ended, in any state.</summary>
    internal Task EndsAsync(string id, string agent, TimeSpan limit) => Observer.StoryAsync(id, agent, limit);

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
            .. from change in await Observer.StoryAsync(id, agent, limit)
               where change is { Activity: not null, State: ActivityState.Completed }
               select change.Time,
        ];
        return [.. ends.Zip(ends.Skip(1), (before, after) => (after - before).TotalMilliseconds).Order()];
    }

    /// <summary>Waits until an activity has started and returns its record.</summary>
    internal async Task<Testimony> RunningAsync(string id, string activity)
    {
        Testimony? begun = null;
        await Until.HoldsAsync(
            () => (begun = Testimonies.FirstOrDefault(
                line => line.Campaign == id && line.Activity == activity && !line.IsEnd)) is not null,
            s_limit,
            $"{activity} runs");
        return begun!;
    }

    /// <summary>Returns an agent's status.</summary>
    internal async Task<JsonElement> StatusAsync(string agent) =>
        (await Swarm.Home.RunAsync("agent", "status", agent, "--output", "json")).Well().Json;

    /// <summary>I6: waits until an agent lists another as suspected or lost.</summary>
    internal Task MissesAsync(string agent, string missed) => Until.HoldsAsync(
        async () => (await Swarm.Home.RunAsync("agent", "list", "--agent", agent, "--output", "json")).Well().Json
            .EnumerateArray().Any(one => one.GetProperty("agent").GetString() == missed
                && one.GetProperty("state").GetString() is "suspected" or "lost"),
        s_limit,
        $"I6: {agent} lists {missed} as missed");

    /// <summary>I6: waits until agents report that the broker is unreachable.</summary>
    internal async Task HaveNoBrokerAsync(IEnumerable<string> agents)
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
    internal async Task<long> FoldedAsync(string agent) => (await StatusAsync(agent)).GetProperty("folded").GetInt64();

    /// <summary>The epoch of an agent's view.</summary>
    internal async Task<long> EpochAsync(string agent) => (await Observer.StatusAsync(agent)).Epoch;

    /// <summary>A campaign's state as an agent reports it.</summary>
    internal async Task<CampaignFacts> ShowAsync(string id, string agent) => new(
        (await Swarm.Home.RunAsync("campaign", "show", id, "--limit", "0", "--agent", agent, "--output", "json"))
        .Well().Json);

    /// <summary>
    /// Checks the common invariants and kills all processes. A test calls this itself if it owns something that the
    /// agents need, such as a disk.
    /// </summary>
    /// <param name="readLog">Reads the log of an external broker; by default the founder's is read.</param>
    internal async Task JudgeAsync(Func<Task<PoolLog>>? readLog = null)
    {
        if (IsJudged)
        {
            return;
        }

        Invariants invariants = new(this);
        await invariants.CheckLiveAsync();
        PoolLog? left = readLog is null ? null : await readLog();
        string store = Store ?? Path.Combine(Swarm.Founder.StateFolder, "broker", "js");
        await Processes.EndAsync(Swarm.Home.Folder);
        invariants.CheckLog(left ?? await PoolLog.ReadAsync(store, Swarm.Home.Folder));
        IsJudged = true;
    }

    /// <summary>Picks a random element.</summary>
    internal T OneOf<T>(IReadOnlyList<T> choices) => choices[Draw.Next(choices.Count)];

    public ValueTask DisposeAsync() => Swarm.DisposeAsync();
}
