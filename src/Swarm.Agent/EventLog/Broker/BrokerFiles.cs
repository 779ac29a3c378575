using System.Text.Json;
using System.Text.Json.Nodes;
using Swarm.Agent.Platform;

namespace Swarm.Agent.EventLog.Broker;

/// <summary>
/// The embedded broker's port, user, configuration, log and store files, in an owner-only directory. The port is chosen
/// once so that members can reconnect after a restart.
/// </summary>
internal sealed class BrokerFiles
{
    private const long MaxLogBytes = 16 * 1024 * 1024;
    private const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    internal BrokerFiles(string stateFolder, string name = "broker")
    {
        Folder = Path.Combine(Path.GetFullPath(stateFolder), name);
        if (Folder.Any(char.IsControl))
        {
            throw new SwarmException(
                ErrorCode.BrokerUnavailable,
                $"the state folder '{Printable.Of(stateFolder)}' has control characters in its name: choose another");
        }
    }

    internal string Folder { get; }

    /// <summary>The certificates that a replica's server trusts for its clients.</summary>
    internal string ClientRoots => Path.Combine(Folder, "client-roots.pem");

    /// <summary>Exists once a replica's store holds the swarm's log.</summary>
    internal string OpenMarker => Path.Combine(Folder, "open");

    /// <summary>The JetStream store.</summary>
    internal string Store => Path.Combine(Folder, "js");

    internal string Config => Path.Combine(Folder, "nats.conf");

    /// <summary>The list of authorized users.</summary>
    internal string Users => Path.Combine(Folder, "users.jsonl");

    /// <summary>The server's output.</summary>
    internal string LogFile => Path.Combine(Folder, "broker.log");

    /// <summary>Where the server writes its process id.</summary>
    internal string PidFile => Path.Combine(Folder, "nats.pid");

    /// <summary>The directory where the server records its listening ports.</summary>
    internal string Ports => Path.Combine(Folder, "ports");

    /// <summary>Whether the streams are stored in the legacy layout, under the global account.</summary>
    internal bool HasLegacyLayout => Directory.Exists(LegacyStreams) && !Directory.Exists(Streams);

    /// <summary>Whether a server has ever run on the store.</summary>
    internal bool HasStore => Directory.Exists(Path.Combine(Store, "jetstream"));

    private string LegacyStreams => Path.Combine(Store, "jetstream", "$G");

    private string Streams => Path.Combine(Store, "jetstream", BrokerEndpoint.LogAccount);

    /// <summary>The files of a replica. An agent that becomes a replica again starts with an empty store.</summary>
    internal static BrokerFiles OfReplica(string stateFolder, long sinceMicros) =>
        new(stateFolder, $"replica-{sinceMicros}");

    /// <summary>The files of a temporary server that opens a copy of the log.</summary>
    internal static BrokerFiles OfScratch(string stateFolder) => new(stateFolder, "scratch-broker");

    /// <summary>The files of every present and former replica in a state folder.</summary>
    internal static IEnumerable<BrokerFiles> ReplicasIn(string stateFolder) =>
        (Directory.Exists(stateFolder) ? Directory.GetDirectories(stateFolder, "replica-*") : [])
            .Select(folder => new BrokerFiles(stateFolder, Path.GetFileName(folder)));

    /// <summary>The files of every server in a state folder.</summary>
    internal static IEnumerable<BrokerFiles> AllIn(string stateFolder) =>
        [new BrokerFiles(stateFolder), .. ReplicasIn(stateFolder), OfScratch(stateFolder)];

    internal string FolderOf(string stream) => Path.Combine(Streams, "streams", stream);

    /// <summary>A stream's stored definition; null if there is none, or a crash has destroyed it.</summary>
    internal JsonNode? ReadDefinition(string stream)
    {
        try
        {
            return JsonNode.Parse(File.ReadAllText(Path.Combine(FolderOf(stream), "meta.inf")));
        }
        catch (Exception e) when (e is JsonException or FileNotFoundException or DirectoryNotFoundException)
        {
            return null;
        }
    }

    /// <summary>Creates the directories.</summary>
    /// <exception cref="SwarmException">They cannot be created or written.</exception>
    internal void Prepare()
    {
        try
        {
            Directory.CreateDirectory(Folder, OwnerOnly | UnixFileMode.UserExecute);
            Directory.CreateDirectory(Store);
            Directory.CreateDirectory(Ports);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw Unwritable(e);
        }
    }

    /// <summary>Migrates legacy streams to the log account. The server must be stopped.</summary>
    /// <exception cref="SwarmException">The directory cannot be written.</exception>
    internal void MoveStreams()
    {
        try
        {
            if (HasLegacyLayout)
            {
                Directory.Move(LegacyStreams, Streams);
            }
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw Unwritable(e);
        }
    }

    /// <summary>The port, chosen at the first start.</summary>
    internal int Port() => int.Parse(ReadOrChoose("port", () => $"{FreePort.Find()}"));

    internal void WriteConfig(string text) => WritePrivately(Config, text);

    internal void WriteClientRoots(string text) => WritePrivately(ClientRoots, text);

    /// <summary>The process id the server wrote last, or null.</summary>
    internal int? Pid() =>
        File.Exists(PidFile) && int.TryParse(File.ReadAllText(PidFile), out int pid) ? pid : null;

    /// <summary>The last line of the server's output, for error messages.</summary>
    internal string LastLogLine()
    {
        if (!File.Exists(LogFile))
        {
            return "no output";
        }

        try
        {
            string? line = File.ReadLines(LogFile).LastOrDefault(line => !string.IsNullOrWhiteSpace(line));
            return line is null ? "no output" : Printable.Of(line, maxLength: 300);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return $"its output cannot be read ({e.Message})";
        }
    }

    /// <summary>Rotates an oversized log file by copying and truncating it, since the server keeps it open.</summary>
    internal void RotateLog()
    {
        try
        {
            if (new FileInfo(LogFile) is { Exists: true, Length: > MaxLogBytes })
            {
                File.Copy(LogFile, LogFile + ".1", overwrite: true);
                File.WriteAllBytes(LogFile, []);
            }
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // The disk is full; the next check tries again.
        }
    }

    /// <summary>Rotates an oversized log file and deletes stale port and PID files.</summary>
    internal void CleanUp()
    {
        RotateLog();
        foreach (string stale in Directory.EnumerateFiles(Ports))
        {
            File.Delete(stale);
        }

        File.Delete(PidFile);
    }

    private string ReadOrChoose(string name, Func<string> choose)
    {
        string path = Path.Combine(Folder, name);
        try
        {
            if (!File.Exists(path))
            {
                WritePrivately(path, choose());
            }

            return File.ReadAllText(path).Trim();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw Unwritable(e);
        }
    }

    // Atomic write: the temporary file gets its content and mode before the rename.
    private void WritePrivately(string path, string text)
    {
        string temporary = path + ".draft";
        try
        {
            File.Delete(temporary);
            FileStreamOptions options = new()
            {
                Mode = FileMode.CreateNew,
                Access = FileAccess.Write,
                UnixCreateMode = OwnerOnly,
            };
            using (StreamWriter writer = new(temporary, options))
            {
                writer.Write(text);
                writer.Flush();
                Libc.FlushToDisk((FileStream)writer.BaseStream);
            }

            File.Move(temporary, path, overwrite: true);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw Unwritable(e);
        }
    }

    private SwarmException Unwritable(Exception e) => new(
        ErrorCode.BrokerUnavailable,
        $"the broker's folder '{Folder}' cannot be written ({e.Message}): "
        + "make it writable for this user, free some space, or choose another state folder",
        e);
}
