using System.Text.Json;
using Swarm.Faults.Net;
using Xunit;

namespace Swarm.Faults.Sites;

/// <summary>
/// Two sites in network namespaces, each with its own authority and broker, 20 ms apart: <c>lab</c> with the agents a
/// and b, whose invariants are checked, and <c>hpc</c> with x and y. hpc opens the connections.
/// </summary>
internal sealed class LinkedSites(FaultRun lab, FaultRun hpc, NamespaceHosts hosts) : IAsyncDisposable
{
    internal static readonly TimeSpan Limit = TimeSpan.FromSeconds(180);

    private const int Chains = 24;

    private static readonly string[] s_lab = ["a", "b"];
    private static readonly string[] s_hpc = ["x", "y"];
    private static readonly LinkQuality s_wide = LinkQuality.Clean with { Delay = TimeSpan.FromMilliseconds(20) };

    internal FaultRun Hpc => hpc;

    internal NamespaceHosts Hosts => hosts;

    internal static string? GetSkipReason() => NamespaceNetwork.GetSkipReason();

    /// <summary>Starts and links the sites. At first only b and y reach each other, so they are the gateways.</summary>
    /// <param name="run">The run of lab.</param>
    /// <param name="reclaimAfter">When lab takes its work back.</param>
    internal static async Task<LinkedSites> StartAsync(FaultRun run, string reclaimAfter)
    {
        LinkedSites sites =
            new(run, run.CreateSite(), await NamespaceHosts.CreateAsync([.. s_lab, .. s_hpc], run.Seed));
        try
        {
            sites.Set(LinkQuality.Cut);
            sites.Set("b", "y", s_wide);
            await Task.WhenAll(sites.FoundAsync(run, s_lab), sites.FoundAsync(sites.Hpc, s_hpc));
            string token = (await run.Swarm.RunAsync(
                "site", "invite", "hpc", "--as", "lab", "--reclaim-after", reclaimAfter)).AssertSuccess().Output;
            (await sites.Hpc.Swarm.Home.RunWithInputAsync(
                token, "site", "link", "-", "--cores", "4", "--address", run.Swarm["b"].Endpoint, "--agent", "y"))
                .AssertSuccess();
            await sites.WhenAsync("connected");
            sites.Heal();
            return sites;
        }
        catch
        {
            await sites.DisposeAsync();
            throw;
        }
    }

    /// <summary>Submits more work than lab has cores for: pairs of a writer and a reader, all unplaced.</summary>
    internal Task<string> SubmitAsync() => lab.SubmitAsync("a", "load",
    [
        .. Enumerable.Range(0, Chains).SelectMany(number => (string[])
        [
            "--bash", $"make{number}", lab.Body($"sleep 2; seq 2000 > made{number}"),
            "--writes", $"made{number}", "--takes", "2",
            "--bash", $"use{number}", lab.Body($"sleep 2; [ $(wc -l < made{number}) = 2000 ] || exit 9"),
            "--reads", $"make{number}", "--takes", "2",
        ]),
    ]);

    /// <summary>Waits until hpc has finished some of the work, and runs more.</summary>
    internal Task WhenBusyAsync()
    {
        int ended = lab.Random.Next(1, 6);
        return Until.HoldsAsync(
            () => lab.Executions.Count(line => line.IsEnd && s_hpc.Contains(line.Agent)) >= ended
                && lab.Open().Any(line => s_hpc.Contains(line.Agent)),
            Limit,
            "hpc works for lab");
    }

    /// <summary>I6: waits until <c>swarm site list</c> at lab shows a state.</summary>
    internal Task WhenAsync(string state) => Until.HoldsAsync(
        async () => (await LinkAsync(lab)).GetProperty("state").GetString() == state, Limit, $"I6: hpc is {state}");

    /// <summary>A site's entry for the other in <c>swarm site list</c>.</summary>
    internal static async Task<JsonElement> LinkAsync(FaultRun site) => (await site.Swarm.JsonAsync("site", "list"))[0];

    /// <summary>Asserts that each activity of the load ran to its end exactly once, at whichever site.</summary>
    internal void AssertEachRanOnce(int more = 0) => Assert.Equal(
        Enumerable.Repeat(1, (2 * Chains) + more),
        lab.Executions.Where(line => line.IsEnd).CountBy(line => line.Activity).Select(count => count.Value));

    internal void Cut()
    {
        Set(LinkQuality.Cut);
        lab.Log.Write("the link is cut");
    }

    internal void Heal() => Set(s_wide);

    /// <summary>Kills every process of hpc, with the programs that it runs.</summary>
    internal async Task DestroyHpcAsync()
    {
        Cut();
        await Processes.EndAsync(hpc.Swarm.Home.Folder);
    }

    public async ValueTask DisposeAsync()
    {
        foreach (TestAgent agent in hpc.Swarm.Agents)
        {
            lab.Artifacts[$"{agent.Name}.log"] = agent.FullLog;
        }

        await hpc.DisposeAsync();
        await Processes.EndAsync(lab.Swarm.Home.Folder);
        await hosts.DisposeAsync();
    }

    private void Set(LinkQuality quality)
    {
        foreach ((string near, string far) in s_lab.SelectMany(_ => s_hpc, (near, far) => (near, far)))
        {
            Set(near, far, quality);
        }
    }

    private void Set(string near, string far, LinkQuality quality)
    {
        hosts.Set(near, far, quality);
        hosts.Set(far, near, quality);
    }

    private async Task FoundAsync(FaultRun site, string[] agents)
    {
        TestHome home = site.Swarm.Home;
        (await home.RunAsync("ca", "init")).AssertSuccess();
        foreach (string name in agents)
        {
            string token = (await home.RunAsync("ca", "token", "--issuer", "--for", name, "-o", "quiet"))
                .AssertSuccess().Output;
            (await home.RunWithInputAsync(token, "ca", "join", "-", "--state", home.StateOf(name))).AssertSuccess();
            string[] settings =
            [
                $"listen={hosts.Address(name)}", "cores=2", "plugins.0=shell", "allow.0.owners.0=@founder",
                "allow.0.owners.1=*@lab",
            ];
            await site.Swarm.AddAsync(
                name,
                new AgentLaunchOptions(hosts.Prefix(name), [], []),
                [.. settings.SelectMany(setting => (string[])["--set", setting])]);
        }

        await site.Swarm.WaitForCommonViewAsync(agents);
    }
}
