using System.Text.RegularExpressions;

namespace Swarm.Plugins.Batch;

/// <summary>
/// Writes the lines of a job's script that wait for processes that outlive the program and still write an output. The
/// batch system would kill them when the script ends.
/// </summary>
internal static partial class JobWriters
{
    /// <summary>
    /// The lines before the program. A variable and a descriptor mark the processes of this job or array element, which
    /// may drop either. The descriptor's lock shows that one exists, however fast they replace each other.
    /// </summary>
    internal const string Mark = $$"""
        export swarm_run="$began/"
        { read -r swarm_start _ </proc/uptime && command exec 9<{{Locked}} && flock -s 9; } 2>/dev/null

        """;

    /// <summary>
    /// The empty folder that a script makes in the working directory if it leaves processes to be killed. The agent
    /// removes it. Unlike writing a file, making a folder cannot follow a link or change an input.
    /// </summary>
    internal const string KilledMark = ".swarm-killed";

    private const string Locked = "/proc/$$/stat";

    // Prints /proc/PID/fd for each marked process, and /proc/PID/fd/ for each that may be one. A process in exec shows
    // no environment, and one that exits may have forked, so it looks again at those and at new ones, up to 8 times.
    // Searching for '=' too tells an unmarked environment from none within one read. A process has cleared or
    // overwritten its environment if the addresses of that and of its code (fields 50 and 26) are the same before and
    // after such a read. Zombies and other users' processes have no 'exe'.
    private const string FindLeft = $$"""
        swarm_left() (
          for _ in 1 2 3 4 5 6 7 8; do
            own= unsure= shown=
            for process in /proc/[0-9]*; do
              eval "[ \$swarm_${process#/proc/} ]" && continue
              [ $process/fd/9 -ef {{Locked}} ] && { echo $process/fd; eval swarm_${process#/proc/}=known; continue; }
              [ -e $process/exe ] && { own="$own $process/environ"; continue; }
              eval swarm_${process#/proc/}=known; unsure=/proc/0/fd/
            done
            [ "$own" ] && shown=$(grep -aHoszF -e "swarm_run=$swarm_run" -e = $own | tr '\0' '\n' | uniq)
            for file in $own; do
              process=${file%/*}
              case $shown in
                *$file:swarm_run=*) echo $process/fd ;;
                *$file:*) ;;
                *) now=0; read -r status <$process/stat && set -- ${status##*) } && now=${24}-${48}
                  eval "before=\$swarm_at${process#/proc/} swarm_at${process#/proc/}=$now"
                  [ ${now%-*} != 0 ] && [ $now = "$before" ] || { unsure="$unsure $process/fd/"; continue; } ;;
              esac
              eval swarm_${process#/proc/}=known
            done
            [ "$unsure" ] || exit 0
          done
          printf '%s\n' $unsure
        ) 2>/dev/null
        """;

    /// <summary>The lines after the program, which may change <c>$code</c>; none if it has no outputs.</summary>
    /// <param name="context">Supplies the outputs.</param>
    /// <param name="errorLog">The shell word for the error log of the job or element.</param>
    internal static string Wait(ActivityContext context, string errorLog)
    {
        // The node may reach the workspace by another real path, so only the end of a path is compared.
        string workspaces = Path.GetDirectoryName(context.Folder) ?? "";
        string Tail(string path) => $"*/{Wildcard().Replace(Path.GetRelativePath(workspaces, path), @"\$0")}";
        string outputs = context.Environment.GetValueOrDefault("SWARM_OUTPUTDIR", context.WorkingDirectory);
        string[] patterns =
        [
            .. context.OutputPaths.Select(Tail),
            .. context.Spec.OutputPatterns.Select(
                pattern => $"{Tail(outputs)}/{pattern.Glob.Replace("**/", "*", StringComparison.Ordinal)}"),
        ];
        string isOutput = string.Join(
            " -o ", patterns.Select(one => $"-lname {JobScript.Quote(one)} -o -lname {JobScript.Quote($"{one}/*")}"));

        // Every background process inherits the standard streams, so one that writes nothing to them is a daemon.
        string[] streams = [.. new[] { context.Spec.StandardOutput, context.Spec.StandardError }.OfType<string>()
            .Select(name => Path.Combine(context.WorkingDirectory, name))];
        string sizes = $"wc -c /dev/null {string.Join(' ', streams.Select(one => JobScript.Quote(one)))} 2>&1";
        string isNoStream = string.Concat(streams.Select(one => $" ! -lname {JobScript.Quote(Tail(one))}"));

        // In a sandbox or container, the shell inside it reports. Outside are only the runtime's own processes.
        string mark = context.Enclosure is not null ? ":"
            : $"mkdir {JobScript.Quote(Path.Combine(context.WorkingDirectory, KilledMark))} 2>/dev/null";

        // A process that reads a pipe which nobody writes any more is finishing the work of its script.
        // The first pause lets a process that has just started open its output.
        // A process may fork and exit before its files are examined, so the wait goes on while there are new ones.
        // Without the lock they are probably those of other jobs, and get only three more pauses.
        return patterns.Length == 0 ? "" : $$"""
            exec 9<&-
            swarm_held() { flock -n {{Locked}} true 2>/dev/null; [ $? = 1 ]; }
            {{FindLeft}}
            swarm_drains() {
              for swarm_pipe in $(find $swarm_open -name 0 -lname 'pipe:*' -printf '%l\n' | tr -dc '0-9\n'); do
                [ "$(find $swarm_open -perm -u+w -lname "pipe:?$swarm_pipe?")" ] || return 0
              done
              return 1
            }
            swarm_changes() {
              swarm_again=$(swarm_left)
              case $swarm_again in '') return 1 ;; *fd/*) ;; "$swarm_open") return 1 ;; esac
              swarm_held || [ $((swarm_spare -= 1)) -ge 0 ]
            }
            if [ $code = 0 ] && [ "$(swarm_left)" ]; then
              swarm_spare=3
              read -r swarm_now _ </proc/uptime
              swarm_sizes=$({{sizes}})
              swarm_pauses=$((${swarm_now%.*} - ${swarm_start%.*})); [ $swarm_pauses -gt 60 ] || swarm_pauses=60
              while sleep 1 && [ -z "$swarm_asked" ] && swarm_open=$(swarm_left) && [ "$swarm_open" ] &&
                { [ "$(find $swarm_open -perm -u+w \( {{isOutput}} \))" ] || swarm_drains ||
                  swarm_changes; } 2>/dev/null; do
                swarm_pauses=$((swarm_pauses - 1)); [ $swarm_pauses -gt 0 ] && continue
                [ "$({{sizes}})" = "$swarm_sizes" ] &&
                  [ -z "$(find $swarm_open -perm -u+w \( {{isOutput}} \){{isNoStream}} 2>/dev/null)" ] && break
                echo "a background process still writes an output; end the script with 'wait'" >>{{errorLog}}
                code=1; break
              done
              [ $code != 0 ] || case $(swarm_left). in *fd[!/]*) {{mark}} ;; *) swarm_held && {{mark}} ;; esac
            fi

            """;
    }

    [GeneratedRegex(@"[*?\[\\]")]
    private static partial Regex Wildcard();
}
