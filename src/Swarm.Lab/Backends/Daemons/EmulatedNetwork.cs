using System.Globalization;
using Swarm.Lab.Nodes;

namespace Swarm.Lab.Backends.Daemons;

/// <summary>Links that the agents impair themselves, above TCP. It needs no privileges and changes no host.</summary>
/// <param name="sites">The latencies to emulate.</param>
internal sealed class EmulatedNetwork(
    RunPlan plan, SiteMap sites, Func<int, INode> nodeOf, Func<int, string> addressOf) : INetwork
{
    public string? EmulatedLatencies { get; } = sites.ToCsv();

    public IReadOnlyList<LinkRecord> Traffic => [];

    private IEnumerable<int> Agents => Enumerable.Range(0, plan.Setup.Agents.Count);

    public string AddressOf(int agent) => addressOf(agent);

    public string[] PrefixOf(int agent) => [];

    public Task SetAsync(IReadOnlyDictionary<(int From, int To), Impairment> links) => Task.WhenAll(
        Agents.Select(agent => nodeOf(agent).SetLinkRulesAsync(
            plan.NameOf(agent),
            string.Concat(links.Where(link => link.Key.From == agent || link.Key.To == agent).Select(
                link => $"{plan.NameOf(link.Key.From)} {plan.NameOf(link.Key.To)} {RuleOf(link.Value)}\n")))));

    public async Task<long> CountAsync(PlannedFault fault)
    {
        string counter =
            fault.Setup.Kind switch { FaultKind.Delay => "delayed", FaultKind.Loss => "lost", _ => "cut" };
        return (await Task.WhenAll(Agents.Select(agent => nodeOf(agent).CountAsync(plan.NameOf(agent)))))
            .Sum(counters => counters.GetValueOrDefault(counter));
    }

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;

    private static string RuleOf(Impairment link) => link.IsCut ? "cut" : string.Create(
        CultureInfo.InvariantCulture,
        $"{link.Loss * 100:0.###} {link.Delay.TotalMilliseconds:0.###} {link.Jitter.TotalMilliseconds:0.###}");
}
