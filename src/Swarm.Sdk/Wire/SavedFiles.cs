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
    private readonly Lazy<HashSet<ulong>> _earlier = new(Read);

    /// <summary>The warning about the files that were kept, if there are any.</summary>
    internal IEnumerable<string> Warnings => _kept.IsEmpty ? [] : [KeptFiles.WarningOf(_kept)];

    // No agent's name starts with a dot.
    private static string Journal => Path.Combine(AgentLocator.Default.StateRoot, ".saved");

    /// <summary>Makes room for complete files just before they get their full paths, and records them.</summary>
    /// <exception cref="IOException">A file that is in the way cannot be moved.</exception>
    internal async Task AdmitAsync(
        IReadOnlyList<(string Path, Digest Content)> files, CancellationToken cancellationToken)
    {
        foreach ((string path, Digest content) in files.Where(file => File.Exists(file.Path)))
        {
            if (await TryHashAsync(new FileInfo(path), cancellationToken).ConfigureAwait(false) is not { } old
                || (old != content && !_earlier.Value.Contains(KeyOf(path, old))))
            {
                string place = KeptFiles.FreePlaceOf(path, "downloads", Path.Exists);
                Directory.CreateDirectory(Path.GetDirectoryName(place)!);
                File.Move(path, place);
                _kept.Enqueue(place);
            }
        }

        Append([.. files.Select(file => KeyOf(file.Path, file.Content))]);
    }

    private static ulong KeyOf(string path, Digest content) =>
        Digest.Of(Encoding.UTF8.GetBytes($"{content} {path}")).Prefix;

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
