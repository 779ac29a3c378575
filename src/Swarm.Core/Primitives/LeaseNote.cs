using System.Globalization;

namespace Swarm.Core.Primitives;

/// <summary>The progress note of an attempt that is awaited. It keeps the last note that was reported.</summary>
public static class LeaseNote
{
    /// <summary>How it begins.</summary>
    public const string Prefix = "unreachable, waiting until ";

    private const string Separator = "; last: ";

    /// <summary>The note for a lease that ends at a time, in microseconds since 1970.</summary>
    public static string Of(long untilMicros, string earlier = "")
    {
        TimeSpan time = TimeSpan.FromMicroseconds(untilMicros);
        DateOnly day = new DateOnly(1970, 1, 1).AddDays(time.Days);
        return string.Create(CultureInfo.InvariantCulture, $@"{Prefix}{day:yyyy-MM-dd} {time:hh\:mm\:ss} UTC")
            + (Reported(earlier) is { Length: > 0 } last ? Separator + last : "");
    }

    /// <summary>The part of any note that its run reported.</summary>
    public static string Reported(string note) => !note.StartsWith(Prefix, StringComparison.Ordinal) ? note
        : note.Split(Separator, 2) is [_, var last] ? last : "";
}
