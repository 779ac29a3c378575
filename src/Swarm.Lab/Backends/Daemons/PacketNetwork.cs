namespace Swarm.Lab.Backends.Daemons;

/// <summary>A network namespace for each agent, and a switch that delays, drops and counts their frames.</summary>
internal sealed class PacketNetwork(RunPlan plan, NamespaceHosts hosts) : INetwork
{
    public string? EmulatedLatencies => null;

    public IReadOnlyList<LinkRecord> Traffic =>
    [
        .. Links.Select(link => new LinkRecord(
            plan.NameOf(link.From), plan.NameOf(link.To), SiteOf(link.From), SiteOf(link.To),
            hosts.Switch.TotalsOf(link.From, link.To).Bytes)),
    ];

    private IEnumerable<(int From, int To)> Links =>
        from sender in Enumerable.Range(0, hosts.Names.Count)
        from receiver in Enumerable.Range(0, hosts.Names.Count)
        where sender != receiver
        select (sender, receiver);

    public string AddressOf(int agent) => hosts.Address(plan.NameOf(agent));

    public string[] PrefixOf(int agent) => hosts.Prefix(plan.NameOf(agent));

    public Task SetAsync(IReadOnlyDictionary<(int From, int To), Impairment> links)
    {
        foreach ((int from, int to) in Links)
        {
            // The switch's jitter is symmetric around its delay.
            Impairment link = links.GetValueOrDefault((from, to));
            TimeSpan latency = TimeSpan.FromMicroseconds(
                plan.Setup.Sites.Micros[plan.Setup.Agents[from].Site][plan.Setup.Agents[to].Site]);
            hosts.Switch.Set(from, to, link.IsCut
                ? LinkQuality.Cut
                : new LinkQuality(latency + link.Delay + (link.Jitter / 2), link.Jitter / 2, link.Loss)
                {
                    IsFirewalled = link.IsFirewalled,
                });
        }

        return Task.CompletedTask;
    }

    public Task<long> CountAsync(PlannedFault fault) => Task.FromResult(
        fault.Links.Select(link => hosts.Switch.TotalsOf(link.From, link.To))
            .Sum(totals => fault.Setup.Kind == FaultKind.Delay ? totals.Carried : totals.Lost));

    public ValueTask DisposeAsync() => hosts.DisposeAsync();

    private string SiteOf(int agent) => plan.Setup.Sites.Names[plan.Setup.Agents[agent].Site];
}
