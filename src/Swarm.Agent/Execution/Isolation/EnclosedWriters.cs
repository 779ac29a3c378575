using System.Text.RegularExpressions;
using Swarm.Agent.Storage.Workspaces;
using Swarm.Plugins;
using Swarm.Plugins.Batch;

namespace Swarm.Agent.Execution.Isolation;

/// <summary>
/// Waits inside a container, or the sandbox of a batch job, for processes that outlive their program and still write an
/// output, or still save their state after a signal. They are killed when the first process ends, so a shell takes that
/// place and runs the program.
/// </summary>
/// <remarks>An image may have few tools. Without <c>ls</c>, every open file counts as an output.</remarks>
internal static partial class EnclosedWriters
{
    /// <summary>A program that succeeds if the shell exists in an image.</summary>
    internal static readonly IReadOnlyList<string> Probe = [Shell, "-c", ":"];

    private const string Shell = "/bin/sh";
    private const int MinWaitSeconds = 60;

    private const string Run = JobSignals.Functions + JobSignals.FindInNamespace + JobSignals.RunArguments;

    /// <summary>Whether a command is the shell that forwards signals, which ends when its program is killed.</summary>
    internal static bool Wraps(ProcessSpec process) =>
        process.Arguments is ["-c", { } script, ..] && script.Contains(Run, StringComparison.Ordinal);

    /// <summary>The words to put before a program; none if the attempt has neither outputs nor a checkpoint.</summary>
    internal static IReadOnlyList<string> PrefixOf(Workspace workspace)
    {
        // The enclosure may reach the workspace by another real path, so only the end of a path is compared.
        string workspaces = Path.GetDirectoryName(workspace.Root)!;
        string Tail(string path) => "*/" + JobEnclosure.Quote(Path.GetRelativePath(workspaces, path));
        ActivitySpec spec = workspace.Order.Spec;
        string[] outputs =
        [
            .. workspace.Outputs.Select(place => Tail(place.WorkPath)),
            .. spec.OutputPatterns.Select(pattern => $"{Tail(workspace.OutputDir)}/{PatternOf(pattern.Glob)}"),
        ];
        string streams = (spec.StandardOutput is null ? "" : "1 ") + (spec.StandardError is null ? "" : "2");
        string mark = Path.Combine(workspace.WorkingDir, JobWriters.KilledMark);
        string script =
            outputs.Length > 0 ? ScriptOf(outputs, streams, mark, MinWaitSeconds) : $"{Run}exit $swarm_code";
        return outputs.Length == 0 && spec.Checkpoint is null ? [] : [Shell, "-c", script, "swarm"];
    }

    /// <summary>
    /// The lines that begin the enclosure script of a job in a container. Only the node can find out whether the image
    /// has the shell, which it does by calling the script once more. A container that shares the node's processes
    /// kills none when it ends, and would find those of others.
    /// </summary>
    internal static string ForJob(Workspace workspace)
    {
        string found = JobEnclosure.Quote(Path.Combine(workspace.Root, "enclosure-shell"));
        return PrefixOf(workspace) is not [_, ..] prefix ? "" : $$"""
            if [ -z "$swarm_probing${{MpiRanks.SharesNode}}" ] && { [ -e {{found}} ] ||
              swarm_probing=yes /bin/sh "$0" {{JobEnclosure.Quote(Probe)}} </dev/null >/dev/null 2>&1; }; then
              : >{{found}}
              set -- {{JobEnclosure.Quote(prefix)}} "$@"
            fi

            """;
    }

