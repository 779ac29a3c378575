using System.Text.RegularExpressions;
using Swarm.Model;

namespace Swarm.Plugins.Movers;

/// <summary>The commands of well-known storage tools. <see cref="StorageSchemes.Presets"/> has their schemes.</summary>
internal static partial class StoragePresets
{
    // Without it, gfal ends a transfer after 30 minutes.
    private const string GfalSeconds = "2592000";

    private static StorageTool Xrootd => new()
    {
        Get = ["xrdcp", "--nopbar", "--force", "{url}", "{file}"],
        Put = ["xrdcp", "--nopbar", "--force", "--path", "{file}", "{url}"],
        Rename = ["xrdfs", "{scheme}://{host}", "mv", "{path}", "{toPath}"],
        Remove = ["xrdfs", "{scheme}://{host}", "rm", "{path}"],
        List = ["xrdfs", "{scheme}://{host}", "ls", "-l", "{path}"],
        Parse = StorageListing.OfXrdfs,
        Classify = ClassifyXrootd,

        // By default the client reconnects for ten minutes, and takes a file *.meta4 for a list of other URLs.
        Variables = (_, _) => ["XRD_CONNECTIONRETRY=1", "XRD_CONNECTIONWINDOW=20", "XRD_METALINKPROCESSING=0"],
        RateOptions = rate => ["--xrate", $"{Math.Max(10, rate / 1024)}k"],
        NeedsHost = true,
    };

    private static StorageTool Rclone => new()
    {
        Get = ["rclone", "copyto", "{url}", "{file}"],
        Put = ["rclone", "copyto", "--no-check-dest", "--copy-links", "{file}", "{url}"],

        // If rclone sees the destination, it deletes that before it renames.
        Rename = ["rclone", "moveto", "--no-check-dest", "{url}", "{toUrl}"],
        Remove = ["rclone", "deletefile", "{url}"],
        Stat = ["rclone", "lsjson", "--no-mimetype", "--stat", "{url}"],
        List = ["rclone", "lsjson", "--no-mimetype", "{url}"],
        Parse = StorageListing.OfJson,
        Classify = ClassifyRclone,
        Address = url => url.Scheme switch
        {
            "gs" => $":gcs,bucket_policy_only=true:{url.Host}{url.Path}",
            "dav" or "webdav" => $":webdav,url='http://{url.Host}':{url.Path[1..]}",
            _ => $":webdav,url='https://{url.Host}':{url.Path[1..]}",
        },

        // The agent retries. It sees progress only in a file that grows, which parallel streams would prevent.
        Variables = (url, hasLogin) =>
        [
            "RCLONE_RETRIES=1", "RCLONE_LOW_LEVEL_RETRIES=2", "RCLONE_CONTIMEOUT=10s", "RCLONE_CONFIG=/dev/null",
            "RCLONE_MULTI_THREAD_STREAMS=0",
            .. url.Scheme == "gs" && !hasLogin ? ["RCLONE_GCS_ANONYMOUS=true"] : Array.Empty<string>(),
        ],
        RateOptions = rate => [$"--bwlimit={rate}B"],
        NeedsHost = true,
    };

    private static StorageTool Gfal => new()
    {
        Get = ["gfal-copy", "-t", GfalSeconds, "-T", GfalSeconds, "--force", "{url}", "file://{file}"],
        Put = ["gfal-copy", "-t", GfalSeconds, "-T", GfalSeconds, "--force", "--parent", "file://{file}", "{url}"],
        Rename = ["gfal-rename", "{url}", "{toUrl}"],
        Remove = ["gfal-rm", "{url}"],
        List = ["gfal-ls", "--all", "--long", "--time-style=full-iso", "--color=never", "{url}"],
        Parse = StorageListing.OfGfal,

        // The exit code is an errno.
        Classify = result => result.ExitCode switch
        {
            0 => StorageFault.None,
            2 or 20 => StorageFault.Missing,
            13 or 30 => StorageFault.Refused,
            11 or 16 or 28 or 122 => StorageFault.Busy,
            70 or 101 or 104 or 110 or 111 or 112 or 113 => StorageFault.Down,
            _ => StorageFault.Unknown,
        },
        Address = url => url.Escaped,
        NeedsHost = true,
    };

