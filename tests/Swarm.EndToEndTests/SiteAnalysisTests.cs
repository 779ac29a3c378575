using Swarm.EndToEndTests.Support;
using Xunit;

namespace Swarm.EndToEndTests;

/// <summary>The analysis recognizes what real agents say about a linked site, also for an ordinary user.</summary>
[Trait("Tier", "Full")]
public sealed class SiteAnalysisTests(TestPrograms programs, ITestOutputHelper output) : IClassFixture<TestPrograms>
{
    [RequiresTool("nats-server")]
    public async Task A_quota_an_outage_and_an_unlink_are_explained()
    {
        await using TestSwarm lab = TestSwarm.Empty(programs, output);
        await using TestSwarm hpc = TestSwarm.Empty(programs, output);
        await Task.WhenAll(lab.FoundSiteAsync("scope"), hpc.FoundSiteAsync("node"));
        await lab.LinkAsync(hpc, "hpc");
        (await lab.Home.RunAsync("ca", "user", "bob", "--to", lab.Home.File("of-bob/swarm/user"))).AssertSuccess();
        (await hpc.RunAsync("site", "set", "lab", "--per-hour", "1")).AssertSuccess();
        string held = await lab.DispatchAsync(
            "scope", "held", "--bash", "a", $"{hpc.RecordExecution}; {hpc.WaitFor("never")}", "--on", "site:hpc",
            "--lease", "0");
        await hpc.WaitForRunsAsync("a", 1);

        // Two, because a new hour may begin and admit one.
        string next = await lab.DispatchAsync(
            "scope", "next", "--bash", "b", "true", "--on", "site:hpc", "--bash", "c", "true", "--on", "site:hpc");
        await BobSeesAsync(lab, next, "[site-quota]");

        await hpc.Founder.KillAsync();
        await BobSeesAsync(lab, held, "Site 'hpc' is unreachable and holds 'a'");

        (await lab.RunAsync("site", "set", "hpc", "--reclaim-after", "1s")).AssertSuccess();
        await BobSeesAsync(lab, held, "'a' is not starting: site 'hpc' is unreachable");

        (await lab.RunAsync("site", "unlink", "hpc")).AssertSuccess();
        await BobSeesAsync(lab, held, "'a' is not starting: site 'hpc' is not linked");

        (await lab.RunAsync("campaign", "cancel", held)).AssertSuccess();
        await BobSeesAsync(lab, held, "[site-returned-work]");
        Assert.Contains("its work was taken back", (await lab.RunAsync("campaign", "analyze", held)).Output);
    }

    private Task BobSeesAsync(TestSwarm lab, string campaign, string finding) => Until.HoldsAsync(
        async () =>
        {
            string text = (await lab.Home.RunAsAsync("bob", "campaign", "analyze", campaign, "--agent", "scope"))
                .AssertSuccess().Output;
            output.WriteLine(text);
            Assert.DoesNotContain("batch", text);
            return text.Contains(finding);
        },
        TimeSpan.FromMinutes(1),
        finding);
}
