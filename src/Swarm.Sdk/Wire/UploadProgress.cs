using System.Globalization;

namespace Swarm.Sdk.Wire;

/// <summary>
/// Tells the <c>swarm</c> command that started this program how much of a campaign's files has been sent, in marked
/// lines on standard error.
/// </summary>
internal sealed class UploadProgress(long totalBytes, TextWriter writer)
{
    /// <summary>What a report begins with.</summary>
    internal const string Mark = "\u001Eswarm-upload ";

    private const int MaxReports = 500;
    private const long MinStepBytes = 1 << 20;

    private readonly Lock _lock = new();
    private long _sent;
    private long _reported;

    /// <summary>The bytes that were sent and the bytes of all files; null if the line is no such report.</summary>
    internal static (long Sent, long Total)? Read(string line) =>
        line.StartsWith(Mark, StringComparison.Ordinal) && line[Mark.Length..].Split(' ') is [var sent, var total]
        && long.TryParse(sent, NumberStyles.None, CultureInfo.InvariantCulture, out long sentBytes)
        && long.TryParse(total, NumberStyles.None, CultureInfo.InvariantCulture, out long allBytes)
            ? (sentBytes, allBytes) : null;

    /// <summary>Counts bytes that were sent.</summary>
    internal void Add(long bytes)
    {
        lock (_lock)
        {
            _sent += bytes;
            if (_sent - _reported >= Math.Max(MinStepBytes, totalBytes / MaxReports)
                || (_reported > 0 && _sent >= totalBytes))
            {
                _reported = _sent;
                writer.WriteLine(string.Create(CultureInfo.InvariantCulture, $"{Mark}{_sent} {totalBytes}"));
            }
        }
    }
}
