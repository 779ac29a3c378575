using Swarm.Faults.Net;

namespace Swarm.Faults.Scenarios;

/// <summary>Test 20: links fail and heal while the network stays connected. No member is removed.</summary>
internal sealed class ChangingLinks : IFaultTest
{
    public int Number => 20;

    public string Name => "changing-links";

    public string Description => "five agents on four random connected networks in turn; one only dials out";

    public string? GetSkipReason() =>
        NamespaceNetwork.GetSkipReason() ?? RequiresToolAttribute.GetSkipReason("iptables");

    public async Task RunAsync(FaultRun run)
    {
        await using NamespaceHosts hosts = await NamespaceHosts.CreateAsync(LinkChurn.Names, run.Seed);
        run.Accept(await new LinkChurn(run.Swarm, hosts, run.Random, run.Log.Write, run.Measure).RunAsync());
        await run.VerifyAsync();
    }
}
