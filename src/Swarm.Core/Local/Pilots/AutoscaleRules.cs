namespace Swarm.Core.Local.Pilots;

/// <summary>The limits and timing of pilot autoscaling.</summary>
/// <param name="Min">The number of permanent pilots.</param>
/// <param name="Max">The maximum number of pilots.</param>
/// <param name="MilliCores">The millicores of each pilot.</param>
/// <param name="IdleMicros">How long queued pilots must exceed the demand before the surplus is canceled.</param>
public sealed record AutoscaleRules(int Min, int Max, int MilliCores, long IdleMicros)
{
    /// <summary>How long unassigned work must wait before more pilots are launched. Default 2 s.</summary>
    public long ScaleUpDelayMicros { get; init; } = 2_000_000;

    /// <summary>The backoff after a pilot ended without joining. Default 10 s, doubled each time.</summary>
    public long FirstBackoffMicros { get; init; } = 10_000_000;

    /// <summary>The maximum backoff. Default 10 minutes.</summary>
    public long MaxBackoffMicros { get; init; } = 600_000_000;
}
