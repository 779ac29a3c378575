using System.Formats.Tar;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using NATS.Client.Core;
using Swarm.Agent.EventLog.Connection;
using Swarm.Agent.Platform;

namespace Swarm.Agent.Replication;

/// <summary>
/// A backup of the log and its object store: a tar file with <c>manifest.json</c> and one JetStream snapshot for each
/// stream (docs/operators/backup.md).
/// </summary>
internal sealed class LogBackup
{
    private const int Format = 1;
    private const string ManifestName = "manifest.json";
    private const int MaxManifestBytes = 1 << 20;

    private readonly string _path;
    private readonly JsonNode _manifest;

    private LogBackup(string path, JsonNode manifest) => (_path, _manifest) = (path, manifest);

    /// <summary>The trust domain of the swarm whose log it holds.</summary>
    internal string Swarm => (string)_manifest["swarm"]!;

    internal DateTimeOffset Created => (DateTimeOffset)_manifest["created"]!;

    /// <summary>The name and last sequence of each stream, the log first.</summary>
    internal IReadOnlyList<(string Name, long LastSequence)> Streams =>
        [.. Descriptions.Select(one => ((string)one["config"]!["name"]!, (long)one["state"]!["last_seq"]!))];

    /// <summary>The size of the streams once they are restored.</summary>
    internal long SizeBytes => Descriptions.Sum(one => (long?)one["state"]!["bytes"] ?? 0);

    private IEnumerable<JsonNode> Descriptions => _manifest["streams"]!.AsArray().OfType<JsonNode>();

    /// <summary>Takes a backup. The file appears only when it is complete and on disk.</summary>
    internal static async Task<LogBackup> CreateAsync(
        string path, JetStreamAdmin admin, LogSubjects subjects, string swarm, TimeProvider time,
        CancellationToken cancellationToken)
    {
        JsonArray streams = [];
        JsonObject manifest =
            new() { ["format"] = Format, ["swarm"] = swarm, ["created"] = time.GetUtcNow(), ["streams"] = streams };
        DurableFile.DeleteDrafts(path);
        await DurableFile.ReplaceAsync(path, async file =>
        {
            await using TarWriter tar = new(file, leaveOpen: true);

            // The log goes first: blobs are stored before the entries that name them.
            foreach (string stream in (string[])[subjects.Stream, subjects.BlobStream])
            {
                await using FileStream part = CreatePrivately(path + ".part", FileOptions.DeleteOnClose);
                JsonNode description = await admin.SnapshotAsync(stream, part, cancellationToken);
                part.Position = 0;
                description["sha256"] = await HashAsync(part, cancellationToken);
                streams.Add(description);
                await AddAsync(tar, stream, part, cancellationToken);
            }

            using MemoryStream text = new(Encoding.UTF8.GetBytes(manifest.ToJsonString()));
            await AddAsync(tar, ManifestName, text, cancellationToken);
        });
        return new LogBackup(path, JsonNode.Parse(manifest.ToJsonString())!);
    }

    /// <summary>Opens a backup and verifies its checksums.</summary>
    /// <exception cref="SwarmException">It is not a backup, is damaged, or has a newer format.</exception>
    internal static async Task<LogBackup> OpenAsync(string path, CancellationToken cancellationToken)
    {
        try
        {
            Dictionary<string, string> digests = [];
            await using TarReader tar = new(File.OpenRead(path));
            while (digests.Count <= 2
                && await tar.GetNextEntryAsync(false, cancellationToken) is { DataStream: { } data } entry)
            {
                if (entry.Name != ManifestName || entry.Length > MaxManifestBytes)
                {
                    digests.Add(entry.Name, await HashAsync(data, cancellationToken));
                    continue;
                }

                LogBackup backup = new(
                    path, await JsonNode.ParseAsync(data, cancellationToken: cancellationToken) ?? new JsonObject());
                return (int?)backup._manifest["format"] > Format
                    ? throw Invalid("it was made by a newer version of Swarm")
                    : backup.IsDescribing(digests) ? backup : throw Invalid("its checksums do not match");
            }

            throw Invalid("it has no manifest");
        }
        catch (Exception e) when (e is InvalidDataException or EndOfStreamException or JsonException or FormatException
            or InvalidOperationException or ArgumentException or OverflowException)
        {
            throw Invalid("it is truncated or of another kind");
        }
    }

