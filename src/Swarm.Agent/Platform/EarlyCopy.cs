namespace Swarm.Agent.Platform;

/// <summary>A copy of a file that is still being written. It is deleted unless finished. Not thread-safe.</summary>
internal sealed class EarlyCopy : IDisposable
{
    private readonly string _path;
    private readonly FileStream _file;
    private long _sizeBytes;

    /// <exception cref="IOException">It cannot be created.</exception>
    internal EarlyCopy(string path)
    {
        _path = path;
        _file = new FileStream(path, new FileStreamOptions
        {
            Mode = FileMode.CreateNew,
            Access = FileAccess.Write,
            BufferSize = 0,
            UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite,
        });
    }

    /// <summary>How many of its first bytes are known to equal those of the complete file.</summary>
    internal long ConfirmedBytes { get; set; }

    /// <summary>Adds the next chunk; false if the disk refuses it.</summary>
    internal bool TryAppend(ReadOnlySpan<byte> chunk)
    {
        try
        {
            LogReserve.RequireRoom(_path, chunk.Length);
            SparseFile.Append(_file.SafeFileHandle, chunk, _sizeBytes);
            _sizeBytes += chunk.Length;
            return true;
        }
        catch (IOException)
        {
            return false;
        }
    }

    /// <summary>Takes all that is not confirmed from the complete file, and renames the copy.</summary>
    /// <exception cref="IOException">The disk is full.</exception>
    internal async Task FinishAsync(string source, string target, CancellationToken cancellationToken)
    {
        await using FileStream from = new(source, FileMode.Open, FileAccess.Read, FileShare.Read, bufferSize: 0);
        _file.SetLength(ConfirmedBytes);
        LogReserve.RequireRoom(_path, from.Length - ConfirmedBytes);
        await ChunkedCopy.CopyRestAsync(from.SafeFileHandle, _file.SafeFileHandle, ConfirmedBytes, cancellationToken);
        await _file.DisposeAsync();
        File.Move(_path, target);
    }

    public void Dispose()
    {
        _file.Dispose();
        FileCalls.TryDelete(_path);
    }
}
