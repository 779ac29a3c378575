using System.Buffers;
using System.Text;
using Microsoft.Win32.SafeHandles;

namespace Swarm.Agent.Execution.Spawning;

/// <summary>
/// The log of one stream of a program, up to a limit. Failing to write it must not fail the program, so output waits in
/// memory until the disk has room again.
/// </summary>
internal sealed class LogFile(string path, long capBytes) : IDisposable
{
    private const int MaxWaitingBytes = 1 << 20;
    private const int KeptOnFullDiskBytes = 1 << 20;

    private readonly long _capBytes = capBytes;
    private ArrayBufferWriter<byte>? _waiting;
    private SafeFileHandle? _file;
    private long _written;
    private long _room = capBytes;
    private string? _refusal;

    /// <summary>Whether the file is missing some output.</summary>
    internal bool IsCut => _room < 0 || Failure is not null;

    /// <summary>Why output within the limit is missing; null if none is.</summary>
    internal string? Failure { get => _refusal ?? field; private set; }

    private static ReadOnlySpan<byte> Gap => "\n[swarm: cut here, because the disk had no room for the whole log]\n"u8;

    /// <inheritdoc/>
    public void Dispose()
    {
        if (!TryCatchUp())
        {
            GiveSpaceBack();
        }

        _waiting = null;
        _file?.Dispose();
    }

    internal void Append(ReadOnlySpan<byte> bytes)
    {
        if (_room < 0)
        {
            return;
        }

        Add(bytes[..(int)Math.Min(bytes.Length, _room)]);
        if ((_room -= bytes.Length) < 0)
        {
            Add(Failure is null ? Encoding.UTF8.GetBytes($"\n[swarm: cut after {_capBytes} bytes]\n") : Gap);
        }
    }

    private void Add(ReadOnlySpan<byte> bytes)
    {
        if (TryCatchUp() && TryWrite(bytes))
        {
            return;
        }

        (_waiting ??= new()).Write(bytes);
        if (_waiting.WrittenCount > MaxWaitingBytes)
        {
            GiveSpaceBack();
        }
    }

    // Logs stay until their campaign is deleted, so one that has filled the disk would fail all later work.
    private void GiveSpaceBack()
    {
        Failure = _refusal;
        _waiting!.ResetWrittenCount();
        _waiting.Write(Gap);
        if (_written > KeptOnFullDiskBytes)
        {
            _room = Math.Min(_room, _written / 4);
            _written = KeptOnFullDiskBytes;
        }

        try
        {
            if (_file is not null)
            {
                RandomAccess.SetLength(_file, _written);
            }
        }
        catch (IOException)
        {
            // The failure is already noted.
        }

        TryCatchUp();
    }

    private bool TryCatchUp()
    {
        if (_waiting is not null && TryWrite(_waiting.WrittenSpan))
        {
            (_waiting, _refusal) = (null, null);
        }

        return _waiting is null;
    }

    private bool TryWrite(ReadOnlySpan<byte> bytes)
    {
        try
        {
            if (_file is null)
            {
                Directory.CreateDirectory(Path.GetDirectoryName(Path.GetFullPath(path))!);
                _file =
                    File.OpenHandle(path, FileMode.Create, FileAccess.Write, FileShare.ReadWrite | FileShare.Delete);
            }

            RandomAccess.Write(_file, bytes, _written);
            _written += bytes.Length;
            return true;
        }
        catch (Exception full) when (full is IOException or UnauthorizedAccessException)
        {
            _refusal = full.Message;
            return false;
        }
    }
}
