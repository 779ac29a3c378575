using System.Text;
using Swarm.Agent.Platform;
using Swarm.Agent.Storage.Workspaces;
using Swarm.Plugins;

namespace Swarm.Agent.Execution.Isolation;

/// <summary>
/// Wraps the programs of batch jobs in the requested sandbox or container, using a script in the workspace that runs on
/// the cluster's nodes.
/// </summary>
/// <remarks>
/// This script and the job's own run outside the isolation, once per element. The programs can write only to the
/// <see cref="Workspace.WorkFolders"/> next to them.
/// </remarks>
internal static class JobEnclosure
{
    private const string ScriptFile = "enclosure";
    private const string FailureFile = "enclosure-failed";

    // The exit code that podman uses for its own failures.
    private const int Failed = 125;
    private const int MaxReasonLength = 300;
    private const int MaxFailureBytes = 4096;

    /// <summary>Writes the script, whose <paramref name="lines"/> run its arguments as a program.</summary>
    /// <returns>The command prefix that runs a program through the script.</returns>
    /// <exception cref="SwarmException">The disk is full.</exception>
    internal static IReadOnlyList<string> Write(Workspace workspace, string lines)
    {
        string path = Path.Combine(workspace.Root, ScriptFile);
        try
        {
            File.WriteAllText(path, $$"""
                fail() {
                  read -r host </proc/sys/kernel/hostname
                  printf '%s %s\n' "$1" "$host: $2" >{{Quote(Path.Combine(workspace.Root, FailureFile))}}."$host.$$"
                  exit {{Failed}}
                }
                {{lines}}

                """);
        }
        catch (IOException failure)
        {
            throw DiskFailure.Of(failure, path);
        }

        return ["/bin/sh", path];
    }

    /// <summary>
    /// Replaces the outcome if the wrapper script itself failed, which otherwise looks like a failure of the program.
    /// </summary>
    internal static PluginOutcome Explain(PluginOutcome outcome, Workspace workspace)
    {
        if (outcome.Code != ErrorCode.ExitCode
            || ReadNotes(Path.Combine(workspace.Root, FailureFile), MaxFailureBytes).FirstOrDefault()
                is not { } failure)
        {
            return outcome;
        }

        // An unisolated program could write this file too, so allow only error codes that it could cause anyway.
        string[] fields = failure.Split(' ', 2);
        ErrorCode code = fields[0] == nameof(ErrorCode.OutOfMemory) ? ErrorCode.OutOfMemory : ErrorCode.CannotStart;
        string why = Printable.Of(fields[^1].Trim(), MaxReasonLength);
        return outcome with
        {
            Code = code,
            Message = outcome.Facts is { ExitCode: Failed, IsOfPart: false, Output: var output }
                ? why + (output.Length > 0 ? $"; stderr ends:\n{output}" : "") : $"{why}; {outcome.Message}",
            Facts = StatusFacts.None.WithOutput(why).WithOutput(outcome.Facts.Output),
        };
    }

    /// <summary>
    /// The start of each nonempty file whose path has this prefix. Each run of the script writes its own, because
    /// writes from several hosts to one file are not atomic on NFS.
    /// </summary>
    internal static IEnumerable<string> ReadNotes(string prefix, int maxBytes)
    {
        string folder = Path.GetDirectoryName(prefix)!;
        string[] paths = Directory.Exists(folder) ? Directory.GetFiles(folder, $"{Path.GetFileName(prefix)}*") : [];
        return paths.Order(StringComparer.Ordinal).Select(path => ReadNote(path, maxBytes) ?? "")
            .Where(note => note.Length > 0);
    }

    private static string? ReadNote(string path, int maxBytes)
    {
        // A link could expose the agent's private files, and a pipe would block the read.
        if (FileCalls.Stat(path, follow: false) is not { IsFile: true })
        {
            return null;
        }

        using FileStream file = File.OpenRead(path);
        byte[] bytes = new byte[Math.Min(file.Length, maxBytes)];
        return Encoding.UTF8.GetString(bytes, 0, file.ReadAtLeast(bytes, bytes.Length, throwOnEndOfStream: false));
    }

    /// <summary>Quotes arguments for a POSIX shell.</summary>
    internal static string Quote(params IEnumerable<string> words) => string.Join(
        ' ', words.Select(word => $"'{word.Replace("'", "'\\''", StringComparison.Ordinal)}'"));
}
