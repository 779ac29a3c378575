using System.Globalization;
using System.Text;

namespace Swarm.Model;

/// <summary>
/// The log files of a step. A failed attempt has no outputs, so its agent appends each log to the attempt's standard
/// error, under a heading with its name and size. A client takes them out again for the results folder.
/// </summary>
internal static class StepLogs
{
    /// <summary>The variable of an activity with the names of its logs.</summary>
    internal const string Variable = "SWARM_LOGS";

    /// <summary>What separates those names.</summary>
    internal const char Separator = '/';

    private static ReadOnlySpan<byte> HeadingEnd => " bytes) <==\n"u8;

    internal static string[] NamesOf(ActivitySpec activity) =>
        activity.Environment.TryGetValue(Variable, out string? all)
            ? [.. all.Split(Separator).Where(RefPath.IsPlain).Distinct()] : [];

    /// <summary>A log with its heading.</summary>
    internal static byte[] Write(string name, ReadOnlySpan<byte> log) =>
    [
        .. HeadingOf(name), .. Encoding.UTF8.GetBytes(log.Length.ToString(CultureInfo.InvariantCulture)),
        .. HeadingEnd, .. log,
    ];

    /// <summary>A log in an attempt's standard error; null if it is not there whole.</summary>
    internal static byte[]? Read(string name, ReadOnlySpan<byte> error)
    {
        byte[] heading = HeadingOf(name);
        ReadOnlySpan<byte> rest = error.LastIndexOf(heading) is >= 0 and int at ? error[(at + heading.Length)..] : [];
        int end = rest.IndexOf(HeadingEnd);
        return end > 0 && int.TryParse(rest[..end], NumberStyles.None, CultureInfo.InvariantCulture, out int size)
            && size <= rest.Length - end - HeadingEnd.Length
            ? rest.Slice(end + HeadingEnd.Length, size).ToArray() : null;
    }

    private static byte[] HeadingOf(string name) => Encoding.UTF8.GetBytes($"\n==> {name} (");
}
