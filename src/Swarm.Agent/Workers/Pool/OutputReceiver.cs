using Google.Protobuf;
using Swarm.Agent.Configuration;
using Swarm.Agent.Platform;
using Swarm.Agent.Storage.Workspaces;
using Swarm.Agent.Workers.Transport;
using Swarm.Protocol.WorkerLink;

namespace Swarm.Agent.Workers.Pool;

/// <summary>Writes a worker's files and logs. It can change what a sandboxed program could, and no more.</summary>
internal sealed class OutputReceiver(Workspace workspace, InputLayout inputs, ExecutionOptions options) : IDisposable
{
    // A log that was cut ends with a line that says so.
    private const int LogNoteBytes = 256;

    // Leftovers may be only scratch files, which must neither hold a result up for long nor fill the disk.
    private const long MaxLeftoverBytes = 10L << 30;
    private const int LeftoverDiskParts = 10;

    // ---rwxrwx
    private const int GroupAndOthers = 0x3f;

    private TreeWriter? _tree;
    private IncomingFile? _file;
    private bool _isSkipping;

    // How many entries of the last collection have begun.
    private int _lastEntries;

    internal Workspace Workspace => workspace;

    /// <summary>How much of the last collection has arrived.</summary>
    internal (int Entries, long Bytes) Received =>
        _lastEntries == 0 || _file is null ? (_lastEntries, 0) : (_lastEntries - 1, _file.WrittenBytes);

    /// <summary>Whether a file is incomplete.</summary>
    internal bool IsInFile => _file is not null;

    /// <summary>How many bytes of <see cref="Leftovers"/> the worker may send.</summary>
    internal long MeasureRoomForLeftovers() => LeftoverStore.Takes(workspace.Order.Spec, options)
        ? Math.Min(MaxLeftoverBytes, DiskFailure.FreeBytes(workspace.Root) / LeftoverDiskParts) : 0;

    internal void AppendLog(string path, ByteString content)
    {
        try
        {
            long length = FileCalls.Stat(path, follow: false)?.SizeBytes ?? 0;
            if (length + content.Length - LogNoteBytes <= options.MaxLogBytes
                && !DiskFailure.IsNearlyFull(workspace.Root))
            {
                Directory.CreateDirectory(Path.GetDirectoryName(path)!);
                using FileStream log = new(path, FileMode.Append, FileAccess.Write, FileShare.ReadWrite, 0);
                log.Write(content.Span);
            }
        }
        catch (IOException)
        {
            // Losing the log must not fail the program.
        }
    }

    /// <summary>Gives up an incomplete file, unless the next call will continue it.</summary>
    internal void OnCallEnded()
    {
        if (_file is { } file && (_lastEntries == 0 || file.WrittenBytes == 0))
        {
            _lastEntries = Received.Entries;
            Dispose();
            FileCalls.TryDelete(file.Path);
        }
    }

    /// <param name="isLast">Whether it belongs to the last collection.</param>
    /// <exception cref="FormatException">The piece is out of place.</exception>
    internal void Write(Piece piece, bool isLast)
    {
        if (piece.Entry is { } entry)
        {
            Begin(entry);
            _lastEntries += isLast ? 1 : 0;
        }
        else if (_file is null && !_isSkipping)
        {
            throw new FormatException("it sent content without a file");
        }

        if (_file is { } file && file.Append(piece.Content.Span))
        {
            Dispose();
            TreeWriter.Finish(file.Path, file.Entry);
        }
    }

    public void Dispose()
    {
        _file?.Dispose();
        _file = null;
    }

    private void Begin(Entry entry)
    {
        if (IsInFile || !Workspace.IsInWorkFolder(entry.Path)
            || (options.MaxOutputBytes > 0 && entry.SizeBytes > options.MaxOutputBytes))
        {
            throw new FormatException($"it may not send '{Printable.Of(entry.Path)}'");
        }

        // The agent has only a placeholder for a read-only input.
        _isSkipping = inputs.IsMounted($"{workspace.Root}/{entry.Path}");
        if (!_isSkipping)
        {
            string path = (_tree ??= new TreeWriter(FileCalls.RealPath(workspace.Root)!)).Prepare(entry);
            _file = entry.Kind == Entry.Types.Kind.File ? new IncomingFile(path, entry) : null;
            if (entry.Kind == Entry.Types.Kind.Folder && FileCalls.Stat(path, follow: false) is { IsFolder: true } made)
            {
                // A private folder makes its files private.
                FileCalls.TrySetMode(path, (ushort)(made.Permissions & (entry.Mode | ~GroupAndOthers)));
            }
        }
    }
}
