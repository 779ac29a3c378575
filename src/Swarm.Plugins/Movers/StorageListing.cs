using System.Globalization;
using System.Text.Json;
using System.Text.RegularExpressions;
using Swarm.Model;

namespace Swarm.Plugins.Movers;

/// <summary>
/// Parses the listings of storage commands. An unknown line is an error, because it may be a file of the input.
/// </summary>
internal static partial class StorageListing
{
    private const string Time = @"(?<time>\d{4}-\d\d-\d\d \d\d:\d\d:\d\d)";
    private const string Size = "(?<size>[0-9]{1,18})";

    // Servers since version 5 also send the owner and the group, which changes the order of the columns.
    [GeneratedRegex($@"^(?<kind>\S)\S+ +(?:\S+ +\S+ +{Size} {Time}|{Time} *{Size}) (?<name>/.*)$")]
    private static partial Regex XrdfsLine { get; }

    [GeneratedRegex($@"^(?<kind>\S)\S+ +\S+ +\S+ +\S+ +{Size} {Time}\S* \S+ (?<name>[^\t]+)\t?$")]
    private static partial Regex GfalLine { get; }

    [GeneratedRegex($@"^  (?:C- (?<folder>/.+?) *|\S+ +\d+ \S+ +{Size} (?<time>\S+) (?<state>.) (?<name>.+))$")]
    private static partial Regex IlsLine { get; }

    [GeneratedRegex($@"^{Size}\t(?<version>[^\t]*)\t(?<name>.*)$")]
    private static partial Regex PlainLine { get; }

    /// <summary>Parses the JSON of rclone and Pelican: one object, or an array of them.</summary>
    /// <exception cref="FormatException">It has another form.</exception>
    internal static IEnumerable<Entry> OfJson(string text, StorageUrl url, DateTimeOffset now)
    {
        try
        {
            using JsonDocument document = JsonDocument.Parse(text);
            JsonElement root = document.RootElement;
            return root.ValueKind == JsonValueKind.Array ? [.. root.EnumerateArray().Select(Read)] : [Read(root)];
        }
        catch (Exception bad) when (bad is JsonException or InvalidOperationException or KeyNotFoundException)
        {
            throw new FormatException($"it is not the JSON of files at '{Printable.Of(url.Path)}'", bad);
        }

        Entry Read(JsonElement item) => new(
            RefPath.BaseName((item.GetProperty("Name").GetString() ?? "").TrimEnd('/')),
            (item.TryGetProperty("IsDir", out JsonElement kind) ? kind : item.GetProperty("IsCollection")).GetBoolean(),
            item.GetProperty("Size").GetInt64(),
            VersionOf(item.GetProperty("ModTime").GetString() ?? "", now));
    }

    /// <summary>Parses <c>xrdfs ls -l</c>, which prints full paths.</summary>
    internal static IEnumerable<Entry> OfXrdfs(string text, StorageUrl url, DateTimeOffset now) =>
        MatchAll(Lines(text), XrdfsLine).Select(line => OfLongLine(line, line.Groups["name"].Value == url.Path, now));

    /// <summary>Parses <c>gfal-ls -l</c>, which prints the URL of a file, and the names in a folder.</summary>
    internal static IEnumerable<Entry> OfGfal(string text, StorageUrl url, DateTimeOffset now) =>
        MatchAll(Lines(text), GfalLine).Select(line => OfLongLine(line, line.Groups["name"].Value == url.Escaped, now));

    /// <summary>Parses <c>ils -l</c>, which prints a heading for a collection, and a line for each replica.</summary>
    internal static IEnumerable<Entry> OfIls(string text, StorageUrl url, DateTimeOffset now)
    {
        string[] lines = Lines(text);
        bool isFolder = lines.FirstOrDefault() == $"{url.Path}:";
        return MatchAll(lines.Skip(isFolder ? 1 : 0), IlsLine).OrderBy(line => line.Groups["state"].Value != "&")
            .Select(line => line.Groups["folder"].Success
                ? new Entry(RefPath.BaseName(line.Groups["folder"].Value), true, 0, "")
                : new Entry(isFolder ? line.Groups["name"].Value : "", false, SizeOf(line), MinutesOf(line)))
            .DistinctBy(entry => entry.Name);

        string MinutesOf(Match line) => FileVersion.Of(
            line.Groups["time"].Value,
            DateTimeOffset.ParseExact(
                line.Groups["time"].Value, "yyyy-MM-dd.HH:mm", CultureInfo.InvariantCulture,
                DateTimeStyles.AssumeUniversal),
            TimeSpan.FromMinutes(1),
            now);
    }

    /// <summary>Parses the lines of <see cref="CommandOptions.List"/>.</summary>
    internal static IEnumerable<Entry> OfPlain(string text) => MatchAll(Lines(text), PlainLine)
        .Select(line => new Entry(line.Groups["name"].Value, false, SizeOf(line), line.Groups["version"].Value));

    private static string[] Lines(string text) => text.Split('\n', StringSplitOptions.RemoveEmptyEntries);

    private static IEnumerable<Match> MatchAll(IEnumerable<string> lines, Regex form) =>
        lines.Select(line => form.Match(line) is { Success: true } match
            ? match : throw new FormatException($"it has the line '{Printable.Of(line, 200)}'"));

    private static long SizeOf(Match line) => long.Parse(line.Groups["size"].ValueSpan, CultureInfo.InvariantCulture);

    // The size and time of a symbolic link are not those of its target.
    private static Entry OfLongLine(Match line, bool isListed, DateTimeOffset now)
    {
        string name = isListed ? "" : RefPath.BaseName(line.Groups["name"].Value.TrimEnd('/'));
        string kind = line.Groups["kind"].Value;
        return kind == "l" ? new Entry(name, false, -1, "")
            : new Entry(name, kind == "d", SizeOf(line), VersionOf(line.Groups["time"].Value, now));
    }

    // A server that has no modification times reports the year 1 or 1970.
    private static string VersionOf(string time, DateTimeOffset now) =>
        string.CompareOrdinal(time, "1971") < 0 ? "" : FileVersion.OfSeconds(time, now);

    /// <summary>A file or folder; its name is empty if it is the URL that was listed.</summary>
    internal sealed record Entry(string Name, bool IsFolder, long SizeBytes, string Version);
}
