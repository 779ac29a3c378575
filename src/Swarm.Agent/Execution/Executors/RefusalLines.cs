using System.Text;
using System.Text.RegularExpressions;
using Microsoft.Win32.SafeHandles;
using Swarm.Agent.Execution.Processes;
using Swarm.Plugins;

namespace Swarm.Agent.Execution.Executors;

/// <summary>Collects the lines in which the programs of an attempt say that a write was refused.</summary>
internal sealed partial class RefusalLines
{
    internal const string Pattern = "permission denied|read-only file|other link|resource busy|cross-device";

    private const int MaxLines = 200;
    private const int ContextLength = 1000;
    private const int ChunkBytes = 32 << 10;
    private const long MaxSearchedBytes = 256 << 20;

    private readonly HashSet<string> _lines = new(StringComparer.Ordinal);

    /// <summary>The first distinct ones. Read them after the programs have ended.</summary>
    internal IEnumerable<string> All => _lines;

    /// <summary>Adds the lines of programs that have no log, such as the elements of a map.</summary>
    internal IProcessRunner Watch(IProcessRunner programs) => new Watcher(programs, this);

    /// <summary>Adds the lines of a log, if it can be read.</summary>
    internal void Search(Func<SafeFileHandle?> open)
    {
        try
        {
            using SafeFileHandle? log = open();
            if (log is null)
            {
                return;
            }

            // The chunks overlap, so that one of them has the whole line.
            byte[] chunk = new byte[ChunkBytes + ContextLength];
            Add(ProgramStreams.TailOf(log));
            for (long at = 0, end = Math.Min(RandomAccess.GetLength(log), MaxSearchedBytes); at < end; at += ChunkBytes)
            {
                Add(Encoding.UTF8.GetString(chunk, 0, RandomAccess.Read(log, chunk, at)));
            }
        }
        catch (Exception unreadable) when (unreadable is IOException or UnauthorizedAccessException)
        {
            // The program may have closed it to the agent.
        }
    }

    [GeneratedRegex(Pattern, RegexOptions.IgnoreCase)]
    private static partial Regex Refusal();

    private void Add(string text)
    {
        if (_lines.Count < MaxLines && Refusal().IsMatch(text))
        {
            lock (_lines)
            {
                _lines.UnionWith(text.Split('\n', '\0').Where(line => Refusal().IsMatch(line)).Take(MaxLines));
            }
        }
    }

    private sealed class Watcher(IProcessRunner programs, RefusalLines lines) : IProcessRunner
    {
        public async ValueTask<ProcessResult> RunAsync(ProcessSpec process, CancellationToken cancellationToken)
        {
            ProcessResult result = await programs.RunAsync(process, cancellationToken);
            lines.Add(result.ErrorTail);
            lines.Add(result.OutputTail);
            return result;
        }
    }
}
