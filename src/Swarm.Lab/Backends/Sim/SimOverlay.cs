using Swarm.Core.State.Overlay;
using Swarm.Core.Topology;
using Swarm.Overlay;
using Swarm.Simulation;
using Swarm.Simulation.World;

namespace Swarm.Lab.Backends.Sim;

/// <summary>Gives a simulated swarm the chosen overlay, and measures its view changes.</summary>
internal sealed class SimOverlay(RingSetup setup)
{
    private readonly MembershipTraffic _traffic = new();
    private readonly List<(double Seconds, long Epoch)> _views = [];
    private long _startMicros;
    private double? _diameterMillis;

    private bool UsesRings => setup.Builder != RingSetup.AllToAll;

    /// <summary>Whether all agents use rings that were built for their view.</summary>
    internal static bool IsInstalled(SimWorld world) =>
        world.Agents.Count == 1 || world.Agents.All(agent => agent.Process!.Core.Queries.Rings.Generation > 0);

    /// <summary>Whether all running members of the newest view have applied it.</summary>
    internal static bool IsViewSpread(SimWorld world)
    {
        SimProcess[] running = [.. world.Agents.Where(agent => agent.IsUp).Select(agent => agent.Process!)];
        return running.Select(one => one.Core.Queries.View).MaxBy(view => view.Epoch) is not { } newest
            || running.All(one => one.Core.Queries.View.Epoch == newest.Epoch || !newest.Has(one.Self));
    }

    internal SimOptions AddTo(SimOptions options) => options with
    {
        GossipsMembership = UsesRings,
        RingBuilder = OverlayBuilders.All(setup.Steps).First(one => one.Name == (UsesRings ? setup.Builder : "random")),
    };

    /// <summary>Starts to measure. The diameter is that of the true latencies, not of the agents' estimates.</summary>
    internal void Begin(SimWorld world)
    {
        (world.Traffic, _startMicros) = (_traffic, world.Clock.Now);
        RingMap rings = world.Agents[0].Process!.Core.Queries.Rings;
        int[] agents =
            [.. rings.View.Members.Select(member => world.Agents.First(one => one.Id == member.Agent).Index)];
        LatencyMatrix latencies = new(agents.Length, (from, to) => (int)Math.Min(
            world.Map.LeastMicros(agents[from], agents[to]), LatencyMatrix.MaxLatency(agents.Length)));
        _diameterMillis = UsesRings ? rings.Rings.ToGraph(latencies).Diameter().Latency / 1e3 : null;
    }

    /// <summary>Records when the log stored a view.</summary>
    internal void OnView(double seconds, long epoch) => _views.Add((seconds, epoch));

    internal RunRecord AddTo(RunRecord run)
    {
        (Metric Metric, double? Value)[] own =
        [
            (Metric.Diameter, _diameterMillis),
            (Metric.AgreedView, run.Faults.Max(AgreedSeconds)),
            (Metric.MembershipMessages, (double)_traffic.Messages / run.Agents),
            (Metric.MembershipPeak, _traffic.Busiest),
            (Metric.MembershipBytes, _traffic.Bytes / 1e3 / run.Agents),
        ];
        return run with
        {
            Metrics = run.Metrics.Concat(own.Where(one => one.Value is not null)
                .Select(one => KeyValuePair.Create(one.Metric.Key, Math.Round(one.Value!.Value, 6)))).ToDictionary(),
        };
    }

    private double? AgreedSeconds(FaultRecord fault) =>
        fault.BeginSeconds + fault.DetectionSeconds is { } stored
        && _traffic.AppliedAt.TryGetValue(_views.MinBy(view => Math.Abs(view.Seconds - stored)).Epoch, out long at)
            ? ((at - _startMicros) / 1e6) - fault.BeginSeconds : null;
}
