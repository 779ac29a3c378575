namespace Swarm.Model;

/// <summary>
/// The number of an attempt to run an activity. It is a fencing token: a result is applied only if its attempt is the
/// open one when the log entry is read.
/// </summary>
/// <param name="Number">1 for the first attempt.</param>
public readonly record struct Attempt(int Number) : IComparable<Attempt>
{
    /// <summary>The first attempt.</summary>
    public static Attempt First => new(1);

    /// <summary>The attempt after this one.</summary>
    public Attempt Next => new(Number + 1);

    /// <inheritdoc/>
    public int CompareTo(Attempt other) => Number.CompareTo(other.Number);

    /// <inheritdoc/>
    public override string ToString() => Number.ToString();

    /// <summary>Whether <paramref name="left"/> is an earlier attempt.</summary>
    public static bool operator <(Attempt left, Attempt right) => left.Number < right.Number;

    /// <summary>Whether <paramref name="left"/> is a later attempt.</summary>
    public static bool operator >(Attempt left, Attempt right) => left.Number > right.Number;

    /// <summary>Whether <paramref name="left"/> is the same or an earlier attempt.</summary>
    public static bool operator <=(Attempt left, Attempt right) => left.Number <= right.Number;

    /// <summary>Whether <paramref name="left"/> is the same or a later attempt.</summary>
    public static bool operator >=(Attempt left, Attempt right) => left.Number >= right.Number;
}
