using System.Text.Json;
using Xunit;

namespace Swarm.Tests;

/// <summary>
/// A swarm of agent daemons on this host; the first runs the broker. Disposal kills them and writes the tails of their
/// logs to the test output, if there is one.
/// </summary>
internal sealed class TestSwarm : IAsyncDisposable
{
    private const int TailLines = 40;

    private static readonly TimeSpan s_viewTimeout = TestHome.CommandTimeout;
    private static readonly TimeSpan s_campaignTimeout = TimeSpan.FromSeconds(90);

    private readonly TestPrograms _programs;
    private readonly ITestOutputHelper? _output;
    private readonly List<TestAgent> _agents = [];
    private readonly List<CampaignWatcher> _watchers = [];

    private TestSwarm(TestPrograms programs, ITestOutputHelper? output, string? observer = null)
    {
        _programs = programs;
        _output = output;
        Queries = new AgentQueries(Home, observer);
    }

    internal TestHome Home { get; } = new();

    /// <summary>The client through which the test waits for views and campaigns.</summary>
    internal AgentQueries Queries { get; }

    /// <summary>The agent that founded the swarm and runs its broker.</summary>
    internal TestAgent Founder => _agents[0];

    /// <summary>The agents, in the order in which they were added.</summary>
    internal IReadOnlyList<TestAgent> Agents => _agents;

    internal TestAgent this[string name] => _agents.Single(agent => agent.Name == name);

    /// <summary>The file to which each execution of a task appends a line.</summary>
    internal string ExecutionLog => Home.File("witness");

    /// <summary>A copy of the join secret, with the same file mode.</summary>
    internal string SecretFile
    {
        get
        {
            string copy = Home.File("swarm.secret");
            File.Copy(Path.Combine(Founder.StateFolder, "swarm.secret"), copy, overwrite: true);
            return copy;
        }
    }

    /// <summary>Creates a swarm without agents, observed as the home's user or as another.</summary>
    internal static TestSwarm Empty(TestPrograms programs, ITestOutputHelper output, string? observer = null) =>
        new(programs, output, observer);

    /// <summary>Starts a swarm and waits until every agent sees all of them.</summary>
    internal static Task<TestSwarm> StartAsync(
        TestPrograms programs, ITestOutputHelper? output, params string[] names) =>
        StartAsync(new TestSwarm(programs, output), [.. names.Select(name => (name, (string?)null))]);

    /// <summary>Starts one agent for each configuration file, named after the file.</summary>
    internal static Task<TestSwarm> StartFromFilesAsync(
        TestPrograms programs, ITestOutputHelper output, params string[] files) =>
        StartAsync(
            new TestSwarm(programs, output),
            [.. files.Select(file => (Path.GetFileNameWithoutExtension(file), (string?)file))]);

    private static async Task<TestSwarm> StartAsync(TestSwarm swarm, (string Name, string? File)[] agents)
    {
        try
        {
            foreach ((string name, string? file) in agents)
            {
                await swarm.AddAsync(new TestAgent(swarm.Home, name, file), []);
            }

            await swarm.WaitForCommonViewAsync([.. agents.Select(agent => agent.Name)]);
            return swarm;
        }
        catch
        {
            await swarm.DisposeAsync();
            throw;
        }
    }

    /// <summary>Starts one more agent, which joins unless it is the first.</summary>
    internal Task<TestAgent> AddAsync(string name, params string[] flags) =>
        AddAsync(new TestAgent(Home, name), flags);

    /// <summary>Starts one more agent with launch options.</summary>
    internal Task<TestAgent> AddAsync(string name, AgentLaunchOptions launch, params string[] flags) =>
        AddAsync(new TestAgent(Home, name, null, launch), flags);

    /// <summary>Starts one more agent with only these flags; no join flags are added.</summary>
    internal Task<TestAgent> AddWithFlagsAsync(string name, string[] flags, string? configuration = null) =>
        AddWithFlagsAsync(new TestAgent(Home, name, configuration), flags);

    private Task<TestAgent> AddAsync(TestAgent agent, string[] flags) =>
        AddWithFlagsAsync(agent, _agents.Count == 0 ? flags : [.. JoinFlags, .. flags]);

    /// <summary>Starts a prepared agent with only these flags.</summary>
    internal async Task<TestAgent> AddWithFlagsAsync(TestAgent agent, string[] flags)
    {
        _agents.Add(agent);
        await agent.StartAsync(flags);
        return agent;
    }

    /// <summary>The flags by which an agent joins.</summary>
    internal string[] JoinFlags => File.Exists(Path.Combine(Founder.StateFolder, "swarm.secret"))
        ? ["--join", Founder.Endpoint, "--secret-file", SecretFile]
        : ["--join", Founder.Endpoint];

    /// <summary>The members in an agent's view; empty if it does not respond.</summary>
    internal Task<HashSet<string>> GetMembersAsync(string agent) => Queries.GetMembersAsync(agent);

    /// <summary>Waits until the view of each of these agents holds exactly these agents.</summary>
    internal async Task WaitForCommonViewAsync(params string[] names)
    {
        foreach (string name in names)
        {
            await WaitForViewAsync(name, names);
        }
    }

    /// <summary>Waits until one agent's view holds exactly these agents.</summary>
    internal Task WaitForViewAsync(string name, params string[] names) =>
        Until.HoldsAsync(
            async () => (await GetMembersAsync(name)).SetEquals(names), s_viewTimeout,
            $"{name} sees {string.Join(", ", names)}");

