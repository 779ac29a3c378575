using Microsoft.Win32.SafeHandles;
using Swarm.Agent.Execution.Processes;
using Swarm.Agent.Execution.Spawning;
using Swarm.Agent.Platform;
using Swarm.Agent.Storage.Workspaces;
using Swarm.Plugins;
using Swarm.Plugins.Shell;

namespace Swarm.Agent.Execution.Executors;

/// <summary>Checks the streams of a program that ran elsewhere, such as in a batch job, after it has ended.</summary>
internal static class JobStreams
{
    private const int MaxLines = 5;
    private const int MaxLineLength = 300;

    /// <summary>The outcome, failed if a line matches a failure pattern, and with the end of a stderr file.</summary>
    internal static PluginOutcome Check(PluginOutcome outcome, Workspace workspace, long maxLogBytes)
    {
        ActivitySpec spec = workspace.Order.Spec;
        if (!outcome.IsDone)
        {
            using SafeFileHandle? error = spec.StandardError is { } name ? OpenOutput(workspace, name) : null;
            string[] lines = error is null ? []
                : ProgramStreams.TailOf(error).Split('\n', StringSplitOptions.RemoveEmptyEntries);
            string tail = string.Join('\n', lines.TakeLast(MaxLines).Select(line => Printable.Of(line, MaxLineLength)));
            return tail.Length == 0 ? outcome : outcome with
            {
                Message = $"{outcome.Message}\nstderr ends:\n{tail}",
                Facts = outcome.Facts.WithOutput(tail),
            };
        }

        string? why = spec.FailurePatterns.Count == 0 ? null
            : Search("stderr", spec.StandardError, workspace.ErrorLog)
                ?? Search("stdout", spec.StandardOutput, workspace.OutputLog);
        return why is null ? outcome : ProcessOutcome.DescribeMatch(why) with
        {
            Usage = outcome.Usage,
            Ran = outcome.Ran,
        };

        string? Search(string stream, string? name, string log)
        {
            using SafeFileHandle? file = name is null ? Open(log) : OpenOutput(workspace, name);
            if (file is null)
            {
                return null;
            }

            LineMatcher lines = new(spec.FailurePatterns, stream);
            lines.Add(file, CancellationToken.None);
            return lines.Finish() ?? (name is null && RandomAccess.GetLength(file) >= maxLogBytes
                ? $"{stream} is longer than execution.maxLogBytes, so it cannot be checked for failure patterns; send "
                    + "it to a file with .Stdout(...) or .Stderr(...)"
                : null);
        }
    }

    /// <summary>Opens a file of the working directory, where the program may have left a link or a pipe.</summary>
    internal static SafeFileHandle? OpenOutput(Workspace workspace, string name) =>
        FileCalls.RealPath(workspace.PathOf(name)) is { } path && FileCalls.RealPath(workspace.AgentDir) is { } view
            && RefPath.IsWithin(path, view) ? Open(path) : null;

    internal static SafeFileHandle? Open(string path) => FileCalls.Stat(path, follow: false) is { IsFile: true }
        ? File.OpenHandle(path, share: FileShare.ReadWrite | FileShare.Delete) : null;
}
