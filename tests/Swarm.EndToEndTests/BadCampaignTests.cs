using Swarm.EndToEndTests.Support;
using Xunit;

namespace Swarm.EndToEndTests;

/// <summary>Fault 8, second half: an invalid campaign is refused as a whole, with the remedy.</summary>
[Trait("Tier", "Full")]
public sealed class BadCampaignTests(SoloSwarm solo, ITestOutputHelper output) : IClassFixture<SoloSwarm>, IDisposable
{
    private const int Usage = 2;
    private const int NotFound = 4;

    public void Dispose() => solo.WriteLogs(output);

    [RequiresTool("nats-server")]
    public async Task Wrong_campaigns_are_refused_and_leave_no_trace()
    {
        TestSwarm swarm = await solo.UseAsync();

        await RefusedAsync(swarm, Usage, "'../up'|short name", "--noop", "../up");
        await RefusedAsync(swarm, Usage, "'two\\x0alines'|short name", "--noop", "two\nlines");
        await RefusedAsync(swarm, Usage, "'nul\\x00l'|short name", "--noop", "nul\\0l");
        await RefusedAsync(
            swarm, Usage, "'escape'|remove the '..'", "--bash", "escape", "true", "--writes", "../../etc/passwd");
        await RefusedAsync(
            swarm, Usage, "'nul'|'a\\x00b'|correct the reference", "--bash", "nul", "true", "--writes", "a\\0b");
        await RefusedAsync(swarm, Usage, "'twice'|a unique name", "--noop", "twice", "--noop", "twice");
        await RefusedAsync(swarm, Usage, "'negative'|use positive amounts", "--noop", "negative", "--cores", "-1");
        await RefusedAsync(
            swarm, Usage, "'missing.txt'|put it there", "--bash", "reader", "true", "--reads", "missing.txt");
        await RefusedAsync(swarm, Usage, "10485760 bytes|put it in a file", "--big", "big", "10485760");
        await RefusedAsync(swarm, Usage, "1000001|1000000 are allowed|split it", "--many", "1000001");

        Assert.Empty((await swarm.JsonAsync("campaign", "list")).EnumerateArray());
    }

    [RequiresTool("nats-server")]
    public async Task A_campaign_with_an_invalid_name_or_id_is_refused()
    {
        TestSwarm swarm = await solo.UseAsync();
        foreach (string name in new[] { "two\nlines", "nul\\0l", "" })
        {
            (await swarm.TryDispatchAsync("solo", null, name, "--noop", "one"))
                .AssertRefused(Usage, "campaign", "name");
        }

        foreach (string id in new[] { "../up", "two\nlines", "a/b", "A id" })
        {
            (await swarm.TryDispatchAsync("solo", id, "fine", "--noop", "one")).AssertRefused(Usage, "campaign id");
        }

        Assert.Empty((await swarm.JsonAsync("campaign", "list")).EnumerateArray());
    }

    [RequiresTool("nats-server")]
    public async Task An_oversize_campaign_is_refused()
    {
        TestSwarm swarm = await solo.UseAsync();
        await RefusedAsync(swarm, Usage, "256 MiB|split it", "--heavy", "300");
        Assert.Empty((await swarm.JsonAsync("campaign", "list")).EnumerateArray());
        Assert.False(swarm.Founder.HasExited);
    }

    [RequiresTool("nats-server")]
    public async Task A_campaign_that_no_agent_can_run_names_what_is_missing()
    {
        TestSwarm swarm = await solo.UseAsync();
        await RefusedAsync(swarm, NotFound, "nowhere|start a suitable agent", "--noop", "lost", "--on", "nowhere");
        await RefusedAsync(swarm, NotFound, "tag:gpu|start a suitable agent", "--noop", "lost", "--on", "tag:gpu");
        await RefusedAsync(swarm, NotFound, "cores|start a suitable agent", "--noop", "vast", "--cores", "4096");
        Assert.Empty((await swarm.JsonAsync("campaign", "list")).EnumerateArray());
    }

    // The expected fragments are separated by '|'.
    private async Task RefusedAsync(TestSwarm swarm, int exitCode, string fragments, params string[] shape)
    {
        CommandResult refused = await swarm.TryDispatchAsync("solo", null, ["wrong", .. shape]);
        output.WriteLine(refused.Error);
        refused.AssertRefused(exitCode, fragments.Split('|', StringSplitOptions.RemoveEmptyEntries));
    }
}
