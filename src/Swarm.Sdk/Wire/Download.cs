using System.Collections.Concurrent;
using Swarm.Protocol;
using Swarm.Sdk.Views;

namespace Swarm.Sdk.Wire;

/// <summary>Downloads data to files. Each is written under a temporary name, verified, synced and renamed.</summary>
internal sealed class Download(SwarmClient client, string reference)
{
    private const int MaxPieceBytes = 16 << 20;
    private const int MaxFetches = 8;
    private const int MaxBatchedBytes = 1 << 20;

    // Over the network, a batch has to fill a long round trip.
    private const int RemoteBatchBytes = 32 << 20;

    // The sync of a batch also waits for what other programs have written, which a few files do not justify.
    private const int MinFilesPerSync = 64;

    /// <summary>Decides whether a file is fetched to a full path; null to fetch all.</summary>
    internal Func<string, OutputFile, Task<bool>>? MayWrite { get; init; }

    /// <summary>The contents of all files; null to fetch them.</summary>
    internal IReadOnlyDictionary<Digest, byte[]>? Contents { get; init; }

    /// <summary>
    /// Whether a file's content is already at its place. It is then kept if its mode is right too. Null to keep none.
    /// </summary>
    internal Func<OutputFile, Task<bool>>? IsPresent { get; init; }

    /// <summary>
    /// Makes room in a results folder. It is called with the downloaded files before they replace anything, and with
    /// the kept ones. If it is null, <see cref="Saved"/> makes room.
    /// </summary>
    internal Func<IEnumerable<OutputFile>, IEnumerable<OutputFile>, Task>? Admit { get; init; }

    /// <summary>Keeps the files that are in the way outside a results folder.</summary>
    internal SavedFiles Saved { get; init; } = new();

    /// <summary>Receives the warnings of <see cref="SaveIntoAsync"/> and of saving as a path.</summary>
    internal Action<IEnumerable<string>> Warn { get; init; } = SwarmClient.Warn;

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
        finally
        {
            Warn(Saved.Warnings);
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
        await SaveBatchAsync([part], cancellationToken).ConfigureAwait(false);
        return [target];
    }

    /// <summary>See <see cref="DataHandle.SaveIntoAsync"/>.</summary>
    internal async Task<IReadOnlyList<string>> SaveIntoAsync(string folder, CancellationToken cancellationToken)
    {
        try
        {
            DataPlaces places = await LocateAsync(cancellationToken).ConfigureAwait(false);
            return await SaveAllAsync(places, folder, cancellationToken).ConfigureAwait(false);
        }
        finally
        {
            Warn(Saved.Warnings);
        }
    }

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

        // Where times cannot be set, only the order of saving orders the files.
        Lazy<UnixFileMode?> freshMode = new(() => PartFiles.Probe(full));
        HashSet<Digest> listed = Listed(places);
        Part[] parts =
        [
            .. places.Files.OrderBy(file => file.WriteOrder)
                .Select(file => new Part(file, Below(full, file.Path)) { IsListed = listed.Contains(file.Digest) }),
        ];
        try
        {
            foreach (List<Part> batch in Batches(parts, () => freshMode.Value is not null))
            {
                await FindKeptAsync(batch, freshMode, cancellationToken).ConfigureAwait(false);
                await SaveBatchAsync(batch, cancellationToken).ConfigureAwait(false);
            }
        }
        finally
        {
            SavedTimes.Order(parts.Where(part => part.IsSaved).Select(part => (part.Target, part.File.WriteOrder)));
        }

