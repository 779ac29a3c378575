using Google.Protobuf;
using Microsoft.Win32.SafeHandles;
using Swarm.Agent.Platform;
using Swarm.Protocol.WorkerLink;

namespace Swarm.Agent.Workers.Transport;

/// <summary>Lists a workspace and sends its files, many small ones in one message.</summary>
internal sealed class TreeSender(Func<Pieces, Task> send)
{
    // Below the size at which an array goes to the large object heap.
    private const int PieceBytes = 64 << 10;
    private const int MessageBytes = 256 << 10;

    private Pieces _pieces = new();
    private int _bytes;

    /// <summary>Everything at and below a path, each folder before its content. Links are not followed.</summary>
    /// <returns>The status is the default for a name that is not UTF-8, and for an entry that has just gone.</returns>
    internal static IEnumerable<(string Path, FileStat Facts)> Walk(string start)
    {
        for (Stack<string> open = new([start]); open.TryPop(out string? path);)
        {
            FileStat facts = FileCalls.Stat(path, follow: false) ?? default;
            yield return (path, facts);
            Array.ForEach(facts.IsFolder && FileCalls.MayRead(path) ? List(path) : [], open.Push);
        }
    }

    /// <summary>Describes an entry. What cannot be sent becomes a broken link, which no output may hold.</summary>
    internal static Entry Describe(string name, string path, FileStat facts) =>
        facts.IsLink || !(facts.IsFile || facts.IsFolder) || !FileCalls.MayRead(path) ? new Entry
        {
            Path = name,
            Kind = Entry.Types.Kind.Link,
            LinkTarget = new FileInfo(path).LinkTarget ?? "/dev/null/unreadable or special file",
        }
        : new Entry
        {
            Path = name,
            Kind = facts.IsFile ? Entry.Types.Kind.File : Entry.Types.Kind.Folder,
            SizeBytes = facts.IsFile ? facts.SizeBytes : 0,
            Mode = facts.Permissions,
            WrittenNanos = facts.WrittenNanos,
        };

    /// <summary>Sends an entry with exactly its size in content. The caller checks that the file is the same.</summary>
    /// <param name="offset">How much of it the other side has, together with the entry.</param>
    internal async Task AddAsync(Entry entry, string realPath, long offset, CancellationToken cancellationToken)
    {
        using SafeFileHandle? file = entry.SizeBytes > 0 ? LiveFile.Open(realPath) : null;
        do
        {
            cancellationToken.ThrowIfCancellationRequested();
            byte[] content = new byte[Math.Min(PieceBytes, entry.SizeBytes - offset)];
            int count = file is not null && RandomAccess.Read(file, content, offset) is > 0 and int read
                ? read : content.Length;
            Piece piece = new()
            {
                Entry = offset == 0 ? entry : null,
                Content = UnsafeByteOperations.UnsafeWrap(content.AsMemory(0, count)),
            };
            offset += count;
            _pieces.All.Add(piece);
            await ((_bytes += piece.CalculateSize()) >= MessageBytes ? FlushAsync() : Task.CompletedTask);
        }
        while (offset < entry.SizeBytes);
    }

    internal Task FlushAsync()
    {
        (Pieces full, _pieces, _bytes) = (_pieces, new Pieces(), 0);
        return full.All.Count > 0 ? send(full) : Task.CompletedTask;
    }

    private static string[] List(string folder)
    {
        try
        {
            return Directory.GetFileSystemEntries(folder);
        }
        catch (DirectoryNotFoundException)
        {
            // A running program has removed it.
            return [];
        }
    }
}
