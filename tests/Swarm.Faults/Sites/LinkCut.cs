using System.Diagnostics;
using Xunit;

namespace Swarm.Faults.Sites;

/// <summary>Test 19: the link is cut for a minute. Both sites go on, and no activity runs twice.</summary>
internal sealed class LinkCut : IFaultTest
{
    public int Number => 19;

    public string Name => "site-link-cut";

    public string Description => "the link between two sites is cut for a minute in mid-campaign";

    public string? GetSkipReason() => LinkedSites.GetSkipReason();

    public async Task RunAsync(FaultRun run)
    {
        await using LinkedSites sites = await LinkedSites.StartAsync(run, reclaimAfter: "30m");
        await sites.SubmitAsync();
        await sites.WhenBusyAsync();
        sites.Cut();
        Stopwatch cut = Stopwatch.StartNew();
        await sites.WhenAsync("unreachable");
        run.Measure("detected_after_s", cut.Elapsed.TotalSeconds);
        await sites.Hpc.SubmitAsync("x", "own", "--bash", "own", "true");
        await sites.Hpc.CompletesAsync("x", LinkedSites.Limit);
        string own = await run.SubmitAsync("b", "own", "--bash", "own", "true");
        await run.EndsAsync(own, "a", LinkedSites.Limit);
        await Until.HoldsAsync(() => cut.Elapsed.TotalSeconds >= 60, LinkedSites.Limit, "the minute is over");
        Assert.Equal("Running", (await run.ShowAsync(run.Accepted[0], "a")).State);

        sites.Heal();
        Stopwatch healed = Stopwatch.StartNew();
        await sites.WhenAsync("connected");
        run.Measure("connected_after_s", healed.Elapsed.TotalSeconds);
        await run.CompletesAsync("a", LinkedSites.Limit);
        sites.AssertEachRanOnce();
        await run.VerifyAsync();
    }
}
