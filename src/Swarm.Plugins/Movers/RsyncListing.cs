using System.Globalization;
using System.Text.RegularExpressions;
using Swarm.Model;

namespace Swarm.Plugins.Movers;

/// <summary>Parses the output of <c>rsync --list-only</c>: mode, size, date, time and name on each line.</summary>
internal static class RsyncListing
{
    private static readonly Regex s_line = new(
        @"^(?<kind>.)(?<mode>\S{9,}) +(?<size>[0-9]{1,18}) (?<time>\d{4}/\d\d/\d\d \d\d:\d\d:\d\d) (?<name>.+)$",
        RegexOptions.CultureInvariant);

    // A control character in a name, as rsync shows it.
    private static readonly Regex s_escape = new(@"\\#[0-7]{3}", RegexOptions.CultureInvariant);

    /// <summary>The files in a listing.</summary>
    /// <exception cref="SwarmException">An entry cannot be transferred.</exception>
    internal static IReadOnlyList<RemoteFile> Read(IEnumerable<string> lines, DateTimeOffset now)
    {
        List<RemoteFile> files = [];
        string? root = null;
        foreach (string line in lines)
        {
            Match match = s_line.Match(line);
            if (!match.Success)
            {
                // A daemon's greeting precedes the listing.
                continue;
            }

            string name = match.Groups["name"].Value;
            root ??= name;
            if (match.Groups["kind"].ValueSpan is not "d")
            {
                files.Add(FileOf(match, RemoteHost.PathBelow(root, name), now));
            }
        }

        return files;
    }

    private static RemoteFile FileOf(Match match, string path, DateTimeOffset now)
    {
        if (match.Groups["kind"].ValueSpan is "l")
        {
            throw new SwarmException(
                ErrorCode.BadReference,
                $"'{Printable.Of(match.Groups["name"].Value)}' is a symbolic link, which a server restricted by rrsync "
                + "does not follow; name its target, or replace it by a hard link");
        }

        if (match.Groups["kind"].ValueSpan is not "-" || s_escape.IsMatch(path))
        {
            throw new SwarmException(
                ErrorCode.BadReference,
                $"'{Printable.Of(path)}' is not a regular file, or its name has control characters; exclude it");
        }

        return new RemoteFile(path, long.Parse(match.Groups["size"].ValueSpan, CultureInfo.InvariantCulture))
        {
            Version = FileVersion.OfSeconds(match.Groups["time"].Value, now),
            Executable = match.Groups["mode"].ValueSpan[2] == 'x',
        };
    }
}
