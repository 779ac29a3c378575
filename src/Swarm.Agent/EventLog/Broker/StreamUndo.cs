using Swarm.Agent.Platform;

namespace Swarm.Agent.EventLog.Broker;

/// <summary>
/// An undo log for stream definitions. nats-server rewrites a definition in place, as two files; a crash or power cut
/// between the writes loses the whole stream.
/// </summary>
/// <remarks>
/// The definition is saved before an update, deleted once the server confirms the update, and otherwise restored before
/// the next start. The old definition is always valid, and the caller retries the update.
/// </remarks>
internal sealed class StreamUndo
{
    private const string Draft = ".draft";

    // meta.sum is the checksum of meta.inf and contains no line breaks.
    private const string Definition = "meta.inf";
    private const string Checksum = "meta.sum";

    private readonly string _store;
    private readonly string _folder;

    /// <summary>Creates an undo log next to the server's store.</summary>
    internal StreamUndo(string storeFolder)
    {
        _store = storeFolder;
        _folder = Path.Combine(Path.GetDirectoryName(storeFolder)!, "undo");
    }

    /// <summary>Whether an update of the stream began and has not been confirmed.</summary>
    internal bool HasSaved(string stream) => File.Exists(PathOf(stream));

    /// <summary>
    /// Saves a stream's definition durably. Does nothing if one is already saved or the server stores definitions
    /// elsewhere.
    /// </summary>
    /// <exception cref="SwarmException">It cannot be read or written.</exception>
    internal void Save(string stream)
    {
        try
        {
            string? definition = TextOf(Path.Combine(FolderOf(stream), Definition));
            string? checksum = TextOf(Path.Combine(FolderOf(stream), Checksum));
            if (definition is not null && checksum is not null && !HasSaved(stream))
            {
                Directory.CreateDirectory(_folder);
                WriteDurably(PathOf(stream) + Draft, $"{checksum}\n{definition}");
                File.Move(PathOf(stream) + Draft, PathOf(stream));
                using OpenInode folder = new(_folder);
                folder.Sync();
            }
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw Failed($"the stream {stream} was not updated because its definition cannot be backed up", e);
        }
    }

    /// <summary>Deletes the saved definition after the server confirmed the update.</summary>
    /// <exception cref="SwarmException">The directory cannot be written.</exception>
    internal void Discard(string stream)
    {
        try
        {
            File.Delete(PathOf(stream));
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw Failed($"the former definition of the stream {stream} cannot be deleted", e);
        }
    }

    /// <summary>Restores all saved definitions. The server must be stopped.</summary>
    /// <returns>The streams whose definitions had changed.</returns>
    /// <exception cref="SwarmException">A definition cannot be restored.</exception>
    internal IReadOnlyList<string> Restore()
    {
        try
        {
            return Directory.Exists(_folder)
                ? [.. Directory.GetFiles(_folder).Select(path => Path.GetFileName(path)).Where(Restore)]
                : [];
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw Failed("the definition of a stream cannot be restored", e);
        }
    }

    private bool Restore(string stream)
    {
        string saved = PathOf(stream);
        bool changed = !stream.EndsWith(Draft, StringComparison.Ordinal)
            && Directory.Exists(FolderOf(stream))
            && Replace(stream, File.ReadAllText(saved).Split('\n', 2));
        File.Delete(saved);
        return changed;
    }

    private bool Replace(string stream, string[] saved)
    {
        string definition = Path.Combine(FolderOf(stream), Definition);
        string checksum = Path.Combine(FolderOf(stream), Checksum);
        if (TextOf(definition) == saved[1] && TextOf(checksum) == saved[0])
        {
            return false;
        }

        WriteDurably(definition, saved[1]);
        WriteDurably(checksum, saved[0]);
        return true;
    }

    private string PathOf(string stream) => Path.Combine(_folder, stream);

    private string FolderOf(string stream) =>
        Path.Combine(_store, "jetstream", BrokerEndpoint.LogAccount, "streams", stream);

    private static string? TextOf(string path) => File.Exists(path) ? File.ReadAllText(path) : null;

    private static void WriteDurably(string path, string text)
    {
        using FileStream file = File.Create(path);
        file.Write(System.Text.Encoding.UTF8.GetBytes(text));
        Libc.FlushToDisk(file);
    }

    private SwarmException Failed(string what, Exception e) => new(
        ErrorCode.BrokerUnavailable,
        $"{what} ('{_folder}': {e.Message}): make it writable for this user, or free some space", e);
}
