namespace Swarm.Simulation.Overlays;

/// <summary>The metrics of an overlay run.</summary>
/// <param name="Agents">The number of agents.</param>
/// <param name="MeasuredMicros">From the complete view until enough members had reported latencies.</param>
/// <param name="AgreedMicros">From then until all live members use the same rings.</param>
/// <param name="DiameterMicros">The agreed diameter.</param>
/// <param name="BoundMicros">The lower bound, from the measured latencies.</param>
public sealed record OverlayFigures(
    int Agents, long MeasuredMicros, long AgreedMicros, long DiameterMicros, long BoundMicros)
{
    /// <summary>The diameter of the view's initial rings, at true latencies.</summary>
    public long InitialMicros { get; init; }

    /// <summary>The diameter of the agreed rings, at true latencies.</summary>
    public long TrueMicros { get; init; }

    /// <summary>
    /// An agent's mean traffic in the first minute for heartbeats, latency reports and ring agreement.
    /// </summary>
    public long BytesPerSecond { get; init; }

    /// <summary>The same without heartbeats.</summary>
    public long ControlBytesPerSecond { get; init; }

    /// <summary>The accused members and the reasons, once per accuser.</summary>
    public IReadOnlyList<(string Member, string Why)> Accusations { get; init; } = [];

    /// <summary>The measured and predicted time of a broadcast from several members.</summary>
    public IReadOnlyList<(long TookMicros, long FarthestMicros)> Broadcasts { get; init; } = [];
}
