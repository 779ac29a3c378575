using Swarm.Agent.Runtime;
using Swarm.Core.State.Overlay;
using Swarm.Core.Topology;
using Swarm.Overlay.Evaluation;
using Swarm.Overlay.Matrices;
using V1 = Swarm.Protocol.V1;

namespace Swarm.Agent.Control.Administration;

/// <summary>
/// Handles overlay requests. The rings are read on the event loop; everything derived from them is computed outside it.
/// </summary>
internal sealed class OverlayRequestHandler(ICoreReader reader)
{
    internal async Task<V1.ShowOverlayReply> ShowAsync(
        V1.ShowOverlayRequest request, CancellationToken cancellationToken)
    {
        RingMap? rings = await reader.QueryAsync(
            (core, _) => core.Queries.View.Members.Count > 0 ? core.Queries.Rings : null, cancellationToken);
        return rings is null
            ? throw new SwarmException(
                ErrorCode.NotReady, "the agent is not in a swarm yet; try again in a moment")
            : Describe(rings, request.Picture);
    }

    internal static V1.ShowOverlayReply Describe(RingMap rings, bool isDrawn)
    {
        string[] names = [.. rings.View.Members.Select(member => member.Agent.Text)];
        OverlayGraph graph = rings.ToGraph();
        OverlayDiameter worst = graph.Diameter();
        V1.ShowOverlayReply reply = new()
        {
            Epoch = rings.View.Epoch,
            Generation = rings.Generation,
            DiameterMicros = rings.IsHashOrdered ? 0 : worst.Latency,
            BoundMicros = rings.Installed?.Bound ?? 0,
            Degree = graph.MaxDegree,
            Fingerprint = rings.Rings.Fingerprint().ToString(),
            Picture = isDrawn && names.Length > 1 ? Draw(names, graph) : "",
        };
        reply.Members.AddRange(names);
        reply.Path.AddRange(rings.IsHashOrdered ? [] : worst.Path.Select(node => names[node]));
        for (int ring = 0; ring < rings.Rings.Count; ring++)
        {
            V1.ShowOverlayReply.Types.Ring one = new();
            one.Members.AddRange(rings.Rings.Order(ring).ToArray());
            one.Micros.AddRange(rings.IsHashOrdered ? [] : rings.Latencies[ring]);
            reply.Rings.Add(one);
        }

        return reply;
    }

    // Only overlay links have agreed latencies, so other pairs use their shortest-path distance.
    private static string Draw(string[] names, OverlayGraph graph)
    {
        int[][] distances = [.. Enumerable.Range(0, names.Length).Select(graph.DistancesFrom)];
        LatencyMatrix latencies = new(names.Length, (a, b) => distances[a][b]);
        return OverlayPicture.Draw(new LatencyTable(names, latencies, 0), graph);
    }
}
