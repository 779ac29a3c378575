namespace Swarm.Plugins.Batch;

/// <summary>
/// The lines with which a job lists the files that its node is writing, in the loop of <see cref="SuspensionLog"/>.
/// The agent cannot see them, and must not take a half-written file for a checkpoint.
/// </summary>
internal static class WriterScan
{
    /// <summary>
    /// The list, with a path on each line. Its time is that of the scan's start. A file that is open for appending is
    /// not listed. A job keeps it beside its own folder, which is moved away before the job is canceled.
    /// </summary>
    internal const string List = "writing";

    /// <summary>The suffix of the mark that the program has exited by itself, so that its files are complete.</summary>
    internal const string Exited = ".exited";

    /// <summary>
    /// The suffix of the mark that all processes have ended after a signal, and none has asked to go on. Its time
    /// is that of the stop signal, or of the end after a warning.
    /// </summary>
    internal const string Stopped = ".stopped";

    /// <summary>The suffix of the mark that a stop signal has come. Its time is that of the signal.</summary>
    internal const string Signal = ".signal";

    /// <summary>The suffix of the list that is written in place of the first after that signal.</summary>
    internal const string Late = ".late";

    /// <summary>The suffix of the mark that a program handles the signal, and so answers for its files.</summary>
    internal const string Handled = ".handled";

    /// <summary>The command that keeps the list as it is, at a stop signal or the end of the program.</summary>
    internal const string Freeze = """[ -z "$swarm_list" ] || true >>"$swarm_list.frozen" """;

    /// <summary>The line with which <see cref="JobSignals"/> records that the programs have a stop signal.</summary>
    internal const string OnSignal =
        $$"""[ -z "$swarm_list" ] || { swarm_mark_handled $swarm_signal; true >>"$swarm_list{{Signal}}"; }""";

    /// <summary>
    /// The part of a workspace's path that names its campaign and attempt. A host may have another path before it.
    /// </summary>
    internal static string TailOf(string root) => $"/{string.Join('/', root.Split('/').TakeLast(2))}/";

    /// <summary>The lines that define <c>swarm_scan</c>. They come before the loop.</summary>
    /// <remarks>
    /// A scan after the signal misses the files whose writers that has killed. A process that also catches SIGALRM
    /// (14) only passes signals on, as Swarm's shells, launchers and container runtimes do.
    /// </remarks>
    internal static string Define(ActivityContext context) => context.Spec.Checkpoint is null
        ? "swarm_scan() { :; }\n"
        : $$"""
            mkdir -p "$swarm_marks.scans"; swarm_list=$swarm_marks.scans/{{List}}$swarm_element
            swarm_scan() (
              [ ! -e "$swarm_list.frozen" ] || swarm_list=$swarm_list{{Late}}
              true >"$swarm_list.time" || exit
              inside={{JobScript.Quote($"*{TailOf(context.Folder)}*")}}
              find /proc/[0-9]*/cwd -lname "$inside" -printf '%h/status\n' |
                xargs -r grep -hs ^SigCgt >"$swarm_list.masks"
              find /proc/[0-9]*/fd -perm -u+w -lname "$inside" -printf '%h %f %l\n' |
              while read -r folder number path; do
                { read -r _; read -r _ flags; } <"${folder}info/$number" && [ $((flags & 02000)) = 0 ] &&
                  printf '%s\n' "$path"
              done >"$swarm_list.new"
              touch -r "$swarm_list.time" "$swarm_list.new" && [ ! -e "$swarm_list.frozen" ] &&
                mv -f "$swarm_list.masks" "$swarm_list.caught" && mv -f "$swarm_list.new" "$swarm_list"
            )
            swarm_mark_handled() {
              while read -r _ swarm_mask; do
                swarm_mask=0x${swarm_mask#????????}
                [ $((swarm_mask >> ($1 - 1) & ~(swarm_mask >> 13) & 1)) = 0 ] || true >"$swarm_list{{Handled}}"
              done <"$swarm_list.caught"
            }

            """;

    /// <summary>The lines after the program.</summary>
    internal static string AtEnd(ActivityContext context) => context.Spec.Checkpoint is null ? "" : $$"""
        if [ "$swarm_asked" ] && [ $code != {{JobSignals.CheckpointExitCode}} ]; then
          [ $code -gt {{JobSignals.ExitCodeBase}} ] || true >"$swarm_list{{Handled}}"
          cp -p "$swarm_list{{Signal}}" "$swarm_list{{Stopped}}"
        elif [ $code -le {{JobSignals.ExitCodeBase}} ]; then true >"$swarm_list{{Exited}}"
        elif [ "$swarm_warned" ]; then swarm_mark_handled $swarm_warned; true >"$swarm_list{{Stopped}}"; fi 2>/dev/null

        """;
}
