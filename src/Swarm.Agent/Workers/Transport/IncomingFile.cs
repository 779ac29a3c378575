using Microsoft.Win32.SafeHandles;
using Swarm.Protocol.WorkerLink;

namespace Swarm.Agent.Workers.Transport;

/// <summary>A new file whose content arrives in pieces.</summary>
internal sealed class IncomingFile(string path, Entry entry) : IDisposable
{
    private readonly SafeFileHandle _file = File.OpenHandle(path, FileMode.CreateNew, FileAccess.Write);

    internal string Path => path;

    internal Entry Entry => entry;

    internal long WrittenBytes { get; private set; }

    /// <returns>Whether the file is complete.</returns>
    /// <exception cref="FormatException">It is longer than its entry says.</exception>
    internal bool Append(ReadOnlySpan<byte> content)
    {
        if (WrittenBytes + content.Length > entry.SizeBytes)
        {
            throw new FormatException($"'{Printable.Of(entry.Path)}' is longer than announced");
        }

        RandomAccess.Write(_file, content, WrittenBytes);
        return (WrittenBytes += content.Length) == entry.SizeBytes;
    }

    public void Dispose() => _file.Dispose();
}