    /// <summary>Runs <c>swarm</c> against the first agent, unless the arguments name another.</summary>
    internal Task<CommandResult> RunAsync(params string[] arguments) =>
        Home.RunAsync(arguments.Contains("--agent") || arguments[0] == "agent"
            ? arguments : [.. arguments, "--agent", Founder.Name]);

    /// <summary>Runs <c>swarm</c> and parses its JSON output.</summary>
    internal async Task<JsonElement> JsonAsync(params string[] arguments) =>
        (await RunAsync([.. arguments, "--output", "json"])).AssertSuccess().Json;

    /// <summary>Dispatches a campaign through an agent and returns its id.</summary>
    internal async Task<string> DispatchAsync(string agent, params string[] shape) =>
        (await TryDispatchAsync(agent, null, shape)).AssertSuccess().Output.Trim();

    /// <summary>Dispatches a campaign that may be refused.</summary>
    internal Task<CommandResult> TryDispatchAsync(string agent, string? id, params string[] shape) =>
        TryDispatchAsync(agent, id, TestHome.CommandTimeout, shape);

    /// <summary>Dispatches a campaign that may be refused, with a timeout.</summary>
    internal async Task<CommandResult> TryDispatchAsync(
        string agent, string? id, TimeSpan limit, IReadOnlyList<string> shape)
    {
        await using ChildProgram program = ChildProgram.Start(
            [.. _programs.Shape, .. shape],
            [
                .. Home.FrugalVariables, new("SWARM_AGENT", agent), new("SWARM_CAMPAIGN_ID", id),
                new("SWARM_CAMPAIGN_DIR", Home.Folder),
            ],
            Home.Folder);
        return await program.WaitAsync(limit);
    }

    /// <summary>Watches a campaign through one agent, or several with failover.</summary>
    internal CampaignWatcher Watch(string campaign, string agents, long from = 0)
    {
        CampaignWatcher watcher = new(Home.Start(
        [
            "campaign", "watch", campaign, "--agent", agents, "--output", "json",
            "--from", from.ToString(System.Globalization.CultureInfo.InvariantCulture),
        ]));
        _watchers.Add(watcher);
        return watcher;
    }

    /// <summary>
    /// Waits until an agent has applied the submission. Only the accepting agent is sure to have done so.
    /// </summary>
    internal Task WaitUntilKnownAsync(string campaign, string agent) =>
        Queries.WaitUntilKnownAsync(campaign, agent, s_campaignTimeout);

    /// <summary>Waits until a campaign ends and returns its final state.</summary>
    internal async Task<CampaignJson> WaitForEndAsync(string campaign, string agent)
    {
        await Queries.FollowAsync(campaign, agent, s_campaignTimeout, _ => true);
        return new CampaignJson(
            (await Home.RunAsync("campaign", "show", campaign, "--agent", agent, "--output", "json")).AssertSuccess()
                .Json);
    }

    /// <summary>A shell command that appends the activity, attempt and agent to the execution log.</summary>
    internal string RecordExecution => $"echo \"$SWARM_ACTIVITY $SWARM_ATTEMPT $SWARM_AGENT\" >> {ExecutionLog}";

    /// <summary>A shell command that waits, for at most a minute, until the test opens a gate.</summary>
    internal string WaitFor(string gate) =>
        $"for i in $(seq 1200); do [ -e {Home.File(gate)} ] && break; sleep 0.05; done";

    /// <summary>Opens a gate.</summary>
    internal void Open(string gate) => Home.File(gate, "open");

    /// <summary>The execution log, one line for each run.</summary>
    internal IReadOnlyList<string> Executions() => File.Exists(ExecutionLog) ? File.ReadAllLines(ExecutionLog) : [];

    /// <summary>Waits for the given number of runs of an activity and returns the agent of the last.</summary>
    internal async Task<string> WaitForRunsAsync(string activity, int count)
    {
        string[] Runs() => [.. Executions().Where(line => line.StartsWith(activity + " ", StringComparison.Ordinal))];
        await Until.HoldsAsync(() => Runs().Length >= count, s_viewTimeout, $"run {count} of {activity}");
        return Runs()[count - 1].Split(' ')[2];
    }

    /// <summary>Writes the tail of each agent's log.</summary>
    internal void WriteLogs(ITestOutputHelper output)
    {
        foreach (TestAgent agent in _agents)
        {
            output.WriteLine($"--- {agent.Name}");
            foreach (string line in agent.Log.TakeLast(TailLines))
            {
                output.WriteLine(line);
            }
        }
    }

    public async ValueTask DisposeAsync()
    {
        if (_output is not null)
        {
            WriteLogs(_output);
        }

        try
        {
            foreach (CampaignWatcher watcher in _watchers)
            {
                await watcher.DisposeAsync();
            }

            foreach (TestAgent agent in _agents)
            {
                await agent.DisposeAsync();
            }
        }
        finally
        {
            await Home.DisposeAsync();
        }
    }

    /// <summary>The state in which the first agent lists another.</summary>
    internal async Task<string?> StateOfAsync(string name) =>
        (await JsonAsync("agent", "list", "--agent", Founder.Name)).EnumerateArray()
            .Single(entry => entry.GetProperty("agent").GetString() == name).GetProperty("state").GetString();
}