        return [.. places.Files.Select(file => Below(full, file.Path))];
    }

    private IEnumerable<List<Part>> Batches(Part[] parts, Func<bool> mayMixRanks)
    {
        List<Part> batch = [];
        long batchBytes = 0;
        foreach ((int index, Part part) in parts.Index())
        {
            batch.Add(part);
            batchBytes += part.File.SizeBytes;
            bool isLarge =
                client.Connection.IsRemote ? batchBytes > RemoteBatchBytes : part.File.SizeBytes > MaxBatchedBytes;
            if (index == parts.Length - 1 || batch.Count == WireProtocol.MaxBatchFiles || isLarge
                || (parts[index + 1].File.WriteOrder != part.File.WriteOrder && !mayMixRanks()))
            {
                yield return batch;
                (batch, batchBytes) = ([], 0);
            }
        }
    }

    private async Task FindKeptAsync(
        List<Part> batch, Lazy<UnixFileMode?> freshMode, CancellationToken cancellationToken)
    {
        ConcurrentQueue<Part> present = [];
        await Parallel.ForEachAsync(IsPresent is null ? [] : batch, cancellationToken, async (part, _) =>
        {
            if (await IsPresent!(part.File).ConfigureAwait(false))
            {
                present.Enqueue(part);
            }
        }).ConfigureAwait(false);
        if (present.IsEmpty || freshMode.Value is not { } fresh)
        {
            return;
        }

        IReadOnlyDictionary<Digest, int> masks = Contents?.ToDictionary(one => one.Key, _ => 0)
            ?? await new BatchFetch(client.Connection)
                .ModeMasksAsync([.. present.Select(part => part.File)], cancellationToken).ConfigureAwait(false);
        foreach (Part part in present)
        {
            part.IsKept = masks.TryGetValue(part.File.Digest, out int mask) && File.Exists(part.Target)
                && SavedModes.Of(part.Target) == SavedModes.For(fresh, mask, part.File.Executable);
        }
    }

    private async Task SaveBatchAsync(List<Part> batch, CancellationToken cancellationToken)
    {
        Part[] wanted = [.. batch.Where(part => !part.IsKept)];
        Dictionary<Digest, (ReadOnlyMemory<byte> Content, int ModeMask)> contents =
            Contents?.ToDictionary(one => one.Key, one => (new ReadOnlyMemory<byte>(one.Value), 0))
            ?? await new BatchFetch(client.Connection)
                .ContentsAsync(wanted.Select(part => part.File), cancellationToken).ConfigureAwait(false);
        Dictionary<string, BatchSync?> syncs = [];
        try
        {
            foreach (IGrouping<string, Part> folder in batch.GroupBy(part => part.Folder))
            {
                Directory.CreateDirectory(folder.Key);
                PartFiles.Sweep(folder.Key);
                syncs[folder.Key] =
                    folder.Count(part => !part.IsKept) >= MinFilesPerSync ? BatchSync.TryBegin(folder.Key) : null;
            }

            // After a failure the fetches that have begun go on, and the complete files are saved.
            int fetches = client.Connection.IsRemote ? FetchSlots.Max : MaxFetches;
            Task fetching = Parallel.ForEachAsync(
                batch,
                new ParallelOptions { MaxDegreeOfParallelism = fetches, CancellationToken = cancellationToken },
                (part, _) => client.Connection.Fetches.RunAsync(
                    part.File.SizeBytes,
                    () => FetchAsync(part, contents, writesThrough: syncs[part.Folder] is null, cancellationToken),
                    cancellationToken));
            await fetching.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            foreach (BatchSync? sync in syncs.Values)
            {
                sync?.Flush();
            }

            Part[] complete = [.. wanted.Where(part => part.IsComplete)];
            IEnumerable<OutputFile> kept = batch.Where(part => part is { IsKept: true, IsSaved: true })
                .Select(part => part.File);
            Task admission = Admit?.Invoke(complete.Select(part => part.File), kept)
                ?? Saved.AdmitAsync([.. complete.Select(part => (part.Target, part.File.Digest))], cancellationToken);
            await admission.ConfigureAwait(false);
            foreach (Part part in complete)
            {
                File.Move(part.Temporary!, part.Target, overwrite: true);
                (part.Temporary, part.IsSaved) = (null, true);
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

    private async ValueTask FetchAsync(
        Part part, Dictionary<Digest, (ReadOnlyMemory<byte> Content, int ModeMask)> contents, bool writesThrough,
        CancellationToken cancellationToken)
    {
        (OutputFile file, string target) = part;
        if (MayWrite is not null && !await MayWrite(target, file).ConfigureAwait(false))
        {
            return;
        }

        if (part.IsKept)
        {
            part.IsSaved = true;
            return;
        }

        string temporary = part.Temporary = PartFiles.For(target, Environment.ProcessId);

        // Outside a batch, write through in large chunks, because FileStream.Flush would not report a disk error.
        int piece = writesThrough ? (int)Math.Clamp(file.SizeBytes, 0, MaxPieceBytes) : 0;
        FileOptions options = writesThrough ? FileOptions.WriteThrough : FileOptions.None;
        using (FileStream stream = new(temporary, FileMode.CreateNew, FileAccess.Write, FileShare.None, piece, options))
        {
            if (contents.TryGetValue(file.Digest, out (ReadOnlyMemory<byte> Content, int ModeMask) known))
            {
                SavedModes.Restrict(temporary, known.ModeMask);
                RandomAccess.Write(stream.SafeFileHandle, known.Content.Span, 0);
            }
            else
            {
                ResumingFetch fetch = new(client.Connection, file.Digest.ToString(), stream)
                {
                    OnModeMask = mask => SavedModes.Restrict(temporary, mask),
                    LeavesHoles = true,
                    ListedAs = part.IsListed ? file.Path : null,
                    ListedBy = reference.Contains("://", StringComparison.Ordinal) ? reference : "",
                };
                await fetch.RunAsync(file.Digest, cancellationToken).ConfigureAwait(false);
            }
        }

        if (file.Executable)
        {
            SavedModes.MakeRunnable(temporary);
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

        /// <summary>Whether the target already has its content and mode.</summary>
        internal bool IsKept { get; set; }

        internal bool IsSaved { get; set; }
    }
}
