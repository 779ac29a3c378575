using System.Text;
using Swarm.Agent.Platform;
using Swarm.Agent.Staging.Published;
using Swarm.Agent.Storage.Content;
using Swarm.Agent.Storage.Ownership;

namespace Swarm.Agent.Staging.Outputs;

/// <summary>
/// Applies <see cref="PublicationRights.Closes"/> to the files that were published before 0.5.0, or before this agent
/// expected colleagues. It runs once for an agent's root, when the agent has met a colleague.
/// </summary>
/// <param name="store">Copies files.</param>
/// <param name="owners">Who published each file.</param>
/// <param name="earlier">Lists the files.</param>
/// <param name="colleagues">Whether there is a colleague.</param>
/// <param name="gate">Keeps publications from replacing a file.</param>
/// <param name="time">Spaces the retries.</param>
internal sealed class EarlierModes(
    DiskContentStore store,
    FileOwners owners,
    EarlierOwners earlier,
    ColleaguePresence colleagues,
    Lock gate,
    TimeProvider time)
{
    // A copy leaves at least as much room as it takes.
    private const int RoomFactor = 2;

    // Each try reads the archive.
    private static readonly TimeSpan s_retryPause = TimeSpan.FromHours(1);

    private readonly string _mark = Path.Combine(store.Folders.Owners, "closed");
    private bool _hasSearchedLog;
    private DateTimeOffset _nextTry;

    /// <summary>Closes those files if that is due. It is not thread-safe.</summary>
    /// <exception cref="SwarmException">Some stay open, or the log cannot be read yet.</exception>
    /// <exception cref="IOException">The records cannot be written.</exception>
    internal async Task CloseAllAsync(CancellationToken cancellationToken)
    {
        if (!colleagues.HasMet && !_hasSearchedLog && await earlier.HasColleagueAsync(cancellationToken))
        {
            colleagues.Note();
        }

        _hasSearchedLog = true;
        if (!colleagues.HasMet || time.GetUtcNow() < _nextTry || File.Exists(_mark))
        {
            return;
        }

        await earlier.RecordAsync(cancellationToken);
        (int open, string first) = (0, "");
        await foreach ((string RealPath, OwnedFile)[] files in earlier.ListAsync(cancellationToken))
        {
            foreach ((string path, _) in files)
            {
                try
                {
                    await CloseAsync(path, cancellationToken);
                }
                catch (Exception failure) when (failure is SwarmException or IOException or UnauthorizedAccessException)
                {
                    first = open++ == 0 ? $"'{Printable.Of(path)}' ({Printable.Of(failure.Message)})" : first;
                }
            }
        }

        if (open > 0)
        {
            _nextTry = time.GetUtcNow() + s_retryPause;
            throw new SwarmException(
                ErrorCode.TransferFailed,
                $"{open} of the users' earlier files could not be closed to others, such as {first}. Colleagues could "
                + "read them after a move; free space or make the folder writable, and the agent retries in an hour");
        }

        DurableFile.Put(_mark, [], overwrite: true);
    }

    /// <summary>
    /// Closes the file at a real path if its owner is no operator. It keeps its size and modification time, by which
    /// triggers know it. Its other hard links keep their mode, so such a file is replaced by a copy.
    /// </summary>
    /// <exception cref="SwarmException">The copy cannot be written. The file is as it was.</exception>
    /// <exception cref="IOException">The same.</exception>
    internal async Task CloseAsync(string path, CancellationToken cancellationToken)
    {
        // The name is fixed, so that the next try removes what a killed agent has left.
        string folder = Path.GetDirectoryName(path)!;
        string name = Digest.Of(Encoding.UTF8.GetBytes(Path.GetFileName(path))).ToString();
        string copy = Path.Combine(folder, $"{AgentFolders.Hidden}-{name}");
        FileCalls.TryDelete(copy);
        if (FileCalls.Stat(path, follow: false) is not { } stat || (stat.Mode & (int)UnixFileMode.OtherRead) == 0
            || owners.FindVersion(path, stat) is not { Owner.IsPrivate: true } record)
        {
            return;
        }

        ushort mode = ContentModes.Closed(stat.Permissions);
        if (stat.Links == 1)
        {
            IfUnchanged(path, stat, () => FileCalls.SetMode(path, mode));
            return;
        }

        try
        {
            DiskFailure.RequireRoom(folder, RoomFactor * stat.SizeBytes);
            await store.CopyAsync(path, copy, cancellationToken);
            FileCalls.SetMode(copy, mode);
            if (!FileCalls.TrySetWriteTime(copy, stat.WrittenNanos)
                || FileCalls.Stat(copy, follow: false) is not { } made)
            {
                throw new IOException("its copy cannot get its modification time");
            }

            // Otherwise a power cut could leave an empty file in its place.
            using (OpenInode written = new(copy))
            {
                written.Sync();
            }

            owners.Add([(path, record with { Inode = made.Inode, WrittenNanos = made.WrittenNanos })]);
            IfUnchanged(path, stat, () => File.Move(copy, path, overwrite: true));
        }
        finally
        {
            FileCalls.TryDelete(copy);
        }
    }

    private void IfUnchanged(string path, FileStat before, Action change)
    {
        lock (gate)
        {
            // Another link to the file may have come or gone.
            if (FileCalls.Stat(path, follow: false) is { } now
                && now with { Links = before.Links, ChangedNanos = before.ChangedNanos } == before)
            {
                change();
            }
        }
    }
}
