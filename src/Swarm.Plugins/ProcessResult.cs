using Swarm.Model;

namespace Swarm.Plugins;

/// <summary>The result of running a program.</summary>
/// <param name="End">How it ended.</param>
/// <param name="ExitCode">The exit code, or the number of the signal.</param>
/// <param name="OutputTail">The end of its standard output, at most 64 KiB.</param>
/// <param name="ErrorTail">The end of its standard error, at most 64 KiB, or the reason why it could not start.</param>
public sealed record ProcessResult(ProcessEnd End, int ExitCode, string OutputTail, string ErrorTail)
{
    /// <summary>The resource usage, including that of waited-for children.</summary>
    public ProgramUsage Usage { get; init; } = ProgramUsage.None;

    /// <summary>Whether the standard output file is truncated, because of the size limit or a full disk.</summary>
    public bool IsOutputCut { get; init; }

    /// <summary>
    /// Why it failed although it exited with 0: the stream, pattern and line that matched a failure pattern, or the
    /// output that a background process did not finish.
    /// </summary>
    public string? FailureMatch { get; init; }

    /// <summary>Why it could not start, if that is one of the usual causes.</summary>
    internal StatusCause Cause { get; init; }

    /// <summary>Whether it has handled a batch system's warning signal.</summary>
    internal bool WasWarned { get; init; }

    /// <summary>How long it ran, if another process has measured that.</summary>
    internal TimeSpan RunTime { get; init; }

    /// <summary>How long the result has waited for an agent.</summary>
    internal TimeSpan Age { get; init; }

    /// <summary>The value that a function host has sent in place of a file; empty if the call has none.</summary>
    internal byte[]? Answer { get; init; }
}