    /// <summary>A new file that only its owner can read.</summary>
    internal static FileStream CreatePrivately(string path, FileOptions options) => new(path, new FileStreamOptions
    {
        Mode = FileMode.Create,
        Access = FileAccess.ReadWrite,
        Options = options,
        UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite,
    });

    /// <summary>Has a restore leave its time in the description of the blob stream, for all agents to see.</summary>
    internal void MarkRestored(DateTimeOffset now) =>
        Descriptions.Last()["config"]!["description"] = $"Restored at {now:O}";

    /// <summary>
    /// Replaces the streams of a broker with those of the backup. It can be repeated after a failure.
    /// </summary>
    /// <param name="admin">The broker.</param>
    /// <param name="replicas">The number of copies.</param>
    /// <param name="cancellationToken">Ends the restore.</param>
    internal async Task RestoreAsync(JetStreamAdmin admin, int replicas, CancellationToken cancellationToken)
    {
        foreach ((string name, _) in Streams)
        {
            await admin.DeleteAsync(name, cancellationToken);
        }

        // The log comes last, so that no agent finds it without its blobs.
        foreach (JsonNode saved in Descriptions.Reverse())
        {
            JsonObject config = saved["config"]!.DeepClone().AsObject();
            string name = (string)config["name"]!;
            config["num_replicas"] = replicas;
            config["max_msg_size"] = -1;
            config["deny_purge"] = false;
            config["deny_delete"] = name == Streams[0].Name;
            config.Remove("metadata");
            await using TarReader tar = new(File.OpenRead(_path));
            TarEntry? entry;
            do
            {
                entry = await tar.GetNextEntryAsync(false, cancellationToken);
            }
            while (entry!.Name != name);

            JsonNode state = await admin.RestoreAsync(
                new JsonObject { ["config"] = config, ["state"] = saved["state"]!.DeepClone() }, entry.DataStream!,
                cancellationToken);
            if ((long)state["last_seq"]! < (long)saved["state"]!["last_seq"]!)
            {
                throw new NatsException($"{name} was restored only up to entry {state["last_seq"]}");
            }
        }
    }

    private static SwarmException Invalid(string reason) =>
        new(ErrorCode.BadReference,
            $"the file is not a usable backup of the log: {reason}; name one that 'swarm pool backup' wrote");

    private static async Task AddAsync(TarWriter tar, string name, Stream content, CancellationToken cancellationToken)
    {
        content.Position = 0;
        await tar.WriteEntryAsync(
            new PaxTarEntry(TarEntryType.RegularFile, name) { DataStream = content }, cancellationToken);
    }

    private static async Task<string> HashAsync(Stream content, CancellationToken cancellationToken)
    {
        using DigestBuilder digest = new();
        byte[] buffer = new byte[1 << 16];
        while (await content.ReadAsync(buffer, cancellationToken) is > 0 and int length)
        {
            digest.Append(buffer.AsSpan(0, length));
        }

        return digest.Finish().ToString();
    }

    // The casts throw if a value has another type.
    private bool IsDescribing(Dictionary<string, string> digests) =>
        (string?)_manifest["swarm"] is not null && (DateTimeOffset?)_manifest["created"] is not null
        && _manifest["streams"] is JsonArray { Count: 2 }
        && Descriptions.Count(one => (long?)one["state"]?["last_seq"] is not null
            && (string?)one["config"]?["name"] is { } name
            && (string?)one["sha256"] is { } digest && digests.GetValueOrDefault(name) == digest) == 2;
}
