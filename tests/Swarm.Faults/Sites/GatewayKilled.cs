using System.Diagnostics;
using Xunit;

namespace Swarm.Faults.Sites;

/// <summary>Test 19: the gateway of either site is killed for good, and the other agent takes over.</summary>
internal sealed class GatewayKilled : IFaultTest
{
    public int Number => 19;

    public string Name => "site-gateway-killed";

    public string Description => "the gateway of one of two sites is killed in mid-campaign";

    public string? GetSkipReason() => LinkedSites.GetSkipReason();

    public async Task RunAsync(FaultRun run)
    {
        await using LinkedSites sites = await LinkedSites.StartAsync(run, reclaimAfter: "30m");
        await sites.SubmitAsync();
        await sites.WhenBusyAsync();
        (FaultRun site, string victim, string next) = run.Seed % 2 == 0 ? (run, "b", "a") : (sites.Hpc, "y", "x");
        Assert.Equal(victim, await GatewayAsync());
        await site.Swarm[victim].KillAsync();
        site.Dead.Add(victim);
        Stopwatch killed = Stopwatch.StartNew();

        await Until.HoldsAsync(async () => await GatewayAsync() == next, LinkedSites.Limit, $"{next} is the gateway");
        run.Measure("connected_after_s", killed.Elapsed.TotalSeconds);
        await run.CompletesAsync("a", LinkedSites.Limit);
        await run.VerifyAsync();

        async Task<string?> GatewayAsync() => (await LinkedSites.LinkAsync(site)).GetProperty("gateway").GetString();
    }
}
