using Swarm.EndToEndTests.Support;
using Xunit;

namespace Swarm.EndToEndTests;

/// <summary>A rotated CA key and a revocation reach a linked site. The site <c>lab</c> opens the connections.</summary>
[Trait("Tier", "Full")]
[Trait("Run", "CI")]
public sealed class SiteTrustTests(TestPrograms programs, ITestOutputHelper output)
    : IClassFixture<TestPrograms>, IAsyncLifetime
{
    private static readonly TimeSpan s_limit = TimeSpan.FromMinutes(1);

    private readonly TestSwarm _lab = TestSwarm.Empty(programs, output);
    private readonly TestSwarm _hpc = TestSwarm.Empty(programs, output);

    public async ValueTask InitializeAsync()
    {
        await Task.WhenAll(_lab.FoundSiteAsync("scope"), _hpc.FoundSiteAsync("node"));
        await _lab.LinkAsync(_hpc, "hpc");
    }

    public async ValueTask DisposeAsync()
    {
        await _lab.DisposeAsync();
        await _hpc.DisposeAsync();
    }

    [RequiresTool("nats-server")]
    public async Task Work_is_delegated_after_both_sites_have_replaced_their_CA_keys()
    {
        await Task.WhenAll(RotateAsync(_lab), RotateAsync(_hpc));
        await DelegateAsync();

        // A restart replays the trust lists, and needs a handshake under the new keys.
        await _hpc.Founder.KillAsync();
        await _hpc.Founder.StartAsync(LinkedSites.AllowFlags);
        await DelegateAsync();
    }

    [RequiresTool("nats-server")]
    public async Task A_site_that_missed_a_rotation_refuses_the_new_key_until_the_sites_are_linked_again()
    {
        await _lab.Founder.KillAsync();
        await RotateAsync(_hpc);
        await _lab.Founder.StartAsync(LinkedSites.AllowFlags);
        await _lab.Founder.WaitForLogAsync("the certificate of agent node was not issued by an authority known for");

        (await _lab.RunAsync("site", "unlink", "hpc")).AssertSuccess();
        (await _hpc.RunAsync("site", "unlink", "lab")).AssertSuccess();
        await _lab.LinkAsync(_hpc, "hpc");
        await DelegateAsync();
    }

    [RequiresTool("nats-server")]
    public Task A_revoked_gateway_of_the_calling_site_is_refused_until_it_enrols_again() => RevokeAsync(_lab, _hpc);

    [RequiresTool("nats-server")]
    public Task A_revoked_gateway_of_the_called_site_is_refused_until_it_enrols_again() => RevokeAsync(_hpc, _lab);

    private static async Task RotateAsync(TestSwarm site)
    {
        (await site.Home.RunAsync("ca", "rotate")).AssertSuccess();
        await site.EnrolAsync(site.Founder.Name);
        Directory.Delete(site.Home.File("data/swarm/user"), recursive: true);
        (await site.Home.RunAsync("ca", "user", "ann", "--group", "founder", "--operator")).AssertSuccess();
        await Until.HoldsAsync(
            () => site.Founder.Log.Count(line => line.Contains("this is agent")) == 2, s_limit, "a new certificate");
        (await site.Home.RunAsync("ca", "rotate", "--finish")).AssertSuccess();
        await site.Founder.WaitForLogAsync("trust list 3 is active");
    }

    private async Task RevokeAsync(TestSwarm site, TestSwarm other)
    {
        TestAgent gateway = site.Founder;
        (await site.Home.RunAsync("ca", "revoke", gateway.Name, "--why", "retired")).AssertSuccess();
        long second = TimeProvider.System.GetUtcNow().ToUnixTimeSeconds();

        await other.Founder.WaitForLogAsync($"{gateway.Name} was revoked");
        await other.WaitForLinksAsync("unreachable");

        // A certificate issued in the same second as the revocation is revoked too.
        await Until.HoldsAsync(() => TimeProvider.System.GetUtcNow().ToUnixTimeSeconds() > second, s_limit, "a second");
        await gateway.KillAsync();
        await site.EnrolAsync(gateway.Name);
        await gateway.StartAsync(LinkedSites.AllowFlags);
        await DelegateAsync();
    }

    private async Task DelegateAsync()
    {
        string id = await _lab.DispatchAsync(
            "scope", "across",
            "--bash", "near", "echo $SWARM_CAMPAIGN > a", "--writes", "a", "--on", "scope",
            "--bash", "far", "(cat a; echo $SWARM_AGENT) > b", "--reads", "near", "--writes", "b", "--on", "site:hpc");
        CampaignJson ended = await _lab.WaitForEndAsync(id, "scope");
        Assert.True(ended.State == "Completed", ended.RootCause);
        (await _lab.RunAsync("data", "get", $"{id}/far/b", id)).AssertSuccess();
        Assert.Equal($"{id}\nnode\n", File.ReadAllText(_lab.Home.File(id)));
    }
}
