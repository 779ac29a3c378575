using Swarm.Sdk.Views;

namespace Swarm.Sdk.Wire;

/// <summary>Downloads data to files. Each is written under a temporary name, verified, synced and renamed.</summary>
internal sealed class Download(SwarmClient client, string reference)
{
    private const int MaxPieceBytes = 16 << 20;
    private const int MaxFetches = 8;
    private const int MaxBatchFiles = 512;
    private const int MaxBatchedBytes = 1 << 20;

    // Over the network, a batch has to fill a long round trip.
    private const int RemoteBatchBytes = 32 << 20;

    // The sync of a batch also waits for what other programs have written, which a few files do not justify.
    private const int MinFilesPerSync = 64;

    /// <summary>Decides whether a file is fetched to a full path; null to fetch all.</summary>
    internal Func<string, OutputFile, Task<bool>>? MayWrite { get; init; }

    /// <summary>The contents that need not be fetched; null for none.</summary>
    internal IReadOnlyDictionary<Digest, byte[]>? Contents { get; init; }

    /// <summary>Is called with downloaded files before they replace anything; null for no call.</summary>
    internal Func<IEnumerable<OutputFile>, Task>? Admit { get; init; }

    /// <summary>Whether no holder delivers the data, be it lost before the transfer or during it.</summary>
    internal static bool IsUnavailable(SwarmException failure) =>
        failure.Code is ErrorCode.InputMissing or ErrorCode.PeerUnreachable or ErrorCode.TransferFailed;

    /// <summary>See <see cref="DataHandle.SaveAsAsync"/>.</summary>
    internal async Task<IReadOnlyList<string>> SaveAsync(string path, CancellationToken cancellationToken)
    {
        DataPlaces? places = null;
        try
        {
            places = await LocateAsync(cancellationToken).ConfigureAwait(false);
            return await SaveAsync(places, path, cancellationToken).ConfigureAwait(false);
        }
        catch (SwarmException lost) when (lost.Code is ErrorCode.InputMissing or ErrorCode.TransferFailed)
        {
            // Even the list of the files may be missing, if it is too long for the log.
            string[] known = MissingResult.Explain(await FindMissingAsync(cancellationToken).ConfigureAwait(false));
            if (places is null && lost.Code == ErrorCode.InputMissing
                && reference.Contains("://", StringComparison.Ordinal))
            {
                throw new SwarmException(
                    lost.Code,
                    $"{lost.Message.TrimEnd('.')}. Check the path, and that its agent runs. If a campaign's output was "
                    + "lost from there, 'swarm campaign run FILE --resume CAMPAIGN' puts it back.",
                    lost);
            }

            if (places is null && known.Length == 0)
            {
                throw;
            }

            string remedy = known is [var why] ? $", because {why}."
                : ". Start the agents that are down ('swarm agent list --all'), and fetch again.";
            throw new SwarmException(
                lost.Code, $"'{Printable.Of(reference)}' cannot be fetched ({lost.Message}){remedy}", lost);
        }
    }

    /// <summary>The result that the reference names, if it names one and that is missing.</summary>
    internal async Task<IReadOnlyList<MissingResult>> FindMissingAsync(CancellationToken cancellationToken) =>
        !reference.Contains("://", StringComparison.Ordinal) && reference.Split('/') is [var campaign, var activity, ..]
            ? await client.Copies.FindMissingAsync(campaign, [activity], onlyOfAbsent: false, cancellationToken)
                .ConfigureAwait(false)
            : [];

    private async Task<IReadOnlyList<string>> SaveAsync(
        DataPlaces places, string path, CancellationToken cancellationToken)
    {
        if (places is not { Files: [{ } file], EmptyDirectories.Count: 0 } || NamesFolderOf(file))
        {
            return await SaveAllAsync(places, path, cancellationToken).ConfigureAwait(false);
        }

        string full = Path.GetFullPath(path);
        string target = Directory.Exists(full) || path.EndsWith('/')
            ? Path.Combine(full, Path.GetFileName(Below(full, file.Path))) : full;
        Part part = new(file, target) { IsListed = Listed(places).Contains(file.Digest) };
        await SaveBatchAsync([part], new SavedTimes(), cancellationToken).ConfigureAwait(false);
        return [target];
    }

