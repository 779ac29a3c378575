using System.Text;
using Microsoft.Win32.SafeHandles;
using Swarm.Agent.Execution.Spawning;
using Swarm.Agent.Platform;
using Swarm.Plugins;

namespace Swarm.Agent.Execution.Processes;

/// <summary>The files for a program's standard output and error, and the search for failure patterns.</summary>
/// <remarks>
/// The program writes to the files itself, so the cap for logs does not apply. The agent reads them by the handles that
/// it opened: a link that the program leaves under their names is never followed.
/// </remarks>
internal sealed class ProgramStreams(ProcessSpec process) : IDisposable
{
    private const int TailBytes = 4096;

    /// <summary>The descriptor for standard input; null for the file that the program names.</summary>
    internal int? Input { get; init; }

    /// <summary>The file for standard output; null for a pipe.</summary>
    internal SafeFileHandle? Output { get; private set; }

    /// <summary>The file for standard error; null for a pipe.</summary>
    internal SafeFileHandle? Error { get; private set; }

    /// <summary>Searches standard output; null without patterns.</summary>
    internal LineMatcher? OutputLines { get; } = MatcherOf(process, "stdout");

    /// <summary>Searches standard error; null without patterns.</summary>
    internal LineMatcher? ErrorLines { get; } = MatcherOf(process, "stderr");

    /// <summary>The last bytes of a file as text.</summary>
    internal static string TailOf(SafeFileHandle file)
    {
        long length = RandomAccess.GetLength(file);
        byte[] tail = new byte[Math.Min(length, TailBytes)];
        return Encoding.UTF8.GetString(tail, 0, RandomAccess.Read(file, tail, length - tail.Length));
    }

    /// <summary>Creates the files.</summary>
    /// <exception cref="IOException">A file cannot be created.</exception>
    internal void Open()
    {
        Output = Create(process.OutputFile);
        Error = process.ErrorFile == process.OutputFile ? Output : Create(process.ErrorFile);
    }

    /// <summary>Adds to the result of the ended program what its files contain, and a line that matched.</summary>
    internal ProcessResult Complete(ProcessResult result, CancellationToken cancellationToken)
    {
        if (result is not { End: ProcessEnd.Exited, ExitCode: 0 })
        {
            // Standard output in a file of its own is data, which does not belong in a message.
            return Error is null ? result : result with { ErrorTail = TailOf(Error) };
        }

        string? match = Search(ErrorLines, Error == Output ? null : Error) ?? Search(OutputLines, Output);
        return match is null ? result : result with { FailureMatch = match };

        string? Search(LineMatcher? lines, SafeFileHandle? file)
        {
            if (file is not null)
            {
                lines?.Add(file, cancellationToken);
            }

            return lines?.Finish();
        }
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        Output?.Dispose();
        Error?.Dispose();
    }

    private static LineMatcher? MatcherOf(ProcessSpec process, string stream) =>
        process.FailurePatterns.Count == 0 ? null : new LineMatcher(process.FailurePatterns, stream);

    private SafeFileHandle? Create(string? name)
    {
        if (name is null)
        {
            return null;
        }

        // The existing file may be a link to stored content.
        string path = SafePath.Prepare(process.WorkingDirectory, name);
        File.Delete(path);
        return File.OpenHandle(path, FileMode.CreateNew, FileAccess.ReadWrite, FileShare.ReadWrite | FileShare.Delete);
    }
}
