namespace Swarm.Core.Primitives;

/// <summary>A time on one agent's monotonic clock. Instants of different agents are never compared.</summary>
/// <param name="Micros">Microseconds since the agent started.</param>
public readonly record struct Instant(long Micros) : IComparable<Instant>
{
    /// <inheritdoc/>
    public int CompareTo(Instant other) => Micros.CompareTo(other.Micros);

    /// <summary>The instant some microseconds later.</summary>
    public Instant Plus(long micros) => new(Micros + micros);

    /// <summary>The microseconds elapsed since an earlier instant.</summary>
    public long Since(Instant earlier) => Micros - earlier.Micros;

    /// <summary>Whether <paramref name="left"/> is earlier.</summary>
    public static bool operator <(Instant left, Instant right) => left.Micros < right.Micros;

    /// <summary>Whether <paramref name="left"/> is later.</summary>
    public static bool operator >(Instant left, Instant right) => left.Micros > right.Micros;

    /// <summary>Whether <paramref name="left"/> is not later.</summary>
    public static bool operator <=(Instant left, Instant right) => left.Micros <= right.Micros;

    /// <summary>Whether <paramref name="left"/> is not earlier.</summary>
    public static bool operator >=(Instant left, Instant right) => left.Micros >= right.Micros;
}
