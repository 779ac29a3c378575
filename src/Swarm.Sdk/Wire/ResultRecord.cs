using System.Collections.Concurrent;
using System.Text.Json;

namespace Swarm.Sdk.Wire;

/// <summary>
/// The file in a results folder that says which run saved each file there. It has one JSON object on each line, and
/// the last line for a path counts. Paths are relative, so the folder can be moved.
/// </summary>
/// <remarks>
/// Downloads share it under a file lock. A file without a valid line counts as the user's, so damage loses no data.
/// </remarks>
internal sealed class ResultRecord(ResultFolder folder, TimeProvider time)
{
    /// <summary>The record's name. Agents leave such names out of input folders.</summary>
    internal const string FileName = ".swarm-results";

    private static readonly TimeSpan s_lockTimeout = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan s_lockPoll = TimeSpan.FromMilliseconds(10);

    private readonly Lock _lock = new();
    private readonly ConcurrentDictionary<string, SavedResult> _files = [];
    private string? _failure;
    private bool _isDamaged;

    internal IEnumerable<SavedResult> Files => _files.Values;

    /// <summary>The warning that the record could not be kept or was damaged, if that is so.</summary>
    internal IEnumerable<string> Warnings => _failure is not null ?
    [
        $"'{folder.PathOf(FileName)}' cannot be updated ({_failure.TrimEnd('.')}), so later downloads will not know "
            + "which run saved these results; make it a writable file",
    ] : !_isDamaged ? [] :
    [
        $"'{folder.PathOf(FileName)}' was damaged, so the folder may hold results of other runs that are not named "
            + "here; for this run's alone, use 'swarm data get' with an empty folder",
    ];

    /// <summary>Whether another process has locked the file, on Linux, macOS or Windows.</summary>
    internal static bool IsLocked(IOException failure) => failure.HResult is 11 or 35 or unchecked((int)0x80070020);

    internal SavedResult? Find(string path) => _files.GetValueOrDefault(path);

    /// <summary>The files that a folder's record lists, read without waiting for a download.</summary>
    /// <exception cref="IOException">It cannot be read now.</exception>
    internal static SavedResult[] Peek(string folder) => Path.Combine(folder, FileName) is var path && File.Exists(path)
        ? [.. File.ReadLines(path).Select(Parse).OfType<SavedResult>()] : [];

    /// <summary>Reads it, with what other downloads have added.</summary>
    internal Task ReadAsync(CancellationToken cancellationToken) =>
        UseAsync(FileMode.Open, FileAccess.Read, stream => Load(stream), cancellationToken);

    /// <summary>Adds files before they get their names, so that a crash leaves none of them unrecorded.</summary>
    internal Task AddAsync(IReadOnlyList<SavedResult> files, CancellationToken cancellationToken)
    {
        foreach (SavedResult file in files)
        {
            _files[file.Path] = file;
        }

        return files.Count == 0 ? Task.CompletedTask
            : UseAsync(FileMode.OpenOrCreate, FileAccess.ReadWrite, stream => Append(stream, files), cancellationToken);
    }

    /// <summary>Reads it, and removes the lines that are superseded or damaged, or whose files are gone.</summary>
    /// <param name="mayForget">False for a file that another download may be about to rename.</param>
    /// <param name="cancellationToken">Cancels the wait for the lock.</param>
    internal Task CompactAsync(Func<SavedResult, bool> mayForget, CancellationToken cancellationToken)
    {
        return UseAsync(FileMode.Open, FileAccess.ReadWrite, Compact, cancellationToken);

        void Compact(FileStream stream)
        {
            int lines = Load(stream);
            SavedResult[] kept = [.. Files.Where(file => !mayForget(file) || File.Exists(folder.PathOf(file.Path)))];
            if (kept.Length != lines)
            {
                stream.Position = 0;
                Write(stream, kept.OrderBy(file => file.Path, StringComparer.Ordinal));
                stream.SetLength(stream.Position);
            }
        }
    }

    private static void Append(FileStream stream, IEnumerable<SavedResult> files)
    {
        // A crash or a full disk may have left half a line.
        stream.Position = Math.Max(0, stream.Length - 1);
        if (stream.ReadByte() is not (-1 or '\n'))
        {
            stream.WriteByte((byte)'\n');
        }

        Write(stream, files);
    }

    private static void Write(FileStream stream, IEnumerable<SavedResult> files)
    {
        using MemoryStream lines = new();
        foreach (SavedResult file in files)
        {
            JsonSerializer.Serialize(lines, file, SavedResultJson.Default.SavedResult);
            lines.WriteByte((byte)'\n');
        }

        lines.WriteTo(stream);
    }

    // The folder may come from someone else, so a path must not lead out of it.
    private static SavedResult? Parse(string line)
    {
        try
        {
            return JsonSerializer.Deserialize(line, SavedResultJson.Default.SavedResult) is { } file
                && RefPath.IsPlain(file.Path) && Digest.TryParse(file.Sha256, out _) ? file : null;
        }
        catch (JsonException)
        {
            return null;
        }
    }

    // Returns the number of lines.
    private int Load(FileStream stream)
    {
        using StreamReader reader = new(stream, leaveOpen: true);
        int lines = 0;
        for (; reader.ReadLine() is { } line; lines++)
        {
            if (Parse(line) is { } file)
            {
                _files[file.Path] = file;
            }
            else
            {
                _isDamaged |= !string.IsNullOrWhiteSpace(line);
            }
        }

        return lines;
    }

    private async Task UseAsync(
        FileMode mode, FileAccess access, Action<FileStream> use, CancellationToken cancellationToken)
    {
        FileInfo file = new(folder.PathOf(FileName));
        _failure ??= file.LinkTarget is null ? null : "it is a link";
        long began = time.GetTimestamp();
        while (_failure is null && (mode != FileMode.Open || file.Exists))
        {
            try
            {
                lock (_lock)
                {
                    using FileStream stream =
                        file.Open(mode, access, access == FileAccess.Read ? FileShare.Read : FileShare.None);
                    use(stream);
                    return;
                }
            }
            catch (IOException locked) when (IsLocked(locked) && time.GetElapsedTime(began) < s_lockTimeout)
            {
                await Task.Delay(s_lockPoll, time, cancellationToken).ConfigureAwait(false);
            }
            catch (Exception refused) when (refused is IOException or UnauthorizedAccessException)
            {
                _failure = refused.Message;
            }
        }
    }
}
