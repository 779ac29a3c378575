using Swarm.Core.Queries;
using Swarm.IntegrationTests.Broker;
using Swarm.IntegrationTests.Staging;
using Swarm.Model;
using Xunit;

namespace Swarm.IntegrationTests.Sites;

/// <summary>The base of tests in which the site lab delegates to hpc, and a file records what really ran.</summary>
public abstract class TwoSites : IAsyncLifetime
{
    private protected LiveSite Lab { get; private set; } = null!;

    private protected LiveSite Hpc { get; private set; } = null!;

    private protected WideAreaLink Link { get; private set; } = null!;

    private protected string Witness => Path.GetFullPath($"{Hpc.Agent.Options.Fabric.Root}/../../witness");

    public async ValueTask InitializeAsync()
    {
        Lab = await LiveSite.StartAsync("lab", ["scope"]);
        Hpc = await LiveSite.StartAsync("hpc", ["node"], LiveSite.Everyone("lab"));
        Link = await Lab.LinkAsync(Hpc);
    }

    public async ValueTask DisposeAsync()
    {
        await Lab.DisposeAsync();
        await Hpc.DisposeAsync();
    }

    /// <summary>An activity at hpc that records its run.</summary>
    private protected ActivitySpec Far(string name, string command, params string[] outputs) =>
        Orders.Sh(name, $"echo {name} >> {Witness}; {command}", outputs).On("site:hpc");

    /// <summary>What has been recorded since the last call, in alphabetical order.</summary>
    private protected string TakeRuns()
    {
        string[] lines = File.Exists(Witness) ? File.ReadAllLines(Witness) : [];
        File.Delete(Witness);
        return string.Join(' ', lines.Order(StringComparer.Ordinal));
    }

    private protected async Task<CampaignGraph> RunAsync(CampaignGraph? resumes, params ActivitySpec[] activities)
    {
        CampaignGraph graph =
            CampaignGraph.Create(CampaignId.New(), "far", activities, [], new() { ResumeFrom = resumes?.Id });
        await Lab.RunAsync(graph);
        return graph;
    }

    private protected Task WhenAtHpcAsync(Func<CoreQueries, bool> condition, string what) =>
        Until.HoldsAsync(() => Hpc.Agent.QueryAsync(core => condition(core.Queries)), LiveSite.Timeout, what);

    /// <summary>Lets hpc release at once, and waits until it has this many headers, deleted or not.</summary>
    private protected async Task ReleaseDownToAsync(int headers)
    {
        await Hpc.SetAsync(Lab, quota => quota with { ReclaimAfter = TimeSpan.FromSeconds(1) });
        await WhenAtHpcAsync(all => all.Headers.ChangedSince(null).Count() == headers, $"{headers} headers are left");
    }
}
