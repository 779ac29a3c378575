using System.Text.RegularExpressions;

namespace Swarm.Plugins.Movers;

/// <summary>The commands for one kind of storage, as templates, and how to read their answers.</summary>
/// <remarks>An empty template means that the storage has no such command, or needs none.</remarks>
internal sealed partial record StorageTool
{
    /// <summary>Downloads one file.</summary>
    internal required IReadOnlyList<string> Get { get; init; }

    /// <summary>Uploads one file.</summary>
    internal IReadOnlyList<string> Put { get; init; } = [];

    /// <summary>Creates a folder and its parents, if <see cref="Put"/> does not.</summary>
    internal IReadOnlyList<string> MakeFolder { get; init; } = [];

    internal IReadOnlyList<string> Rename { get; init; } = [];

    /// <summary>Deletes a file, and never a folder.</summary>
    internal IReadOnlyList<string> Remove { get; init; } = [];

    /// <summary>Describes a URL itself, if <see cref="List"/> does not tell a file from a folder.</summary>
    internal IReadOnlyList<string> Stat { get; init; } = [];

    internal IReadOnlyList<string> List { get; init; } = [];

    /// <summary>Reads what <see cref="Stat"/> or <see cref="List"/> printed for a URL at a time.</summary>
    internal required Func<string, StorageUrl, DateTimeOffset, IEnumerable<StorageListing.Entry>> Parse { get; init; }

    /// <summary>Classifies a command that has exited.</summary>
    internal required Func<ProcessResult, StorageFault> Classify { get; init; }

    /// <summary>The URL as the commands take it.</summary>
    internal Func<StorageUrl, string> Address { get; init; } = url => url.ToString();

    /// <summary>The variables as <c>NAME=VALUE</c>, for a URL and whether credentials are configured for it.</summary>
    internal Func<StorageUrl, bool, string[]> Variables { get; init; } = (_, _) => [];

    /// <summary>The options that limit a transfer to some bytes per second.</summary>
    internal Func<long, string[]> RateOptions { get; init; } = _ => [];

    internal bool NeedsHost { get; init; }

    /// <summary>Whether <see cref="Put"/> fails if the file exists.</summary>
    internal bool CannotReplace { get; init; }

    /// <summary>The programs that must be installed.</summary>
    internal IEnumerable<string> Programs => new[] { Get, Put, MakeFolder, Rename, Remove, Stat, List }
        .SelectMany(command => command.Take(1)).Distinct();

    [GeneratedRegex(@"\{(url|scheme|host|path|file|toUrl|toPath)\}")]
    internal static partial Regex Placeholder { get; }

    /// <summary>Adds a rate limit to a transfer's command, unless the rate is 0.</summary>
    internal string[] WithRate(string[] command, long bytesPerSecond) =>
        bytesPerSecond > 0 ? [command[0], .. RateOptions(bytesPerSecond), .. command[1..]] : command;

    /// <summary>Fills a template in one pass, so that a value is never searched for placeholders.</summary>
    internal string[] Fill(IReadOnlyList<string> template, StorageUrl url, string file = "", StorageUrl? to = null) =>
    [
        .. template.Select(word => Placeholder.Replace(word, match => match.Groups[1].Value switch
        {
            "url" => Address(url),
            "scheme" => url.Scheme,
            "host" => url.Host,
            "path" => url.Path,
            "toUrl" => Address(to ?? url),
            "toPath" => (to ?? url).Path,
            _ => file,
        })),
    ];
}
