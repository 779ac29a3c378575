using System.Collections.Concurrent;
using System.Text;
using Microsoft.Extensions.Logging;
using Polly;
using Polly.Retry;
using Swarm.Agent.Platform;
using Swarm.Agent.Storage;
using Swarm.Agent.Storage.Content;
using Swarm.Plugins;

namespace Swarm.Agent.Staging.Transfers;

/// <summary>
/// Downloads one external location with one mover into its own folder, and imports each file after verifying it. A
/// partial download survives interruptions and restarts.
/// </summary>
internal sealed class RemoteTransfer(
    IDataMover mover, DataRef.Uri location, DiskContentStore store, RemoteVersions versions, ILogger logger)
{
    private const int MaxTransfers = 3;
    private const int MaxFiles = 1_000_000;

    private static readonly ResiliencePipeline s_retries = new ResiliencePipelineBuilder()
        .AddRetry(new RetryStrategyOptions
        {
            MaxRetryAttempts = MaxTransfers - 1,
            Delay = TimeSpan.Zero,
            ShouldHandle = new PredicateBuilder().Handle<SwarmException>(IsRetryable),
        })
        .Build();

    private readonly ConcurrentDictionary<string, OutputFile> _stored = new(StringComparer.Ordinal);

    /// <summary>The transfer's accounting on its link.</summary>
    internal required TransferLimiter.Flow Flow { get; init; }

    internal required KnownServers Servers { get; init; }

    /// <summary>Whose credentials the mover uses; nothing is shared between scopes.</summary>
    internal required string Scope { get; init; }

    /// <summary>The contents that were downloaded with an owner's credentials.</summary>
    internal required ProtectedContent Protected { get; init; }

    /// <summary>The digest that the campaign names. A cached file with another one is downloaded again.</summary>
    internal Digest? Expected { get; init; }

    /// <summary>The bandwidth limit; 0 for none.</summary>
    internal long MaxBytesPerSecond { get; init; }

    /// <summary>Downloads the files that are not yet stored.</summary>
    /// <exception cref="SwarmException">The download is incomplete, or there is no space.</exception>
    internal async Task<RemoteOutcome> RunAsync(CancellationToken cancellationToken)
    {
        string server = KnownServers.NameOf(location);
        IReadOnlyList<RemoteFile> files = [];
        await Servers.ContactAsync(server, async () => files = await ListAsync(cancellationToken));
        Check(files);
        using ContentPins.Scope pins = store.BeginPinScope();
        foreach (RemoteFile file in files)
        {
            if (versions.Find(Scope + location, file) is { } digest && (Expected ?? digest) == digest
                && Protected.Allows(digest, Scope) && HeldBytes(pins, digest) is { } sizeBytes)
            {
                _stored[file.Path] = new OutputFile(file.Path, sizeBytes, digest, file.Executable);
            }
        }

        if (_stored.Count < files.Count)
        {
            await Servers.CallAsync(server, () => FetchAsync(files, pins, cancellationToken));
        }

        return new RemoteOutcome(ErrorCode.None, [.. _stored.Values], Flow.Bytes, "");
    }

    private static bool IsRetryable(SwarmException failure) =>
        failure.Code is ErrorCode.TransferFailed or ErrorCode.ChecksumMismatch;

    // Movers that run a program write the listing to the agent's disk.
    private async Task<IReadOnlyList<RemoteFile>> ListAsync(CancellationToken cancellationToken)
    {
        try
        {
            IReadOnlyList<RemoteFile> files = await mover.ListAsync(location, cancellationToken);
            return [.. files.Where(file => !AgentFolders.IsOwn(file.Path))];
        }
        catch (Exception failure) when (failure is IOException or SwarmException { Code: ErrorCode.TransferFailed }
            && DiskFailure.IsNearlyFull(store.Folders.Scratch))
        {
            throw DiskFull(store.Folders.Scratch);
        }
    }

    private long? HeldBytes(ContentPins.Scope pins, Digest digest)
    {
        pins.Pin(digest);
        return store.SizeOf(digest);
    }

    private void Check(IReadOnlyList<RemoteFile> files)
    {
        HashSet<string> paths = new(StringComparer.Ordinal);
        bool isFile = files is [{ Path.Length: 0 }];
        string? problem = files.Count == 0 ? "has no files"
            : files.Count > MaxFiles ? $"has more than {MaxFiles} files; fetch parts of it"
            : isFile ? null
            : files.FirstOrDefault(file => !RefPath.IsPlain(file.Path) || !paths.Add(file.Path)) is { } odd
                ? $"has a file '{Printable.Of(odd.Path, 60)}', whose name is not supported" : null;
        if (problem is not null)
        {
            throw new SwarmException(ErrorCode.InputMissing, $"'{Printable.Of(location.Redacted)}' {problem}");
        }
    }

    private async Task FetchAsync(
        IReadOnlyList<RemoteFile> files, ContentPins.Scope pins, CancellationToken cancellationToken)
    {
        Digest name = NameOf(files);
        string folder = Path.Combine(store.Folders.Partial, name.ToString());
        using IDisposable partialLock = await store.EnterPartialAsync(name, cancellationToken);
        try
        {
            await s_retries.ExecuteAsync(TransferAsync, cancellationToken);
        }
        catch (IOException failure)
        {
            throw CheckDiskFull(folder) ?? DiskFailure.Of(failure, folder);
        }
        catch (UnauthorizedAccessException refused)
        {
            FolderRemoval.Remove(folder);
            throw new SwarmException(ErrorCode.TransferFailed, Printable.Of(refused.Message, 300), refused);
        }

        FolderRemoval.Remove(folder);

        async ValueTask TransferAsync(CancellationToken token)
        {
            try
            {
                await FetchOnceAsync(files, folder, pins, token);
            }
            catch (SwarmException broken) when (IsRetryable(broken))
            {
                Log.RemoteFailed(logger, location.Redacted, mover.Name, broken.Message);
                if (_stored.Count < files.Count)
                {
                    throw;
                }
            }
        }
    }

    private async Task FetchOnceAsync(
        IReadOnlyList<RemoteFile> files, string folder, ContentPins.Scope pins, CancellationToken cancellationToken)
    {
        MoveRequest move = new()
        {
            Remote = location,
            Files = [.. files.Where(file => !_stored.ContainsKey(file.Path))],
            LocalPath = Path.Combine(folder, "data"),
            Moved = Flow.Add,
            MaxBytesPerSecond = MaxBytesPerSecond,
        };
        foreach (string above in move.Files.Select(file => Path.GetDirectoryName(move.PathOf(file))!).Distinct())
        {
            Directory.CreateDirectory(above);
        }

        // A read-only file was already imported and shares its data with the store, so it must not be written.
        foreach (string taken in move.Files.Select(move.PathOf).Where(
            path => FileCalls.Stat(path, follow: false) is { IsWritable: false }))
        {
            File.Delete(taken);
        }

        using (await store.ReserveAsync(move.Files.Sum(file => Math.Max(0, file.SizeBytes)), cancellationToken))
        {
            try
            {
                await ReserveWatch.RunAsync(folder, MoveAsync, cancellationToken);
            }
            catch (SwarmException) when (CheckDiskFull(folder) is { } full)
            {
                throw full;
            }
        }

        await Parallel.ForEachAsync(
            move.Files, cancellationToken, async (file, token) => await ImportAsync(move, file, pins, token));

        async Task<bool> MoveAsync(CancellationToken token)
        {
            await mover.FetchAsync(move, token);
            return true;
        }
    }

    // An external tool reports only that it failed, so check for a full disk, and free the space of the partial
    // download.
    private static SwarmException? CheckDiskFull(string folder)
    {
        if (!DiskFailure.IsNearlyFull(folder))
        {
            return null;
        }

        FolderRemoval.Remove(folder);
        return DiskFull(folder);
    }

    private static SwarmException DiskFull(string folder) => new(
        ErrorCode.DiskFull, $"the disk of '{folder}' is full; free some, or move fabric.root to another disk");

    private async ValueTask ImportAsync(
        MoveRequest move, RemoteFile file, ContentPins.Scope pins, CancellationToken cancellationToken)
    {
        string path = move.PathOf(file);
        string shown = Printable.Of(RefPath.Join(location.Redacted, file.Path));
        if (FileCalls.Stat(path, follow: false) is not { IsFile: true } facts
            || (file.SizeBytes >= 0 && facts.SizeBytes != file.SizeBytes))
        {
            throw new SwarmException(ErrorCode.TransferFailed, $"'{shown}' was not transferred completely");
        }

        // Keep it writable until the store has it, so that a retry can resume it.
        ushort mode = file.Executable ? FileStat.Runnable : FileStat.ReadOnly;
        FileCalls.SetMode(path, (ushort)(mode | FileStat.OwnerWrites));
        OutputFile taken = await store.ImportFileAsync(path, pins, cancellationToken);
        if (taken.SizeBytes > 0)
        {
            Protected.Add(taken.Digest, Scope);
        }

        if (file.Digest is { } expected && expected != taken.Digest)
        {
            File.Delete(path);
            throw new SwarmException(
                ErrorCode.ChecksumMismatch,
                $"'{shown}' arrived with the digest {taken.Digest}, but its source reports {expected}; it was "
                + "discarded");
        }

        versions.Add(Scope + location, file, taken.Digest);
        _stored[file.Path] = taken with { Path = file.Path, Executable = file.Executable };
    }

    // Names the partial folder. An unchanged source resumes; a changed one starts in a new folder.
    private Digest NameOf(IReadOnlyList<RemoteFile> files)
    {
        StringBuilder all = new(Scope + location);
        foreach (RemoteFile file in files.OrderBy(file => file.Path, StringComparer.Ordinal))
        {
            all.Append('\n').AppendJoin('\n', file.Path, file.SizeBytes, file.Version);
        }

        return Digest.Of(Encoding.UTF8.GetBytes(all.ToString()));
    }
}
