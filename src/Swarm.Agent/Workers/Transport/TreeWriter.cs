using Swarm.Agent.Platform;
using Swarm.Protocol.WorkerLink;

namespace Swarm.Agent.Workers.Transport;

/// <summary>Creates the entries that the other side sends. It writes through no link, symbolic or hard.</summary>
internal sealed class TreeWriter(string realRoot)
{
    private const int PlainModes = 0x1ff;

    private string? _checkedFolder;

    /// <summary>Gives a complete file its mode and its time.</summary>
    internal static void Finish(string path, Entry entry)
    {
        FileCalls.SetMode(path, (ushort)(entry.Mode & PlainModes));
        FileCalls.TrySetWriteTime(path, entry.WrittenNanos);
    }

    /// <summary>Clears an entry's place, and makes it if it is a folder or a link.</summary>
    /// <returns>Its absolute path.</returns>
    /// <exception cref="FormatException">It is not in a real folder below the root.</exception>
    internal string Prepare(Entry entry)
    {
        string path = $"{realRoot}/{entry.Path}";
        string folder = path[..path.LastIndexOf('/')];
        bool isLink = entry.Kind == Entry.Types.Kind.Link;
        bool isValid = !entry.Path.Split('/').Any(name => name is "" or "." or ".." || name.Contains('\0'))
            && !(isLink && (entry.LinkTarget.Length == 0 || entry.LinkTarget.Contains('\0')));
        if (!isValid || (folder != _checkedFolder && FileCalls.RealPath(folder) != folder))
        {
            // A removal is repeated after a lost connection, when its folder may have gone too.
            return isValid && entry.Kind == Entry.Types.Kind.Removed ? path
                : throw new FormatException($"'{Printable.Of(entry.Path)}' is not a place in the workspace");
        }

        _checkedFolder = folder;
        FileStat? old = FileCalls.Stat(path, follow: false);
        if (old is { IsFolder: false })
        {
            File.Delete(path);
        }
        else if (old is not null && entry.Kind != Entry.Types.Kind.Folder)
        {
            FolderRemoval.Remove(path);
        }

        if (entry.Kind == Entry.Types.Kind.Folder)
        {
            FileCalls.TryMakeFolder(path);
        }
        else if (isLink)
        {
            File.CreateSymbolicLink(path, entry.LinkTarget);
        }

        return path;
    }
}