    /// <summary>The script that runs its arguments, and waits as <c>BackgroundWriters</c> does.</summary>
    /// <param name="outputs">Shell patterns for the paths of the outputs.</param>
    /// <param name="streams">The descriptors of the standard streams that are outputs.</param>
    /// <param name="mark">The folder to make if processes are left.</param>
    /// <param name="minWaitSeconds">The least time that writers get.</param>
    internal static string ScriptOf(
        IEnumerable<string> outputs, string streams, string mark, int minWaitSeconds) => $$"""
        swarm_clock() { swarm_now=0.0; read -r swarm_now _ 2>/dev/null </proc/uptime; swarm_now=${swarm_now%.*}; }
        swarm_writes() {
          command -v ls >/dev/null || return 0
          QUOTING_STYLE=literal ls -l "$@" 2>/dev/null | {
            while read -r line; do
              case $line in l?w*) ;; *) continue ;; esac
              case $line in {{string.Join('|', outputs.Select(one => $"{one}|{one}/*"))}}) exit 0 ;; esac
            done
            exit 1
          }
        }
        swarm_drains() {
          [ -p $1 ] || return 1
          for other in /proc/[0-9]*/fd/*; do
            [ ${other##*/} != 0 ] && [ $other -ef $1 ] && return 1
          done
          return 0
        }
        swarm_give_up() { mkdir {{JobEnclosure.Quote(mark)}} 2>/dev/null; exit 0; }
        swarm_look() {
          swarm_left= swarm_writing= swarm_streamed= swarm_draining= swarm_changed=
          set -- /proc/[0-9]*; swarm_listed=$*
          for process do
            case $process in /proc/1|/proc/$$) continue ;; esac
            [ -e $process/cwd ] || continue
            swarm_left=yes files=
            swarm_drains $process/fd/0 && swarm_draining=yes
            for file in $process/fd/*; do
              for stream in {{streams}}; do
                [ $file -ef /proc/$$/fd/$stream ] || continue
                { read -r _; read -r written; } 2>/dev/null <$process/io
                swarm_streamed="$swarm_streamed $file $written"
                continue 2
              done
              [ -f $file ] && files="$files $file"
            done
            [ "$files" ] && swarm_writes $files && swarm_writing=yes
          done

          # A process may have forked and exited before its turn.
          set -- /proc/[0-9]*
          [ "$*" = "$swarm_listed" ] || swarm_left=yes swarm_changed=yes
        }
        swarm_clock; swarm_began=$swarm_now
        {{Run}}
        # Without a process namespace of its own, the other processes are not the program's.
        [ $swarm_code = 0 ] && [ $PPID -le 1 ] && [ -r /proc/uptime ] || exit $swarm_code
        trap 'exit 143' TERM
        PATH=$PATH:/usr/bin:/bin
        swarm_clock; swarm_seen=$swarm_now swarm_limit=$((swarm_now - swarm_began)) swarm_first=
        [ $swarm_limit -gt {{minWaitSeconds}} ] || swarm_limit={{minWaitSeconds}}
        swarm_limit=$((swarm_now + swarm_limit))
        while :; do
          swarm_look
          swarm_clock
          [ "$swarm_left" ] || exit 0
          swarm_first=${swarm_first:-$swarm_streamed}
          [ "$swarm_writing$swarm_streamed$swarm_draining" ] && swarm_seen=$swarm_now
          [ $((swarm_now - swarm_seen)) -gt 2 ] && [ -z "$swarm_changed" ] && swarm_give_up
          if [ $swarm_now -gt $swarm_limit ]; then
            [ -z "$swarm_writing" ] && [ "$swarm_streamed" = "$swarm_first" ] && swarm_give_up
            echo "a background process still writes an output; end the script with 'wait'" >&2
            exit 1
          fi
          sleep 0.1 2>/dev/null || sleep 1 2>/dev/null
        done
        """;

    // A backslash in a pattern already makes the next character literal.
    private static string PatternOf(string glob) => Special().Replace(
        glob.Replace("**/", "*", StringComparison.Ordinal),
        found => found.Length > 1 && found.Value[0] == '\\' ? found.Value : $"\\{found.Value}");

    [GeneratedRegex(@"\\.|[ -~-[A-Za-z0-9*?\[\]!/._\-]]")]
    private static partial Regex Special();
}
