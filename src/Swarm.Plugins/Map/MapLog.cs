using System.Text;

namespace Swarm.Plugins.Map;

/// <summary>
/// One of a map's two logs. Each element's output is appended when it ends, from the tail that its result carries, so
/// an element needs no file and a silent map creates none.
/// </summary>
internal sealed class MapLog(string path, long maxBytes) : IDisposable
{
    // A tail of this size has lost its beginning.
    private const int TailBytes = 64 << 10;

    private readonly Lock _gate = new();
    private FileStream? _file;
    private long _room;

    /// <inheritdoc/>
    public void Dispose() => _file?.Dispose();

    internal void Append(int element, string tail)
    {
        if (tail.Length == 0)
        {
            return;
        }

        string cut = Encoding.UTF8.GetByteCount(tail) < TailBytes
            ? "" : $"[swarm: only the end of the output of element {element} is kept]\n";
        byte[] bytes = Encoding.UTF8.GetBytes($"{cut}{tail}{(tail.EndsWith('\n') ? "" : "\n")}");
        lock (_gate)
        {
            try
            {
                Write(bytes);
            }
            catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
            {
                // Losing the log must not fail the element.
            }
        }
    }

    private void Write(byte[] bytes)
    {
        if (_file is null)
        {
            // An earlier process of the agent may have begun it.
            Directory.CreateDirectory(Path.GetDirectoryName(path)!);
            _file = new FileStream(path, FileMode.Append, FileAccess.Write, FileShare.ReadWrite | FileShare.Delete, 0);
            _room = maxBytes - _file.Length;
        }

        if (_room < 0)
        {
            return;
        }

        _file.Write(bytes, 0, (int)Math.Min(bytes.Length, _room));
        _room -= bytes.Length;
        if (_room < 0)
        {
            _file.Write(Encoding.UTF8.GetBytes($"\n[swarm: cut after {maxBytes} bytes]\n"));
        }
    }
}
