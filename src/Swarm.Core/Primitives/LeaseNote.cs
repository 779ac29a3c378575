using System.Globalization;

namespace Swarm.Core.Primitives;

/// <summary>The progress note of an attempt that is awaited. It covers the last note that was reported.</summary>
public static class LeaseNote
{
    /// <summary>The words for a lease that ends at a time, in microseconds since 1970.</summary>
    public static string Of(long untilMicros)
    {
        TimeSpan time = TimeSpan.FromMicroseconds(untilMicros);
        DateOnly day = new DateOnly(1970, 1, 1).AddDays(time.Days);
        return string.Create(
            CultureInfo.InvariantCulture, $@"unreachable, waiting until {day:yyyy-MM-dd} {time:hh\:mm\:ss} UTC");
    }

    /// <summary>The note for the lease of an unreachable agent, site or worker.</summary>
    public static StatusNote Of(string holder, long untilMicros, StatusNote earlier)
    {
        (string text, StatusFacts facts) = Reported(earlier);
        return new StatusNote(Of(untilMicros) + (text.Length > 0 ? $"; last: {text}" : ""), facts with
        {
            Wait = new Wait(WaitKind.Lease, holder) { UntilMicros = untilMicros },
            Covered = (text, facts.Wait),
        });
    }

    /// <summary>The part of any note that its run reported.</summary>
    public static StatusNote Reported(StatusNote note) => note.Facts.Covered is var (text, wait)
        ? new StatusNote(text, note.Facts with { Wait = wait, Covered = null }) : note;
}
