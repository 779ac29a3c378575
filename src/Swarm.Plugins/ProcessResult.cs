using Swarm.Model;

namespace Swarm.Plugins;

/// <summary>How a program ended.</summary>
/// <param name="End">In which way.</param>
/// <param name="ExitCode">The exit code, or the number of the signal.</param>
/// <param name="OutputTail">The last of its standard output, at most 64 KiB.</param>
/// <param name="ErrorTail">
/// The last of its standard error, at most 64 KiB; why it could not start, if it could not.
/// </param>
public sealed record ProcessResult(ProcessEnd End, int ExitCode, string OutputTail, string ErrorTail)
{
    /// <summary>What it used, with all that it started and waited for.</summary>
    public ProgramUsage Usage { get; init; } = ProgramUsage.None;

    /// <summary>
    /// Whether the file for its standard output lacks some of it: it was longer than is kept, or the disk was full.
    /// </summary>
    public bool IsOutputCut { get; init; }

    /// <summary>If it exited with 0 and a line matched a failure pattern: the stream, pattern and line.</summary>
    public string? FailureMatch { get; init; }
}
