using Swarm.Core.Primitives;

namespace Swarm.Core.State.History;

/// <summary>
/// Compares an agent's runs with other agents' runs of like work: the same campaign, program and pattern of names.
/// An estimate is no yardstick, because its error would be blamed on whoever happened to get that work.
/// </summary>
internal sealed class LikeRuns
{
    private const int MaxKinds = 4_096;
    private const int MaxAgents = 16;

    // Each agent's moving mean, the most recently updated last.
    private readonly SortedDictionary<(CampaignId Campaign, int Program, int Name), List<(AgentId Agent, long Mean)>>
        _kinds = [];

    /// <summary>Records a run, whose time is brought to speed 1.</summary>
    /// <returns>Its time in thousandths of what the other agents take; null if none has run such work.</returns>
    internal long? Add(CampaignGraph graph, int index, AgentId agent, long micros)
    {
        // Declared times tell the sizes of one kind apart.
        long declared = graph.Activities[index].ExpectedTime?.Ticks ?? 0;
        long cost = declared > 0 ? Ratio(micros, TimeSpan.TicksPerSecond, declared) : micros;
        int name = ActivityKinds.Of(graph).IndexOf(index);
        (CampaignId, int, int) kind = (graph.Id, graph.Kind(index), declared > 0 ? ~name : name);
        if (!_kinds.TryGetValue(kind, out List<(AgentId Agent, long Mean)>? agents))
        {
            if (_kinds.Count == MaxKinds)
            {
                _kinds.Clear();
            }

            _kinds[kind] = agents = [];
        }

        int own = agents.FindIndex(one => one.Agent == agent);
        long mean = own < 0 ? cost : agents[own].Mean + ((cost - agents[own].Mean) / 4);
        if (own >= 0 || agents.Count == MaxAgents)
        {
            agents.RemoveAt(Math.Max(0, own));
        }

        // The upper median, so that one agent with forged results cannot make two others look slow.
        long[] others = [.. agents.Select(one => one.Mean).Order()];
        agents.Add((agent, mean));
        return others.Length == 0 ? null : Ratio(cost, 1000, others[others.Length / 2]);
    }

    /// <summary>Forgets the campaigns that have left memory.</summary>
    internal void Retain(Func<CampaignId, bool> isInMemory) =>
        _kinds.RemoveWhere((kind, _) => !isInMemory(kind.Campaign));

    internal void Save(SnapshotWriter to) => to.AddEach(_kinds, kind => to
        .Add(kind.Key.Campaign).Add(kind.Key.Program).Add(kind.Key.Name)
        .AddEach(kind.Value, one => to.Add(one.Agent).Add(one.Mean)));

    internal void Load(SnapshotReader from) => from.Each(() => _kinds.Add(
        (from.Campaign(), from.Int32(), from.Int32()), [.. from.List(() => (from.Agent(), from.Int64()))]));

    private static long Ratio(long value, long by, long per) =>
        long.CreateSaturating((Int128)value * by / Math.Max(1, per));
}
