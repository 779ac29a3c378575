namespace Swarm.Faults.Sites;

/// <summary>Test 19: either operator removes the link while the other site holds work.</summary>
internal sealed class SiteUnlinked : IFaultTest
{
    public int Number => 19;

    public string Name => "site-unlinked";

    public string Description => "a site is unlinked while it holds work";

    public string? GetSkipReason() => LinkedSites.GetSkipReason();

    public async Task RunAsync(FaultRun run)
    {
        await using LinkedSites sites = await LinkedSites.StartAsync(run, reclaimAfter: "30m");
        await sites.SubmitAsync();
        await sites.WhenBusyAsync();
        (FaultRun site, string other) = run.Seed % 2 == 0 ? (run, "hpc") : (sites.Hpc, "lab");
        (await site.Swarm.RunAsync("site", "unlink", other)).AssertSuccess();
        await run.CompletesAsync("a", LinkedSites.Limit);
        await run.VerifyAsync();
    }
}
