using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Swarm.Model;

namespace Swarm.Plugins.Movers;

/// <summary>
/// Transfers files with Globus between a remote collection and the one that exposes this machine's disk:
/// <c>globus://COLLECTION/path</c>.
/// </summary>
internal sealed class GlobusMover(GlobusOptions options, HttpTransport transport, MoverTools tools) : IDataMover
{
    private const int MaxFiles = 1_000_000;
    private const int PageSize = 100_000;

    private static readonly Regex s_form = new(
        @"^(?<collection>[0-9a-fA-F]{8}(?:-[0-9a-fA-F]{4}){3}-[0-9a-fA-F]{12})(?<path>/.+)$",
        RegexOptions.CultureInvariant);

    private readonly GlobusClient _calls = new(options, transport, tools);

    /// <inheritdoc/>
    public string Name => "globus";

    /// <inheritdoc/>
    public string Description => "Globus: globus://COLLECTION/path, to and from this machine's own collection";

    /// <inheritdoc/>
    public IReadOnlyList<string> Schemes { get; } = ["globus"];

    /// <inheritdoc/>
    public bool CanSend => true;

    /// <inheritdoc/>
    public ValueTask<PluginReport> ReportAsync(CancellationToken cancellationToken)
    {
        string[] missing = [.. Missing()];
        return ValueTask.FromResult(missing.Length == 0
            ? new PluginReport(true, "v0.10", [$"as client {options.ClientId}, with collection {options.Collection}"])
            : new PluginReport(false, "v0.10", missing));
    }

    /// <inheritdoc/>
    public TimeSpan CostOf(int files) => TimeSpan.FromSeconds(10) + (TimeSpan.FromMilliseconds(1) * files);

    /// <inheritdoc/>
    public async ValueTask<IReadOnlyList<RemoteFile>> ListAsync(
        DataRef.Uri remote, CancellationToken cancellationToken)
    {
        (string collection, string root) = ParseLocation(remote);
        string at = $"operation/endpoint/{collection}";
        DateTimeOffset now = tools.Time.GetUtcNow();
        JsonNode top = await _calls.CallAsync(
            HttpMethod.Get, $"{at}/stat?path={Uri.EscapeDataString(root)}", null, cancellationToken);
        if (top.Required("type") != "dir")
        {
            return [FileOf(top, remote, "", now)];
        }

        List<RemoteFile> files = [];
        Stack<string> open = new([""]);
        int folders = 0;
        while (open.TryPop(out string? below))
        {
            string list = $"{at}/ls?show_hidden=1&path={Uri.EscapeDataString(RefPath.Join(root, below))}";
            bool hasMore = true;
            for (int offset = 0; hasMore;)
            {
                JsonNode page = await _calls.CallAsync(
                    HttpMethod.Get, $"{list}&limit={PageSize}&offset={offset}", null, cancellationToken);
                JsonArray entries = page["DATA"] as JsonArray ?? throw GlobusJson.Lacks("DATA");
                foreach (JsonNode? entry in entries)
                {
                    string path = RefPath.Join(below, entry.Required("name"));
                    if (entry.Required("type") == "dir")
                    {
                        open.Push(path);
                        folders++;
                    }
                    else
                    {
                        files.Add(FileOf(entry, remote, path, now));
                    }
                }

                if (files.Count > MaxFiles || folders > MaxFiles)
                {
                    throw new SwarmException(
                        ErrorCode.BadReference, $"'{remote}' has more than {MaxFiles} files; fetch parts of it");
                }

                offset += entries.Count;
                hasMore = entries.Count > 0
                    && (entries.Count >= PageSize || page.IsTrue("has_next_page") || page.Number("total") > offset);
            }
        }

        return files;
    }

    /// <inheritdoc/>
    public ValueTask FetchAsync(MoveRequest move, CancellationToken cancellationToken)
    {
        (string collection, string root) = ParseLocation(move.Remote);
        return MoveAsync(
            move,
            Transfer(collection, options.Collection!),
            file => Item(RefPath.Join(root, file.Path), ToCollectionPath(move.PathOf(file)), file.Digest),
            new GlobusTask(_calls, $"{move.LocalPath}.globus", isUpload: false, tools),
            cancellationToken);
    }

    /// <inheritdoc/>
    public ValueTask SendAsync(MoveRequest move, CancellationToken cancellationToken)
    {
        (string collection, string root) = ParseLocation(move.Remote);
        return MoveAsync(
            move,
            Transfer(options.Collection!, collection),
            file => Item(ToCollectionPath(move.PathOf(file)), RefPath.Join(root, file.Path), file.Digest),
            new GlobusTask(_calls, move.StatePath, isUpload: true, tools),
            cancellationToken);
    }

