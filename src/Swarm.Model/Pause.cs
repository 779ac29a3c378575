namespace Swarm.Model;

/// <summary>How long an activity waits before it becomes ready, by the broker's clock.</summary>
/// <param name="LengthMicros">The time after its dependencies have completed.</param>
/// <param name="UntilMicros">The earliest end, in microseconds since 1970.</param>
internal sealed record Pause(long LengthMicros, long UntilMicros)
{
    /// <summary>Its end if it begins at this time.</summary>
    internal long EndMicros(long beginMicros) =>
        Math.Max(UntilMicros, long.CreateSaturating((Int128)beginMicros + LengthMicros));
}
