using System.Text;
using Microsoft.Win32.SafeHandles;

namespace Swarm.Plugins.Program;

/// <summary>Reads a running program's responses incrementally from its log, each line once.</summary>
internal sealed class ProgramResponseReader(string path)
{
    // Longer lines are ignored.
    private const int MaxLineBytes = 64 << 10;

    private readonly byte[] _buffer = new byte[MaxLineBytes];
    private long _readBytes;

    /// <summary>Whether a line started like JSON but could not be parsed, so a response may have been missed.</summary>
    internal bool HasMalformedLine { get; private set; }

    /// <summary>The responses written since the last call.</summary>
    internal IReadOnlyList<ProgramResponse> Next()
    {
        List<ProgramResponse> answers = [];
        try
        {
            using SafeFileHandle log = File.OpenHandle(path, share: FileShare.ReadWrite | FileShare.Delete);
            while (NextPart(log) is { } lines)
            {
                foreach (string line in lines.Split('\n'))
                {
                    ProgramResponse? answer = ProgramResponse.Read(line);
                    HasMalformedLine |= answer is null && line.StartsWith('{');
                    answers.AddRange(answer is null ? [] : [answer]);
                }
            }
        }
        catch (IOException)
        {
            // The program has printed nothing yet, or its log is gone; it keeps running either way.
        }

        return answers;
    }

    // Null when no whole line is left.
    private string? NextPart(SafeFileHandle log)
    {
        int count = RandomAccess.Read(log, _buffer, _readBytes);
        int end = _buffer.AsSpan(0, count).LastIndexOf((byte)'\n') + 1;
        if (end == 0 && count < _buffer.Length)
        {
            return null;
        }

        _readBytes += end == 0 ? count : end;
        return Encoding.UTF8.GetString(_buffer, 0, end);
    }
}
