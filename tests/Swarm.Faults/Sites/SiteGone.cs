namespace Swarm.Faults.Sites;

/// <summary>Test 19: the other site is gone for good. Its work and its outputs are computed again.</summary>
internal sealed class SiteGone : IFaultTest
{
    public int Number => 19;

    public string Name => "site-gone";

    public string Description => "a site that holds work and outputs is gone for good";

    public string? GetSkipReason() => LinkedSites.GetSkipReason();

    public async Task RunAsync(FaultRun run)
    {
        await using LinkedSites sites = await LinkedSites.StartAsync(run, reclaimAfter: "10s");
        await sites.SubmitAsync();
        await sites.WhenBusyAsync();
        await sites.DestroyHpcAsync();
        await sites.WhenAsync("unreachable");
        await run.CompletesAsync("a", LinkedSites.Limit);
        await run.VerifyAsync();
    }
}
