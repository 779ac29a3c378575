using Cronos;

namespace Swarm.Agent.Triggers;

/// <summary>The occurrences of a cron expression in a time zone, in microseconds since 1970.</summary>
internal sealed class CronSchedule
{
    private const int FieldsWithSeconds = 6;

    private readonly CronExpression _expression;
    private readonly TimeZoneInfo _zone;

    /// <summary>Reads five fields, six with seconds first, or a macro such as <c>@daily</c>.</summary>
    /// <exception cref="FormatException">The expression is invalid, or this host does not know the zone.</exception>
    internal CronSchedule(string cron, string timeZone)
    {
        int fields = cron.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries).Length;
        try
        {
            _expression = CronExpression.Parse(
                cron, fields == FieldsWithSeconds ? CronFormat.IncludeSeconds : CronFormat.Standard);
        }
        catch (Exception bad) when (bad is CronFormatException or MissingSeedException or ArgumentException)
        {
            throw new FormatException(
                $"'{Printable.Of(cron)}' is not a cron expression ({Printable.Of(bad.Message, 200).TrimEnd('.')}): "
                + "write minute, hour, day, month and weekday, as in '30 2 * * *'",
                bad);
        }

        _zone = timeZone.Length == 0 ? TimeZoneInfo.Utc
            : TimeZoneInfo.TryFindSystemTimeZoneById(timeZone, out TimeZoneInfo? zone) ? zone
            : throw new FormatException(
                $"the agent knows no time zone '{Printable.Of(timeZone)}': write it as in Europe/Zurich, and install "
                + "tzdata on the agents' hosts");
    }

    /// <summary>The first occurrence after a time; null if there is none.</summary>
    internal long? NextAfter(long micros) =>
        _expression.GetNextOccurrence(DateTimeOffset.UnixEpoch.AddTicks(micros * TimeSpan.TicksPerMicrosecond), _zone)
            ?.ToUnixTimeSeconds() * 1_000_000;

    /// <summary>The last occurrence after one time and up to another; null if there is none.</summary>
    internal long? LatestIn(long afterMicros, long untilMicros)
    {
        long? latest = null;

        // A binary search, because a long outage can have missed millions of occurrences.
        for (long low = afterMicros, high = untilMicros, from = low; low < high; from = low + ((high - low) / 2))
        {
            if (NextAfter(from) is { } next && next <= untilMicros)
            {
                latest = low = next;
            }
            else
            {
                high = from;
            }
        }

        return latest;
    }
}
