using System.Text;
using Swarm.Agent.Configuration;
using Swarm.Core.Queries;
using Swarm.Core.State.Sites;
using Swarm.IntegrationTests.Agents;
using Swarm.Model;
using Swarm.Sdk;
using Swarm.Sdk.Views;
using Swarm.Testbed;

namespace Swarm.IntegrationTests.Sites;

/// <summary>A site of in-process agents, with its own broker and authority.</summary>
internal sealed class LiveSite(string name, LiveSwarm swarm) : IAsyncDisposable
{
    internal static readonly TimeSpan Timeout = TimeSpan.FromSeconds(120);

    private readonly List<WideAreaLink> _links = [];

    internal string Name => name;

    internal LiveSwarm Swarm => swarm;

    /// <summary>Its first agent that is still running.</summary>
    internal LiveAgent Agent => swarm.Agents.First();

    /// <summary>Starts a site whose agents allow their own owner, and what the given rules say.</summary>
    internal static async Task<LiveSite> StartAsync(string name, string[] agents, params AllowOptions[] allow)
    {
        LiveSwarm swarm = await LiveSwarm.StartAsync();
        swarm.Configure = options => options with { Allow = [new() { Owners = ["*"] }, .. allow] };
        foreach (string agent in agents)
        {
            await swarm.AddAsync(agent);
        }

        return new LiveSite(name, swarm);
    }

    internal static AllowOptions Everyone(string site) => new() { Owners = [$"*@{site}"] };

    internal SwarmClient Connect() => SwarmClient.Connect(Agent.Options.Socket);

    internal async Task<string> InviteAsync(string site, double cores, params string[] addresses)
    {
        using SwarmClient client = Connect();
        SiteStatus terms = new(site, "", SiteQuota.Default with { Cores = cores }, addresses);
        return await client.Sites.InviteAsync(terms, name, TimeProvider.System.GetUtcNow().AddHours(1), default);
    }

    /// <summary>Links this site to one that invites it, through a forwarder. This site opens the connections.</summary>
    internal async Task<WideAreaLink> LinkAsync(LiveSite host, double coresThere = 4, double coresHere = 0)
    {
        WideAreaLink path = new(host.Agent.Options.Port);
        _links.Add(path);
        string token = await host.InviteAsync(name, coresThere, path.Address);
        using SwarmClient client = Connect();
        await client.Sites.LinkAsync(token, SiteQuota.Default with { Cores = coresHere }, [], default);
        await WhenAsync(host, LinkState.Connected);
        await host.WhenAsync(this, LinkState.Connected);
        return path;
    }

    internal async Task SetAsync(LiveSite other, Func<SiteQuota, SiteQuota> change)
    {
        using SwarmClient client = Connect();
        SiteStatus old = (await client.Sites.ListAsync(default)).Sites.Single(site => site.Name == other.Name);
        await client.Sites.SetAsync(old with { Quota = change(old.Quota) }, default);
    }

    internal Task<SiteLink?> LinkToAsync(LiveSite other) =>
        Agent.QueryAsync(core => core.Queries.Sites.Find(other.Name));

    internal Task WhenAsync(LiveSite other, LinkState state) => Until.HoldsAsync(
        async () => (await LinkToAsync(other))?.State == state, Timeout, $"{name} sees {other.Name} as {state}");

    internal Task WhenAsync(CampaignGraph graph, string activity, Func<ActivitySnapshot, bool> condition) =>
        Until.HoldsAsync(
        async () => condition(await ActivityAsync(graph, activity)), Timeout, $"a state of '{activity}' at {name}");

    internal Task<ActivitySnapshot> ActivityAsync(CampaignGraph graph, string activity) => Agent.QueryAsync(core =>
        graph.TryFind(activity, out int index) ? core.Queries.Find(graph.Id)!.Activity(index)
        : throw new ArgumentException("no such activity", nameof(activity)));

    /// <summary>The states of the campaigns that other sites delegated, oldest first.</summary>
    internal Task<ActivityState[]> HostedAsync() => Agent.QueryAsync(core => core.Queries.Headers
        .Where(header => header.Owner.Contains('@', StringComparison.Ordinal))
        .OrderBy(header => header.Accepted).Select(header => header.State).ToArray());

    /// <summary>Runs a campaign that has to complete.</summary>
    internal async Task RunAsync(CampaignGraph graph)
    {
        await Agent.SubmitAsync(graph);
        await CompleteAsync(graph);
    }

    internal async Task CompleteAsync(CampaignGraph graph)
    {
        CampaignQueries ended = await Agent.WaitForEndAsync(graph.Id);
        Xunit.Assert.True(ended.State == ActivityState.Completed, ended.RootCauseMessage);
    }

    /// <summary>Downloads one file as a user would.</summary>
    internal async Task<string> GetAsync(string reference)
    {
        using SwarmClient client = Connect();
        string path = Path.Combine(Agent.Options.State, $"download-{Guid.NewGuid():N}");
        await client.Find(reference).SaveAsAsync(path);
        return await File.ReadAllTextAsync(path);
    }

    internal async Task<string> LogAsync(CampaignGraph graph, string activity)
    {
        using SwarmClient client = Connect();
        StringBuilder text = new();
        await foreach (LogPiece piece in client.LogsAsync(new LogQuery(graph.Id.Text, activity)))
        {
            text.Append(Encoding.UTF8.GetString(piece.Content.Span));
        }

        return text.ToString();
    }

    /// <summary>The bytes that its agents have fetched from another site.</summary>
    internal async Task<long> BytesFromAsync(LiveSite other) =>
        (await Task.WhenAll(swarm.Agents.Select(agent => agent.TransfersAsync()))).SelectMany(links => links)
        .Where(link => link.Link == $"site:{other.Name}").Sum(link => link.Bytes);

    internal void Write(string path, string text)
    {
        string place = Path.Combine(Agent.Options.Fabric.Root, path);
        Directory.CreateDirectory(Path.GetDirectoryName(place)!);
        File.WriteAllText(place, text);
    }

    public async ValueTask DisposeAsync()
    {
        foreach (WideAreaLink link in _links)
        {
            await link.DisposeAsync();
        }

        await swarm.DisposeAsync();
    }
}
