using System.Collections.Concurrent;
using Swarm.Sdk;
using Swarm.Sdk.Authoring;
using Swarm.Sdk.Views;
using Swarm.Sdk.Wire;

namespace Swarm.Lab.Nodes;

/// <summary>The agents of this host, in a temporary folder that disposal deletes.</summary>
internal sealed class Node : INode, IAsyncDisposable
{
    private const int MaxCampaigns = 10_000;
    private const int MaxLogLines = 2_000;

    private readonly string _folder = Directory.CreateTempSubdirectory("swarm-lab-").FullName;
    private readonly ConcurrentDictionary<string, (NodeAgent Agent, HostFaults Faults)> _agents = [];
    private readonly LoadMonitor _monitor = new();
    private readonly AddressProbe _probe = new();
    private int _created;

    public Task<DateTimeOffset> GetTimeAsync() => Task.FromResult(TimeProvider.System.GetUtcNow());

    public Task<HostLoad> GetLoadAsync() => Task.FromResult(_monitor.Load);

    public Task<string[]> ListAddressesAsync() => Task.FromResult(AddressProbe.ListAddresses());

    public Task<int?> ListenAsync(string address) => Task.FromResult(_probe.Listen(address));

    public Task<string?> GetDialErrorAsync(string address, int port) => AddressProbe.GetDialErrorAsync(address, port);

    public Task<string?> GetRefusalReasonAsync(FaultKind kind) => HostFaults.GetRefusalReasonAsync(kind, _folder);

    public Task PrepareAsync(AgentLaunch launch)
    {
        // Numbered, because the path of a socket is limited.
        NodeAgent agent = new(launch, $"{_folder}/{Interlocked.Increment(ref _created)}/");
        _agents[launch.Name] = (agent, new HostFaults(agent));
        return Task.CompletedTask;
    }

    public Task<string> RunCommandAsync(string agent, string[] arguments, string? input) =>
        Find(agent).RunCommandAsync(arguments, input);

    public Task<Dictionary<string, byte[]>> ExportUserAsync(string agent) => Task.FromResult(
        Directory.GetFiles(Find(agent).UserFolder).ToDictionary(file => Path.GetFileName(file), File.ReadAllBytes));

    public async Task ImportUserAsync(string agent, Dictionary<string, byte[]> files)
    {
        const UnixFileMode Owner = UnixFileMode.UserRead | UnixFileMode.UserWrite;
        string folder = Directory.CreateDirectory(Find(agent).UserFolder, Owner | UnixFileMode.UserExecute).FullName;
        foreach ((string name, byte[] bytes) in files)
        {
            await using FileStream file = new(
                Path.Combine(folder, Path.GetFileName(name)),
                new FileStreamOptions { Mode = FileMode.Create, Access = FileAccess.Write, UnixCreateMode = Owner });
            await file.WriteAsync(bytes);
        }
    }

    public Task CheckBrokerAsync(string agent) => Find(agent).CheckBrokerAsync();

    public Task StartAsync(string agent) => Find(agent).StartAsync();

    public Task<TimeSpan> InjectAsync(string agent, FaultSetup fault) => _agents[agent].Faults.InjectAsync(fault);

    public Task<long> ObserveAsync(string agent, FaultSetup fault) => _agents[agent].Faults.ObserveAsync(fault);

    public Task UndoAsync(string agent, FaultSetup fault) => _agents[agent].Faults.UndoAsync(fault);

    public Task SetLinkRulesAsync(string agent, string rules)
    {
        Find(agent).Replace(NodeAgent.RulesFile, rules);
        return Task.CompletedTask;
    }

    public Task SubmitAsync(string agent, byte[] campaign, Dictionary<string, byte[]> files)
    {
        CampaignGraph graph = CampaignBytes.Decode(campaign);
        LocalFile[] bundled = [.. graph.Files.Select(file => new LocalFile(
            $"{Find(agent).Folder}bundled-{Digest.Of(files[file.Path]).Short}-{files[file.Path].Length}", file))];
        Array.ForEach(bundled, file => File.WriteAllBytes(file.FullPath, files[file.Carried.Path]));
        return Find(agent).AskAsync((client, token) => client.SubmitAsync(new(graph, campaign, bundled), token));
    }

    public Task<SwarmProgress> PollAsync(string agent, string name) => Find(agent).AskAsync(async (client, token) =>
    {
        AgentRoster roster = await client.AgentsAsync(all: false, token);

        // What another site delegated has the name of its campaign there, and the owner user@site.
        CampaignSummary[] campaigns =
        [
            .. (await client.ListCampaignsAsync(MaxCampaigns, token))
                .Where(one => one.Name == name && !one.Owner.Contains('@')),
        ];
        return new SwarmProgress(
            [.. roster.Agents.Where(one => one.State is "self" or "member" or "suspected").Select(one => one.Agent)],
            campaigns.Sum(one => one.Completed),
            campaigns.Count(one => one.State.IsFinal()));
    });

    public Task<Dictionary<string, long>> CountAsync(string agent) => Find(agent).CountAsync();

    public async Task<Dictionary<string, List<CampaignEvent>>> ReadHistoryAsync(string agent)
    {
        Dictionary<string, List<CampaignEvent>> histories = [];
        foreach (CampaignSummary campaign in
            await Find(agent).AskAsync((client, token) => client.ListCampaignsAsync(MaxCampaigns, token)))
        {
            histories[campaign.Id] = await Find(agent).AskAsync((client, token) => ReadAsync(client, campaign, token));
        }

        return histories;
    }

    public async Task<string[]> ReadWitnessAsync(string agent)
    {
        // A job may be in the middle of the last line.
        string text = await File.ReadAllTextAsync($"{Find(agent).Folder}witness");
        return [.. text.Split('\n').SkipLast(1)];
    }

    public Task<TakenCalls> TakePolicyCallsAsync(string agent) =>
        Task.FromResult(new TakenCalls(Find(agent).Policy?.TakeCalls() ?? []));

    public Task<string[]> ReadLogAsync(string agent) =>
        Task.FromResult<string[]>([.. Find(agent).Daemon.FullLog.TakeLast(MaxLogLines)]);

    public async Task ResetAsync()
    {
        _probe.Dispose();
        await Processes.EndAsync($"{_folder}/");
        foreach (string name in _agents.Keys)
        {
            if (_agents.TryRemove(name, out (NodeAgent Agent, HostFaults Faults) one))
            {
                await one.Faults.DisposeAsync();
                await one.Agent.DisposeAsync();
            }
        }

        foreach (string folder in Directory.GetDirectories(_folder))
        {
            // A job may have left folders that it cannot write to.
            await SystemTool.RunAsync("chmod", "-R", "u+rwX", folder)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            Directory.Delete(folder, recursive: true);
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _monitor.DisposeAsync();
        await ResetAsync();
        Directory.Delete(_folder, recursive: true);
    }

    private static async Task<List<CampaignEvent>> ReadAsync(
        SwarmClient client, CampaignSummary campaign, CancellationToken cancellationToken)
    {
        List<CampaignEvent> changes = [];
        await foreach (CampaignEvent change in client.WatchAsync(campaign.Id, 0, cancellationToken))
        {
            changes.Add(change with { Message = "" });
            if (change.Number >= campaign.LastChange)
            {
                break;
            }
        }

        return changes;
    }

    private NodeAgent Find(string agent) => _agents[agent].Agent;
}