    /// <summary>See <see cref="DataHandle.SaveIntoAsync"/>.</summary>
    internal async Task<IReadOnlyList<string>> SaveIntoAsync(string folder, CancellationToken cancellationToken) =>
        await SaveAllAsync(await LocateAsync(cancellationToken).ConfigureAwait(false), folder, cancellationToken)
            .ConfigureAwait(false);

    /// <summary>Resolves an untrusted path below the folder, which it must not escape.</summary>
    private static string Below(string folder, string path) => Path.Combine(folder, RefPath.Normalize(path, path));

    /// <summary>Lists the files; it is an error if there is none.</summary>
    internal async Task<DataPlaces> LocateAsync(CancellationToken cancellationToken)
    {
        DataPlaces places = await new TransferWait(client.Connection, reference, isListed: false)
            .RunAsync(token => client.LocateAsync(reference, token), cancellationToken).ConfigureAwait(false);
        return places.Files.Count + places.EmptyDirectories.Count > 0 ? places : throw new SwarmException(
            ErrorCode.InputMissing,
            $"No data was found for '{reference}'. List the outputs with 'swarm campaign show'.");
    }

    /// <summary>
    /// Fails if a file is lost. One without a known holder, or at another site, is fetched to find that out.
    /// </summary>
    internal async Task RequireAllAsync(DataPlaces places, CancellationToken cancellationToken)
    {
        foreach (Digest digest in places.Files.Where(file => file.SizeBytes > 0).Select(file => file.Digest)
            .Except(Listed(places)))
        {
            await client.FetchAsync(digest.ToString(), digest, Stream.Null, cancellationToken).ConfigureAwait(false);
        }
    }

    // Another site is named even if it does not answer.
    private static HashSet<Digest> Listed(DataPlaces places) =>
    [
        .. places.Locations
            .Where(copy => !copy.Agent.StartsWith(SiteNames.Prefix, StringComparison.Ordinal))
            .Select(copy => copy.Digest),
    ];

    private bool NamesFolderOf(OutputFile file)
    {
        string path = !reference.Contains("://", StringComparison.Ordinal)
            && reference.Split('/', 3) is [_, _, { } below] ? below.TrimEnd('/') : "";
        return file.Path.Contains('/') && file.Path != path && RefPath.IsWithin(file.Path, path);
    }

    /// <summary>Saves files in the order in which they were written; those of one rank get the same time.</summary>
    internal async Task<IReadOnlyList<string>> SaveAllAsync(
        DataPlaces places, string folder, CancellationToken cancellationToken)
    {
        string full = Path.GetFullPath(folder);
        foreach (string directory in places.EmptyDirectories)
        {
            Directory.CreateDirectory(Below(full, directory));
        }

        SavedTimes times = new();
        HashSet<Digest> listed = Listed(places);
        List<Part> batch = [];
        long batchBytes = 0;
        foreach (OutputFile file in places.Files.OrderBy(file => file.WriteOrder))
        {
            batch.Add(new Part(file, Below(full, file.Path)) { IsListed = listed.Contains(file.Digest) });
            batchBytes += file.SizeBytes;
            bool isLarge =
                client.Connection.IsRemote ? batchBytes > RemoteBatchBytes : file.SizeBytes > MaxBatchedBytes;

            // Where times cannot be set, only the order of saving orders the files.
            if (batch.Count == MaxBatchFiles || isLarge || !times.CanBeSet)
            {
                await SaveBatchAsync(batch, times, cancellationToken).ConfigureAwait(false);
                batch.Clear();
                batchBytes = 0;
            }
        }

        await SaveBatchAsync(batch, times, cancellationToken).ConfigureAwait(false);
        return [.. places.Files.Select(file => Below(full, file.Path))];
    }

    // Those who may not read the file may not write it either.
    private static void Restrict(string path, int modeMask)
    {
        UnixFileMode readers = (UnixFileMode)modeMask & (UnixFileMode.GroupRead | UnixFileMode.OtherRead);
        if (readers == UnixFileMode.None || OperatingSystem.IsWindows())
        {
            return;
        }

        try
        {
            File.SetUnixFileMode(path, File.GetUnixFileMode(path) & ~(readers | (UnixFileMode)((int)readers >> 1)));
        }
        catch (Exception unsupported) when (unsupported is IOException or UnauthorizedAccessException)
        {
            // A file system such as FAT has no modes.
        }
    }

