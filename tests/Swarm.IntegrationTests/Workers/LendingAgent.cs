using Swarm.Agent.Configuration;
using Swarm.Agent.Workers.Node;
using Swarm.Core.Queries;
using Swarm.IntegrationTests.Agents;
using Swarm.IntegrationTests.Broker;
using Swarm.IntegrationTests.Execution;
using Swarm.IntegrationTests.Staging;
using Swarm.Model;
using Xunit;
using V1 = Swarm.Protocol.V1;

namespace Swarm.IntegrationTests.Workers;

/// <summary>An agent that leaves programs to its workers, which run in this process and connect over TLS.</summary>
internal sealed class LendingAgent : IAsyncDisposable
{
    internal static readonly TimeSpan Limit = TimeSpan.FromSeconds(60);

    private readonly TempFolder _folder = new();
    private readonly List<(CancellationTokenSource Stop, Task<string> Ended)> _workers = [];

    internal LiveSwarm Swarm { get; private set; } = null!;

    internal LiveAgent Agent => Swarm["a"];

    internal static async Task<LendingAgent> StartAsync(Func<LendingAgent, AgentOptions, AgentOptions>? change = null)
    {
        LendingAgent lender = new() { Swarm = await LiveSwarm.StartAsync() };
        int? port = null;
        lender.Swarm.Configure = options => (change ?? ((_, same) => same))(lender, options with
        {
            Port = port ??= options.Port,
            Plugins = ["shell", "map", "python", "function", "noop"],
            Workers = new WorkerOptions { Only = true },
        });
        await lender.Swarm.AddAsync("a");
        await lender.UntilAsync(queries => queries.View.Members[0].Capabilities.Workers is not null);
        return lender;
    }

    internal static Task UntilAsync(Func<bool> holds) => Until.HoldsAsync(holds, Limit, "the condition");

    internal string PathOf(string name) => _folder.Below(name);

    internal string WriteSecret(string name, string text)
    {
        File.WriteAllText(PathOf(name), text);
        File.SetUnixFileMode(PathOf(name), UnixFileMode.UserRead);
        return PathOf(name);
    }

    /// <returns>A file that is named after the token's id.</returns>
    internal async Task<string> NewTokenAsync(string owner = "", long validMicros = 3_600_000_000)
    {
        V1.WorkerTokenReply reply =
            await Agent.Client.WorkerTokenAsync(new V1.WorkerTokenRequest { Owner = owner, ValidMicros = validMicros });
        return WriteSecret(reply.Id, reply.Token);
    }

    internal (CancellationTokenSource Stop, Task<string> Ended) Start(
        WorkerSettings settings, TimeProvider? time = null)
    {
        CancellationTokenSource stop = new();
        _workers.Add((stop, RunAsync()));
        return _workers[^1];

        async Task<string> RunAsync()
        {
            using WorkerProcess worker = new(
                settings with { Cores = settings.Cores ?? 2, Scratch = PathOf("scratch") },
                _ => { },
                time ?? TimeProvider.System);
            return await worker.RunAsync(stop.Token);
        }
    }

    internal async Task<(CancellationTokenSource Stop, Task<string> Ended)> AddAsync(bool copies = true, int gpus = 0)
    {
        var started = Start(new WorkerSettings(await NewTokenAsync()) { Copies = copies, Gpus = gpus });
        await UntilAsync(queries => queries.View.Members[0].Capabilities.Workers!.Total.MilliCores > 0);
        return started;
    }

    internal Task UntilAsync(Func<CoreQueries, bool> holds) =>
        Until.HoldsAsync(() => Agent.QueryAsync(core => holds(core.Queries)), Limit, "the state");

    internal Task UntilListedAsync(Func<V1.ListWorkersReply, bool> holds) =>
        Until.HoldsAsync(async () => holds(await Agent.Client.ListWorkersAsync(new())), Limit, "the list");

    internal async Task<CampaignId> SubmitAsync(params ActivitySpec[] activities)
    {
        CampaignGraph graph = Orders.Graph([], activities);
        await Agent.SubmitAsync(graph);
        return graph.Id;
    }

    /// <summary>Waits for a campaign to complete, and reads one of its files.</summary>
    internal async Task<string?> ResultAsync(CampaignId id, string path)
    {
        CampaignQueries campaign = await Agent.WaitForEndAsync(id);
        Assert.True(
            campaign.State == ActivityState.Completed,
            $"{await Agent.ShowAsync(new V1.ShowCampaignRequest { Campaign = id.Text })}");
        return Agent.Read($"campaigns/{id}/{path}");
    }

    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(_workers.Select(worker => worker.Stop.CancelAsync()));
        await Task.WhenAll(_workers.Select(worker => (Task)worker.Ended)).WaitAsync(Limit)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await Swarm.DisposeAsync();
        _folder.Dispose();
    }
}
