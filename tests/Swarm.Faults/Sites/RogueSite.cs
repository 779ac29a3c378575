using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using Swarm.Model;
using Xunit;

namespace Swarm.Faults.Sites;

/// <summary>
/// Test 19: the other site's gateway is taken over. It claims results whose content does not match their digests, and
/// then floods its peer.
/// </summary>
internal sealed class RogueSite : IFaultTest
{
    public int Number => 19;

    public string Name => "site-rogue";

    public string Description => "a linked site returns wrong digests, and then floods its peer";

    public string? GetSkipReason() => LinkedSites.GetSkipReason() ?? RequiresToolAttribute.GetSkipReason("socat");

    public async Task RunAsync(FaultRun run)
    {
        await using LinkedSites sites = await LinkedSites.StartAsync(run, reclaimAfter: "10s");
        X509Certificate2Collection chain = HostileMember.ReadCertificates(sites.Hpc.Swarm["y"].StateFolder);
        await sites.DestroyHpcAsync();
        await sites.WhenAsync("unreachable");
        sites.Heal();

        // This process is outside the namespaces, so it reaches lab through a socket file at y's host.
        (string socket, int port) = (run.Swarm.Home.File("y.sock"), LoopbackPort.Reserve());
        await using ChildProgram inside = await ForwardAsync(
            sites.Hosts.Prefix("y"), $"UNIX-LISTEN:{socket},fork", $"TCP:{run.Swarm["b"].Endpoint}");
        await using ChildProgram outside =
            await ForwardAsync([], $"TCP-LISTEN:{port},bind=127.0.0.1,reuseaddr,fork", $"UNIX-CONNECT:{socket}");
        await using RogueGateway rogue = new(
            $"127.0.0.1:{port}", SslStreamCertificateContext.Create(chain[0], chain, offline: true), "hpc", "lab");
        await sites.WhenAsync("connected");

        // The reader fails unless it gets the real content.
        string id = await run.SubmitAsync(
            "a", "lied-to",
            "--bash", "make", run.Body("seq 2000 > made"), "--writes", "made", "--takes", "600",
            "--bash", "use", run.Body("[ $(wc -l < made) = 2000 ]"), "--reads", "make", "--on", "a");
        string delegation = await rogue.WhenAsync(message => message.Wanted?.Ids.FirstOrDefault());
        await rogue.ClaimAsync(delegation, new OutputFile("made", "forged".Length, Digest.Of("honest"u8), false));
        await run.Observer.HistoryAsync(
            id, "a", LinkedSites.Limit, change => change is { Activity: "make", Code: ErrorCode.InputMissing });

        await sites.SubmitAsync();
        long before = await run.AppliedEntriesAsync("a");
        run.Measure("flood_messages", await rogue.FloodAsync("hpc", 100_000));
        await rogue.Ended.WaitAsync(LinkedSites.Limit);
        run.Measure("entries_during_flood", await run.AppliedEntriesAsync("a") - before);
        await run.Swarm["b"].WaitForLogAsync("does not follow the protocol");
        await run.CompletesAsync("a", LinkedSites.Limit);
        sites.AssertEachRanOnce(more: 2);
        Assert.DoesNotContain(run.Executions, line => line.Agent is not ("a" or "b"));
        await run.VerifyAsync();
    }

    private static async Task<ChildProgram> ForwardAsync(string[] host, string from, string to)
    {
        ChildProgram socat = ChildProgram.Start(
            [.. host, RequiresToolAttribute.Find("socat")!, "-d", "-d", from, to], AmbientEnvironment.Variables);
        await Until.HoldsAsync(
            () => socat.Error.Any(line => line.Contains("listening on", StringComparison.Ordinal)),
            LinkedSites.Limit,
            "socat listens");
        return socat;
    }
}