    // Pelican neither renames nor replaces a file. Its exit code tells only whether another try can succeed.
    private static StorageTool Pelican => new()
    {
        Get = ["pelican", "object", "get", "{url}", "{file}"],
        Put = ["pelican", "object", "put", "{file}", "{url}"],
        Stat = ["pelican", "object", "stat", "--json", "{url}"],
        List = ["pelican", "object", "ls", "--long", "--json", "{url}"],
        Parse = StorageListing.OfJson,
        Classify = result => ByExitCode(result, missing: 1, down: 11),
        Address = url => url.Escaped,
        CannotReplace = true,
    };

    // ils exits with 4 if it cannot list a path. All commands exit with 2 without a connection, and 7 without a login.
    private static StorageTool Irods => new()
    {
        Get = ["iget", "-f", "{path}", "{file}"],
        Put = ["iput", "-f", "{file}", "{path}"],
        MakeFolder = ["imkdir", "-p", "{path}"],
        Rename = ["imv", "{path}", "{toPath}"],
        Remove = ["irm", "-f", "{path}"],
        List = ["ils", "-l", "{path}"],
        Parse = StorageListing.OfIls,
        Classify = result => result.ExitCode == 7 ? StorageFault.Refused : ByExitCode(result, missing: 4, down: 2),
        Variables = (url, _) => url.Host.Split('@')[^1].Split(':') switch
        {
            [""] => [],
            [var host, var port] => [$"IRODS_HOST={host}", $"IRODS_PORT={port}"],
            var host => [$"IRODS_HOST={host[0]}"],
        },
    };

    [GeneratedRegex(@"\[(3[0-9]{3})\]")]
    private static partial Regex XrootdError { get; }

    [GeneratedRegex(@"(?:: |Error )([45][0-9]{2})(?: [A-Z]|:)")]
    private static partial Regex HttpStatus { get; }

    [GeneratedRegex(@"dial tcp|i/o timeout|timeout awaiting|connection reset|broken pipe|\bEOF\b")]
    private static partial Regex GoNetworkError { get; }

    /// <summary>A preset by its name; null if there is none.</summary>
    internal static StorageTool? Find(string name) => name switch
    {
        "xrdcp" => Xrootd,
        "rclone" => Rclone,
        "gfal-copy" => Gfal,
        "pelican" => Pelican,
        "iget" => Irods,
        _ => null,
    };

    internal static StorageFault ByExitCode(ProcessResult result, int? missing, int? down) => result.ExitCode switch
    {
        0 => StorageFault.None,
        var code when code == missing => StorageFault.Missing,
        var code when code == down => StorageFault.Down,
        _ => StorageFault.Unknown,
    };

    // 51 is an error of the socket, and 52 one of the session. With 54 the client prints the server's error number.
    private static StorageFault ClassifyXrootd(ProcessResult result) =>
        (result.ExitCode, XrootdError.Match(result.ErrorTail).Groups[1].Value) switch
        {
            // This mark is the only sign that some servers of a cluster have not answered a listing.
            (0, _) when result.ErrorTail.Contains("[!]", StringComparison.Ordinal) => StorageFault.Busy,
            (0, _) => StorageFault.None,
            (51, _) => StorageFault.Down,
            (52, _) => StorageFault.Refused,
            (_, "3011") => StorageFault.Missing,
            (_, "3010" or "3025" or "3030") => StorageFault.Refused,
            (_, "3009" or "3021" or "3024") => StorageFault.Busy,
            _ => StorageFault.Unknown,
        };

    // 5 means that another try may succeed. Any failure of its first request gives 1, so only the text tells more.
    private static StorageFault ClassifyRclone(ProcessResult result) =>
        (result.ExitCode, HttpStatus.Match(result.ErrorTail).Groups[1].Value) switch
        {
            (0, _) => StorageFault.None,
            (3 or 4, _) => StorageFault.Missing,
            (_, "401" or "403" or "405") => StorageFault.Refused,
            (_, "429" or "502" or "503" or "504" or "507") => StorageFault.Busy,
            (5, _) => StorageFault.Down,
            _ when result.ErrorTail.Contains("x509: ", StringComparison.Ordinal) => StorageFault.Refused,
            _ => GoNetworkError.IsMatch(result.ErrorTail) ? StorageFault.Down : StorageFault.Unknown,
        };
}
