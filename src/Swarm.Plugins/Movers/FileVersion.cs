using System.Globalization;

namespace Swarm.Plugins.Movers;

/// <summary>Makes a file's version from a modification time of limited resolution.</summary>
internal static class FileVersion
{
    /// <summary>
    /// The time as listed. A file that is so new that a second write would show the same time gets a version that no
    /// other listing has, so that it is neither taken from the cache nor resumed by a later transfer.
    /// </summary>
    /// <param name="listed">The time as the server shows it.</param>
    /// <param name="written">Its value; null if it cannot be read.</param>
    /// <param name="resolution">Its resolution; as much again is allowed for a clock that lags.</param>
    /// <param name="now">When the listing began.</param>
    internal static string Of(string listed, DateTimeOffset? written, TimeSpan resolution, DateTimeOffset now) =>
        listed.Length == 0 || now - written >= 2 * resolution ? listed : $"{listed} {Guid.NewGuid():N}";

    /// <summary>The same for a full date and time in seconds, in UTC unless it names a zone.</summary>
    internal static string OfSeconds(string listed, DateTimeOffset now) => Of(
        listed,
        DateTimeOffset.TryParse(
            listed, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out DateTimeOffset written)
            ? written : null,
        TimeSpan.FromSeconds(1),
        now);

    /// <summary>The same for FTP's fourteen digits in UTC, which a fraction may follow.</summary>
    internal static string OfDigits(string listed, DateTimeOffset now) =>
        Of(listed, Parse(listed.Split('.')[0], "yyyyMMddHHmmss"), TimeSpan.FromSeconds(1), now);

    /// <summary>The same for <c>ls -l</c> in UTC: minutes within the last six months, otherwise the day.</summary>
    internal static string OfLongListing(string listed, DateTimeOffset now)
    {
        if (!listed.Contains(':', StringComparison.Ordinal))
        {
            return Of(listed, Parse(listed, "MMM d yyyy"), TimeSpan.FromDays(1), now);
        }

        DateTimeOffset? written = Parse($"{now.Year} {listed}", "yyyy MMM d HH:mm");
        written = written <= now.AddDays(1) ? written : Parse($"{now.Year - 1} {listed}", "yyyy MMM d HH:mm");
        return Of(listed, written, TimeSpan.FromMinutes(1), now);
    }

    private static DateTimeOffset? Parse(string text, string format) => DateTimeOffset.TryParseExact(
        text,
        format,
        CultureInfo.InvariantCulture,
        DateTimeStyles.AssumeUniversal | DateTimeStyles.AllowWhiteSpaces,
        out DateTimeOffset time) ? time : null;
}
