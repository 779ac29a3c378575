using Swarm.EndToEndTests.Support;
using Swarm.TestCampaign;

namespace Swarm.EndToEndTests.Histories;

/// <summary>The agents of one history. The first takes the commands and the transfers, and is never harmed.</summary>
/// <param name="swarm">The user's swarm.</param>
/// <param name="site">The swarm that is linked to it if a step is placed there.</param>
internal sealed class HistoryAgents(TestSwarm swarm, TestSwarm site) : IAsyncDisposable
{
    private static readonly string[] s_plugins = ["shell", "map", "transfer", "noop", "expand", "function"];

    private readonly List<string> _living = [];
    private readonly HashSet<string> _lost = [];
    private readonly HashSet<string> _retired = [];
    private readonly HashSet<string> _frozen = [];
    private readonly HashSet<string> _harmed = [];
    private readonly Dictionary<string, ChildProgram> _workers = [];
    private string _victim = Round.Victim;
    private SlurmCluster? _cluster;
    private string[]? _workerFlags;

    /// <summary>The founder's data root.</summary>
    internal string Root => swarm.Home.File("data-root");

    internal IReadOnlySet<string> Lost => _lost;

    internal IReadOnlySet<string> Retired => _retired;

    internal IReadOnlySet<string> Frozen => _frozen;

    /// <summary>The agents that have had any harm.</summary>
    internal IReadOnlySet<string> Harmed => _harmed;

    /// <summary>The agent that the next harm hits.</summary>
    internal string Victim => _victim;

    /// <summary>An agent's name begins with its tag.</summary>
    internal static bool HasTag(string agent, string tag) => agent.StartsWith(tag, StringComparison.Ordinal);

    /// <summary>Starts as few agents as the rounds need: with three, a majority survives a harm.</summary>
    internal async Task StartAsync(IReadOnlyList<Round> rounds)
    {
        bool isHarmed = rounds.Any(round => round.HarmsAgents);
        bool isPlaced = rounds[0].AllSteps.Any(step => step.Tag == Round.Victim);
        bool isLinked = rounds[0].AllSteps.Any(step => step.Tag == Step.Site);
        if (rounds[0].AllSteps.Any(step => step.IsBatchJob))
        {
            _cluster = await SharedSlurm.GetAsync();
        }

        if (rounds[0].HasWorkers || rounds[0].HarmsDuring.ContainsValue(Harm.KillWorker))
        {
            _workerFlags = rounds[0].AllSteps.Count() % 3 == 0 ? [] : ["--copy"];
        }

        Task founding = isLinked ? site.FoundSiteAsync(Step.Site, Launch([])) : Task.CompletedTask;
        await Task.WhenAll(founding, StartSwarmAsync());
        if (isLinked)
        {
            await swarm.LinkAsync(site, Step.Site);
        }

        async Task StartSwarmAsync()
        {
            Directory.CreateDirectory(Root);
            await AddAsync(Round.Founder, "--set", $"fabric.root={Root}");
            if (isHarmed || isPlaced)
            {
                await AddAsync(_victim);
            }

            if (isHarmed)
            {
                await AddAsync("c");
            }

            await swarm.WaitForCommonViewAsync([.. _living]);
        }
    }

    public async ValueTask DisposeAsync() =>
        await Task.WhenAll(_workers.Values.Select(worker => worker.DisposeAsync().AsTask()));

    /// <summary>Harms the victim, waits until the swarm is whole again, and returns the victim's name.</summary>
    internal async Task<string> HarmAsync(Harm harm)
    {
        TestAgent agent = swarm[_victim];
        _harmed.Add(agent.Name);
        if (harm is Harm.KillWorker or Harm.Freeze)
        {
            await (harm == Harm.Freeze ? FreezeAsync(agent) : ReplaceWorkerAsync(agent.Name));
            return agent.Name;
        }

        if (harm is Harm.Stop or Harm.Retire)
        {
            string[] words = harm == Harm.Stop ? ["stop", agent.Name, "--grace", "5"] : ["retire", agent.Name];
            (await swarm.RunAsync(["agent", .. words])).AssertSuccess();
            await agent.WaitForExitAsync(TestHome.CommandTimeout);
        }
        else
        {
            await agent.KillAsync();
        }

        if (harm is Harm.Lose or Harm.Retire)
        {
            (harm == Harm.Lose ? _lost : _retired).Add(agent.Name);
            _living.Remove(agent.Name);
            _victim = $"{Round.Victim}{swarm.Agents.Count}";
            await AddAsync(_victim);
        }
        else
        {
            await agent.StartAsync(swarm.JoinFlags);
            await ReplaceWorkerAsync(agent.Name);
        }

        await swarm.WaitForCommonViewAsync([.. _living]);
        return agent.Name;
    }

    private async Task FreezeAsync(TestAgent agent)
    {
        _frozen.Add(agent.Name);
        Signals.Stop(agent.ProcessId);
        await swarm.WaitForViewAsync(Round.Founder, [.. _living.Except([agent.Name])]);
        Signals.Continue(agent.ProcessId);
        await swarm.WaitForCommonViewAsync([.. _living]);
    }

    private async Task AddAsync(string name, params string[] flags)
    {
        // An agent that is removed for being slow would run activities twice, which the checks report.
        string[] settings = ["--set", "cores=2", "--set", $"tags.0={name[0]}", "--set", "agreement.deadAfter=8s"];
        string[] workers = _workerFlags is null ? [] :
        [
            "--set", "workers.only=true", "--set", "workers.groups.0.name=default",
            "--set", "workers.groups.0.keptData=true",
        ];
        await swarm.AddAsync(name, Launch([.. settings, .. flags, .. workers]));
        _living.Add(name);
        await ReplaceWorkerAsync(name);
    }

    private async Task ReplaceWorkerAsync(string agent)
    {
        if (_workerFlags is null)
        {
            return;
        }

        await (_workers.GetValueOrDefault(agent)?.DisposeAsync() ?? default);
        string token = swarm.Home.File($"{Guid.NewGuid():N}.token");
        (await swarm.RunAsync("worker", "token", "--agent", agent, "--to", token)).AssertSuccess();
        _workers[agent] = swarm.Home.Start(
        [
            "worker", "start", "--token-file", token, "--cores", "2", "--idle", "1h", "--scratch", swarm.Home.Folder,
            .. _workerFlags,
        ]);
    }

    // An agent probes each of its plugins when it starts, so it gets only those that histories use.
    private AgentLaunchOptions Launch(string[] flags)
    {
        string[] plugins = _cluster is null ? s_plugins : [.. s_plugins, "slurm"];
        return new AgentLaunchOptions(
            [],
            [new("SLURM_CONF", _cluster?.Configuration)],
            [.. plugins.SelectMany((plugin, i) => new[] { "--set", $"plugins.{i}={plugin}" }), .. flags]);
    }
}
