using System.Runtime.CompilerServices;
using System.Text;
using System.Text.RegularExpressions;
using Microsoft.Win32.SafeHandles;

namespace Swarm.Agent.Execution.Spawning;

/// <summary>Finds the first line of a stream that matches a failure pattern. Very long lines are split.</summary>
internal sealed class LineMatcher(IReadOnlyList<string> patterns, string stream)
{
    private const int MaxLineBytes = 1 << 20;
    private const int ChunkBytes = 64 * 1024;
    private const int MaxShown = 300;

    // The elements of a map share one list.
    private static readonly ConditionalWeakTable<IReadOnlyList<string>, Regex[]> s_compiled = [];

    private readonly Regex[] _patterns = s_compiled.GetValue(
        patterns,
        all => [.. all.Select(one => new Regex(one, RegexOptions.NonBacktracking | RegexOptions.CultureInvariant))]);

    private readonly List<byte> _line = [];
    private string? _found;

    private bool IsSearching => _found is null && _patterns.Length > 0;

    /// <summary>Takes the next bytes of the stream.</summary>
    internal void Add(ReadOnlySpan<byte> bytes)
    {
        while (IsSearching && !bytes.IsEmpty)
        {
            int end = bytes.IndexOf((byte)'\n');
            _line.AddRange(end < 0 ? bytes : bytes[..end]);
            bytes = end < 0 ? [] : bytes[(end + 1)..];
            if (end >= 0 || _line.Count >= MaxLineBytes)
            {
                Check();
            }
        }
    }

    /// <summary>Takes all of a file.</summary>
    internal void Add(SafeFileHandle file, CancellationToken cancellationToken)
    {
        byte[] chunk = new byte[IsSearching ? ChunkBytes : 0];
        long offset = 0;
        while (IsSearching && RandomAccess.Read(file, chunk, offset) is > 0 and int count)
        {
            cancellationToken.ThrowIfCancellationRequested();
            Add(chunk.AsSpan(0, count));
            offset += count;
        }
    }

    /// <summary>Ends the stream, and says which line matched which pattern; null if none did.</summary>
    internal string? Finish()
    {
        if (IsSearching && _line.Count > 0)
        {
            Check();
        }

        return _found;
    }

    private void Check()
    {
        string line = Encoding.UTF8.GetString(System.Runtime.InteropServices.CollectionsMarshal.AsSpan(_line))
            .TrimEnd('\r');
        _line.Clear();
        if (Array.Find(_patterns, pattern => pattern.IsMatch(line)) is { } matched)
        {
            _found = $"{stream} matches the failure pattern '{Printable.Of(matched.ToString())}':\n"
                + Printable.Of(line, MaxShown);
        }
    }
}
