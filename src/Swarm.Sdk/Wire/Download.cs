using Swarm.Sdk.Views;

namespace Swarm.Sdk.Wire;

/// <summary>Downloads data to files. Each is written under a temporary name, verified, and then renamed.</summary>
internal sealed class Download(SwarmClient client, string reference)
{
    private const int MaxPieceBytes = 16 << 20;
    private const int MaxNameInTemporary = 40;

    /// <summary>Protects the inputs of the campaign; null for no protection.</summary>
    internal InputGuard? Guard { get; init; }

    /// <summary>The contents that need not be fetched; null for none.</summary>
    internal IReadOnlyDictionary<Digest, byte[]>? Contents { get; init; }

    /// <summary>See <see cref="DataHandle.SaveAsAsync"/>.</summary>
    internal async Task<IReadOnlyList<string>> SaveAsync(string path, CancellationToken cancellationToken)
    {
        DataPlaces places = await LocateAsync(cancellationToken).ConfigureAwait(false);
        if (places is not { Files: [{ } file], EmptyDirectories.Count: 0 } || NamesFolderOf(file))
        {
            return await SaveAllAsync(places, path, cancellationToken).ConfigureAwait(false);
        }

        string full = Path.GetFullPath(path);
        string target = Directory.Exists(full) || path.EndsWith('/')
            ? Path.Combine(full, Path.GetFileName(Below(full, file.Path))) : full;
        await SaveOneAsync(file, target, cancellationToken).ConfigureAwait(false);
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
        DataPlaces places = await client.LocateAsync(reference, cancellationToken).ConfigureAwait(false);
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
            .Except(places.Locations
                .Where(copy => !copy.Agent.StartsWith(SiteNames.Prefix, StringComparison.Ordinal))
                .Select(copy => copy.Digest)))
        {
            await client.FetchAsync(digest, Stream.Null, _ => { }, cancellationToken).ConfigureAwait(false);
        }
    }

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

        DateTime earlier = DateTime.MinValue;
        foreach (IGrouping<int, OutputFile> rank
            in places.Files.GroupBy(file => file.WriteOrder).OrderBy(one => one.Key))
        {
            DateTime? time = null;
            foreach (OutputFile file in rank)
            {
                string target = Below(full, file.Path);
                if (Guard is { } guard
                    && !await guard.MayWriteAsync(target, file, cancellationToken).ConfigureAwait(false))
                {
                    continue;
                }

                await SaveOneAsync(file, target, cancellationToken).ConfigureAwait(false);
                time ??= new DateTime(
                    Math.Max(File.GetLastWriteTimeUtc(target).Ticks, earlier.Ticks + TimeSpan.TicksPerMicrosecond),
                    DateTimeKind.Utc);
                SetTime(target, earlier = time.Value);
            }
        }

        return [.. places.Files.Select(file => Below(full, file.Path))];
    }

    private static void SetTime(string path, DateTime time)
    {
        try
        {
            File.SetLastWriteTimeUtc(path, time);
        }
        catch (Exception unsupported) when (unsupported is IOException or UnauthorizedAccessException)
        {
            // Some network file systems refuse this. The order of saving still orders files of different ranks.
        }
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

    private async Task SaveOneAsync(OutputFile file, string target, CancellationToken cancellationToken)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(target)!);

        // Truncate the name so that the temporary name fits even if the file's own name has the maximum length.
        string name = string.Concat(Path.GetFileName(target).EnumerateRunes().Take(MaxNameInTemporary));
        string temporary = Path.Combine(Path.GetDirectoryName(target)!, $".{name}.{Guid.NewGuid():N}.part");
        try
        {
            // Write through in large chunks, because a later flush would not report a disk error.
            int piece = (int)Math.Clamp(file.SizeBytes, 0, MaxPieceBytes);
            using (FileStream stream = new(
                temporary, FileMode.CreateNew, FileAccess.Write, FileShare.None, piece, FileOptions.WriteThrough))
            {
                if (Contents?.GetValueOrDefault(file.Digest) is { } content)
                {
                    await stream.WriteAsync(content, cancellationToken).ConfigureAwait(false);
                }
                else
                {
                    await client.FetchAsync(file.Digest, stream, mask => Restrict(temporary, mask), cancellationToken)
                        .ConfigureAwait(false);
                }
            }

            if (file.Executable && !OperatingSystem.IsWindows())
            {
                // Those who may read a program may run it.
                UnixFileMode mode = File.GetUnixFileMode(temporary);
                UnixFileMode readers = mode & (UnixFileMode.UserRead | UnixFileMode.GroupRead | UnixFileMode.OtherRead);
                File.SetUnixFileMode(temporary, mode | UnixFileMode.UserExecute | (UnixFileMode)((int)readers >> 2));
            }

            File.Move(temporary, target, overwrite: true);
        }
        finally
        {
            File.Delete(temporary);
        }
    }
}