    /// <summary>Cancels the upload that has a <see cref="MoveRequest.StatePath"/>.</summary>
    internal Task AbandonAsync(string statePath) =>
        new GlobusTask(_calls, statePath, isUpload: true, tools).AbandonAsync();

    private static RemoteFile FileOf(JsonNode? entry, DataRef.Uri remote, string path, DateTimeOffset now)
    {
        // Globus gives a link the type of its target. Leaving out any other entry would make the input incomplete.
        string type = entry.Required("type");
        if (type != "file")
        {
            string place = Printable.Of($"{remote.ToString().TrimEnd('/')}/{path}".TrimEnd('/'), 400);
            string kind = type == "invalid_symlink" ? "a broken link" : $"a special file ({Printable.Of(type)})";
            throw new SwarmException(
                ErrorCode.BadReference,
                $"'{place}' is {kind}, which cannot be transferred; replace or remove it, or name the other files");
        }

        return new(path, entry.Number("size") ?? -1)
        {
            Version = FileVersion.OfSeconds(entry.Text("last_modified") ?? "", now),
            Executable = entry.Text("permissions") is { Length: 4 } mode && (mode[1] & 1) == 1,
        };
    }

    private static JsonObject Item(string from, string to, Digest? digest)
    {
        JsonObject item = new()
        {
            ["DATA_TYPE"] = "transfer_item",
            ["source_path"] = from,
            ["destination_path"] = to,
        };
        if (digest is { } known)
        {
            item["external_checksum"] = known.ToString();
            item["checksum_algorithm"] = "SHA256";
        }

        return item;
    }

    // Sync level 3 compares checksums, so a repeated transfer only sends what is missing.
    private static JsonObject Transfer(string from, string to) => new()
    {
        ["DATA_TYPE"] = "transfer",
        ["source_endpoint"] = from,
        ["destination_endpoint"] = to,
        ["label"] = "Swarm",
        ["sync_level"] = 3,
        ["verify_checksum"] = true,
        ["encrypt_data"] = true,
        ["fail_on_quota_errors"] = true,
        ["notify_on_succeeded"] = false,
        ["notify_on_failed"] = false,
        ["notify_on_inactive"] = false,
    };

    private static async ValueTask MoveAsync(
        MoveRequest move,
        JsonObject transfer,
        Func<RemoteFile, JsonObject> itemOf,
        GlobusTask task,
        CancellationToken cancellationToken)
    {
        transfer["DATA"] = new JsonArray([.. move.Files.Select(itemOf)]);
        move.Moved(await task.RunAsync(transfer, cancellationToken));
    }

    private (string Collection, string Path) ParseLocation(DataRef.Uri remote)
    {
        if (Missing().ToArray() is { Length: > 0 } missing)
        {
            throw new SwarmException(ErrorCode.CannotStart, $"'{remote}': {string.Join("; ", missing)}");
        }

        Match match = s_form.Match(remote.Rest);
        return match.Success
            ? (match.Groups["collection"].Value, match.Groups["path"].Value.TrimEnd('/'))
            : throw new SwarmException(
                ErrorCode.BadReference,
                $"'{Printable.Of(remote.ToString())}' does not have the form globus://COLLECTION/path, with the "
                + "collection's id of 36 characters");
    }

    /// <summary>Converts a local path to its path in this machine's collection.</summary>
    private string ToCollectionPath(string path)
    {
        string root = options.Base.TrimEnd('/');
        return RefPath.IsWithin(path, root)
            ? path[root.Length..]
            : throw new SwarmException(
                ErrorCode.CannotStart,
                $"'{path}' is not in '{options.Base}', which the collection exposes; set movers.globus.base and "
                + "fabric.root accordingly");
    }

    private IEnumerable<string> Missing()
    {
        if (options.ClientId is null || options.Collection is null || options.SecretFile is not { } secret)
        {
            yield return "it is not configured: set movers.globus.clientId, secretFile and collection for globus:// "
                + "references";
        }
        else if (!File.Exists(secret))
        {
            yield return $"movers.globus.secretFile names '{secret}', which does not exist";
        }
        else if ((File.GetUnixFileMode(secret) & (UnixFileMode.GroupRead | UnixFileMode.OtherRead)) != 0)
        {
            yield return $"others can read '{secret}': chmod 600 it";
        }
    }
}
