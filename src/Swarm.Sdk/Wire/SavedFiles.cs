using System.Collections.Concurrent;
using System.Runtime.InteropServices;
using System.Text;

namespace Swarm.Sdk.Wire;

/// <summary>
/// Applies the rule of <see cref="KeptFiles"/> to one download outside a results folder, where no
/// <see cref="ResultRecord"/> exists. A journal in the user's state folder has a hash of the path and content of each
/// saved file. Losing it is safe, because more files are then kept.
/// </summary>
internal sealed class SavedFiles
{
    private const long MaxJournalBytes = 8 << 20;

    private static readonly Lock s_gate = new();

    private readonly ConcurrentQueue<string> _kept = [];
    private readonly SortedSet<string> _outdated = new(StringComparer.Ordinal);
    private readonly Lazy<HashSet<ulong>> _earlier = new(Read);

    /// <summary>Whether the files expire in the swarm, so that a later download sets them aside.</summary>
    internal bool AreLeftovers { get; init; }

    /// <summary>The warnings about the files that were kept.</summary>
    internal IEnumerable<string> Warnings => new[]
    {
        KeptFiles.WarningOf(_kept),
        _outdated.Count == 0 ? "" : $"moved the leftovers of another attempt to {EarlierRuns.Named(_outdated)}",
    }.Where(warning => warning.Length > 0);

    // No agent's name starts with a dot.
    private static string Journal => Path.Combine(AgentLocator.Default.StateRoot, ".saved");

    /// <summary>Makes room for complete files just before they get their full paths, and records them.</summary>
    /// <exception cref="IOException">A file that is in the way cannot be moved.</exception>
    internal async Task AdmitAsync(
        IReadOnlyList<(string Path, Digest Content)> files, CancellationToken cancellationToken)
    {
        foreach ((string path, Digest content) in files.Where(file => File.Exists(file.Path)))
        {
            Digest? old = await TryHashAsync(new FileInfo(path), cancellationToken).ConfigureAwait(false);
            bool isEarlier = old is not null && _earlier.Value.Contains(KeyOf(path, old.Value));
            if (old != content && !isEarlier)
            {
                _kept.Enqueue(Keep(path));
            }
            else if (old != content && AreLeftovers)
            {
                _outdated.Add(Keep(path));
            }
        }

        Append([.. files.Select(file => KeyOf(file.Path, file.Content))]);
    }

    /// <summary>Sets aside those of some files that are as an earlier download of this kind has saved them.</summary>
    /// <exception cref="IOException">One cannot be moved.</exception>
    internal async Task SetAsideAsync(IEnumerable<string> paths, CancellationToken cancellationToken)
    {
        foreach (string path in paths)
        {
            if (await TryHashAsync(new FileInfo(path), cancellationToken).ConfigureAwait(false) is { } content
                && _earlier.Value.Contains(KeyOf(path, content)))
            {
                _outdated.Add(Keep(path));
            }
        }
    }

    private static string Keep(string path)
    {
        string place = KeptFiles.FreePlaceOf(path, "downloads", Path.Exists);
        Directory.CreateDirectory(Path.GetDirectoryName(place)!);
        File.Move(path, place);
        return place;
    }

    private ulong KeyOf(string path, Digest content) =>
        Digest.Of(Encoding.UTF8.GetBytes($"{(AreLeftovers ? "left " : "")}{content} {path}")).Prefix;

    // Null for a link, and for a file that cannot be read.
    private static async Task<Digest?> TryHashAsync(FileInfo file, CancellationToken cancellationToken)
    {
        try
        {
            return file.LinkTarget is null
                ? await FileContent.DigestOfAsync(file, cancellationToken).ConfigureAwait(false) : null;
        }
        catch (Exception refused) when (refused is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    private static HashSet<ulong> Read()
    {
        try
        {
            lock (s_gate)
            {
                return [.. MemoryMarshal.Cast<byte, ulong>(File.ReadAllBytes(Journal).AsSpan())];
            }
        }
        catch (Exception none) when (none is IOException or UnauthorizedAccessException)
        {
            return [];
        }
    }

    private static void Append(ReadOnlySpan<ulong> keys)
    {
        try
        {
            lock (s_gate)
            {
                DispatchRecord.CreatePrivate(AgentLocator.Default.StateRoot);
                using FileStream file = new(Journal, FileMode.OpenOrCreate, FileAccess.Write, FileShare.ReadWrite, 0);
                if (file.Length > MaxJournalBytes || file.Length % sizeof(ulong) != 0)
                {
                    file.SetLength(0);
                }

                file.Position = file.Length;
                file.Write(MemoryMarshal.AsBytes(keys));
            }
        }
        catch (Exception refused) when (refused is IOException or UnauthorizedAccessException)
        {
            // A download also works from a read-only home folder.
        }
    }
}
