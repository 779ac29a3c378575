namespace Swarm.Sdk.Functions.Hosting;

/// <summary>Takes a call's value for the answer of a warm host, and writes a large one to its file.</summary>
internal sealed class AnswerStream : MemoryStream
{
    private FileStream? _file;

    /// <summary>The path of the file; empty until a value is written.</summary>
    internal string Path { get; set; } = "";

    /// <summary>The message for the host's starter: 0, or 1 with the length and the bytes of the value.</summary>
    internal byte[] Answer =>
        _file is not null ? [0] : [1, .. BitConverter.GetBytes((ushort)ToArray().Length), .. ToArray()];

    /// <summary>Writes a value that it still holds to the file, because the host ends without an answer.</summary>
    internal void Spill()
    {
        if (_file is null && Path.Length > 0)
        {
            File.WriteAllBytes(Path, ToArray());
        }
    }

    public override void Write(ReadOnlySpan<byte> buffer)
    {
        if (_file is null && Length + buffer.Length <= LoggedValues.MaxBytes)
        {
            base.Write(buffer.ToArray(), 0, buffer.Length);
            return;
        }

        if (_file is null)
        {
            WriteTo(_file = File.Create(Path, 1 << 16));
        }

        _file.Write(buffer);
    }

    public override void Write(byte[] buffer, int offset, int count) => Write(buffer.AsSpan(offset, count));

    public override void WriteByte(byte value) => Write([value]);

    protected override void Dispose(bool disposing)
    {
        _file?.Dispose();
        base.Dispose(disposing);
    }
}