    private async Task SaveBatchAsync(List<Part> batch, SavedTimes times, CancellationToken cancellationToken)
    {
        Dictionary<string, BatchSync?> syncs = [];
        try
        {
            foreach ((string folder, int count) in batch.CountBy(part => part.Folder))
            {
                Directory.CreateDirectory(folder);
                PartFiles.Sweep(folder);
                syncs[folder] = count >= MinFilesPerSync ? BatchSync.TryBegin(folder) : null;
            }

            // After a failure the fetches that have begun go on, and the complete files are saved.
            int fetches = client.Connection.IsRemote ? FetchSlots.Max : MaxFetches;
            Task fetching = Parallel.ForEachAsync(
                batch,
                new ParallelOptions { MaxDegreeOfParallelism = fetches, CancellationToken = cancellationToken },
                (part, _) => client.Connection.Fetches.RunAsync(
                    part.File.SizeBytes,
                    () => FetchAsync(part, writesThrough: syncs[part.Folder] is null, cancellationToken),
                    cancellationToken));
            await fetching.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            foreach (BatchSync? sync in syncs.Values)
            {
                sync?.Flush();
            }

            Part[] complete = [.. batch.Where(part => part.IsComplete)];
            await (Admit?.Invoke(complete.Select(part => part.File)) ?? Task.CompletedTask).ConfigureAwait(false);
            foreach (Part part in complete)
            {
                File.Move(part.Temporary!, part.Target, overwrite: true);
                part.Temporary = null;
                times.Set(part.Target, part.File.WriteOrder);
            }

            await fetching.ConfigureAwait(false);
        }
        finally
        {
            foreach (BatchSync? sync in syncs.Values)
            {
                sync?.Dispose();
            }

            foreach (string temporary in batch.Select(part => part.Temporary).OfType<string>())
            {
                File.Delete(temporary);
            }
        }
    }

    private async ValueTask FetchAsync(Part part, bool writesThrough, CancellationToken cancellationToken)
    {
        (OutputFile file, string target) = part;
        if (MayWrite is not null && !await MayWrite(target, file).ConfigureAwait(false))
        {
            return;
        }

        string temporary = part.Temporary = PartFiles.For(target, Environment.ProcessId);

        // Outside a batch, write through in large chunks, because FileStream.Flush would not report a disk error.
        int piece = writesThrough ? (int)Math.Clamp(file.SizeBytes, 0, MaxPieceBytes) : 0;
        FileOptions options = writesThrough ? FileOptions.WriteThrough : FileOptions.None;
        using (FileStream stream = new(temporary, FileMode.CreateNew, FileAccess.Write, FileShare.None, piece, options))
        {
            if (Contents?.GetValueOrDefault(file.Digest) is { } content)
            {
                await stream.WriteAsync(content, cancellationToken).ConfigureAwait(false);
            }
            else
            {
                ResumingFetch fetch = new(client.Connection, file.Digest.ToString(), stream)
                {
                    OnModeMask = mask => Restrict(temporary, mask),
                    LeavesHoles = true,
                    ListedAs = part.IsListed ? file.Path : null,
                    ListedBy = reference.Contains("://", StringComparison.Ordinal) ? reference : "",
                };
                await fetch.RunAsync(file.Digest, cancellationToken).ConfigureAwait(false);
            }
        }

        if (file.Executable && !OperatingSystem.IsWindows())
        {
            // Those who may read a program may run it.
            UnixFileMode mode = File.GetUnixFileMode(temporary);
            UnixFileMode readers = mode & (UnixFileMode.UserRead | UnixFileMode.GroupRead | UnixFileMode.OtherRead);
            File.SetUnixFileMode(temporary, mode | UnixFileMode.UserExecute | (UnixFileMode)((int)readers >> 2));
        }

        part.IsComplete = true;
    }

    /// <summary>A file on its way to its target.</summary>
    private sealed record Part(OutputFile File, string Target)
    {
        internal string Folder { get; } = Path.GetDirectoryName(Target)!;

        internal bool IsListed { get; init; }

        internal string? Temporary { get; set; }

        internal bool IsComplete { get; set; }
    }
}
