using System.Globalization;
using Swarm.Model;

namespace Swarm.Plugins.Batch;

/// <summary>
/// The contract for ending a program: the signals that batch systems send, and the shell functions that pass them on.
/// A stop signal goes to all of a step's programs, and all of them are awaited. A warning goes to those that handle it.
/// </summary>
/// <remarks>
/// A sender may signal only the first process, or all of them. A second signal would interrupt a program that is saving
/// its state, so an idle child, the witness, shows whether the programs have the signal already. The functions need no
/// tool, because they also run in containers.
/// </remarks>
internal static class JobSignals
{
    /// <summary>The exit code by which a program asks to be continued from its checkpoint, as under HTCondor.</summary>
    internal const int CheckpointExitCode = 85;

    /// <summary>What a shell adds to the number of the signal that ended a program.</summary>
    internal const int ExitCodeBase = 128;

    /// <summary>The shell command that lets a wrapper, such as <c>time</c>, outlive all of these signals.</summary>
    internal const string Ignore = $"trap '' {StopNumbers} {WarningNumbers}";

    /// <summary>
    /// The line that sets <c>$swarm_heed</c> to a command prefix that undoes <see cref="Ignore"/>, or to nothing. No
    /// shell can reset a signal that it inherited as ignored, as a background command does SIGINT and SIGQUIT.
    /// </summary>
    internal const string FindReset = """
        swarm_heed='/usr/bin/env --default-signal=HUP,INT,QUIT,ALRM,TERM,USR1,USR2,XCPU'
        $swarm_heed >/dev/null 2>&1 || swarm_heed=

        """;

    /// <summary>
    /// Installs the traps, and defines <c>swarm_supervise PID</c>. That waits for a background command and sets
    /// <c>$swarm_code</c>. <c>$swarm_asked</c> has the last stop signal, and <c>$swarm_warned</c> the last warning.
    /// A script may redefine <c>swarm_on_stop SIGNAL</c>.
    /// </summary>
    internal const string Functions = FindReset + Processes + Forwarding + Supervision;

    /// <summary>Follows <see cref="Functions"/> on a node, so that they also find orphans, by a variable.</summary>
    internal const string FindByVariable = """
        export swarm_of=$$
        swarm_roots() { PATH=/usr/bin:/bin:$PATH; grep -lsxzF "swarm_of=$$" /proc/[0-9]*/environ; }

        """;

    /// <summary>The same in a sandbox or container. In a process namespace of its own, all are the step's.</summary>
    internal const string FindInNamespace = """
        swarm_roots() { [ $PPID -gt 1 ] || echo /proc/[0-9]*; }

        """;

    /// <summary>Runs and supervises a script's arguments. Their input would be /dev/null without a copy.</summary>
    internal const string RunArguments = """
        if [ "$PMI_FD" = 9 ]; then { swarm_exec "$@" <&8 8<&- & } 8<&0; else { swarm_exec "$@" <&9 9<&- & } 9<&0; fi
        swarm_supervise $!

        """;

    // SIGHUP, SIGINT, SIGALRM and SIGTERM; SIGUSR1, SIGUSR2 and SIGXCPU.
    private const string StopNumbers = "1 2 14 15";
    private const string WarningNumbers = "10 12 24";

    // Beside srun, other sessions are its tasks, which Slurm signals itself. srun would kill those at once.
    private const string Processes = """
        swarm_pause() (PATH=/usr/bin:/bin:$PATH; sleep 0.2 || sleep 1)
        swarm_stat() {
          read -r swarm_line </proc/$1/stat && set -- ${swarm_line##*) } &&
            swarm_state=$1 swarm_parent=$2 swarm_session=$4
        }
        swarm_below() {
          for swarm_thread in /proc/$2/task/*; do
            swarm_children=; read -r swarm_children <$swarm_thread/children
            for swarm_child in $swarm_children; do $1 $swarm_child; done
          done
        }
        swarm_visit() {
          case " 1 $$ $swarm_witness $swarm_found " in *" $1 "*) return ;; esac
          swarm_stat $1 && [ "$swarm_state" != Z ] || return
          swarm_found="$swarm_found $1"
          case $swarm_session:$swarm_line in
            *:"$1 (srun) "*) swarm_srun=yes ;;
            "$swarm_own":*) swarm_targets="$swarm_targets $1" ;;
            *) swarm_others="$swarm_others $1" ;;
          esac
          swarm_below swarm_visit $1
        }
        swarm_roots() { :; }
        swarm_find() {
          set -- $swarm_program $swarm_found $(swarm_roots)
          swarm_found= swarm_targets= swarm_others= swarm_srun=
          swarm_stat $$ || { swarm_targets=$swarm_program; return; }
          swarm_own=$swarm_session
          for swarm_root do swarm_root=${swarm_root#/proc/}; swarm_visit ${swarm_root%/*}; done
          [ "$swarm_srun" ] || swarm_targets="$swarm_targets $swarm_others"
        }

        """;

    // swarm_handlers has the rule of the agent's WarningRelay.
    private const string Forwarding = $$"""
        swarm_handlers() {
          swarm_mask=0 swarm_command=
          while read -r swarm_key swarm_value; do
            case $swarm_key in
              Name:) swarm_command=$swarm_value ;;
              SigBlk: | SigCgt:) swarm_mask=$((swarm_mask | 0x${swarm_value#????????})) ;;
            esac
          done </proc/$1/status
          if [ $((swarm_mask >> (swarm_signal - 1) & 1)) = 1 ]; then
            swarm_targets="$swarm_targets $1"
            [ "$swarm_command $((swarm_mask >> 25 & 1))" = 'bash 1' ] || return
          fi
          swarm_below swarm_handlers $1
        }
        swarm_send_warning() {
          swarm_targets=
          for swarm_root in $swarm_program; do swarm_handlers $swarm_root; done
          kill -$swarm_signal $swarm_targets
        }
        swarm_send_stop() {
          swarm_find
          kill -$swarm_signal $swarm_targets
          [ -z "$swarm_srun" ] || scancel --quiet --signal=$swarm_signal \
            "${SLURM_ARRAY_JOB_ID:-$SLURM_JOB_ID}${SLURM_ARRAY_JOB_ID:+_$SLURM_ARRAY_TASK_ID}"
        }
        swarm_on_stop() { :; }
        swarm_summon() {
          (ulimit -c 0; PATH=/usr/bin:/bin:$PATH; exec $swarm_heed sleep 99999999) </dev/null >/dev/null 2>&1 &
          swarm_witness=$!
        }
        swarm_dismiss() {
          swarm_stat $swarm_witness && [ "$swarm_parent" = $$ ] && kill -9 $swarm_witness
          swarm_wait $swarm_witness
        }
        swarm_forward() {
          while [ "$swarm_pending" ]; do
            swarm_pause
            swarm_dismiss; swarm_status=$?
            swarm_batch=$swarm_pending swarm_pending= swarm_missed=
            [ $swarm_status -gt 128 ] && [ $swarm_status != 137 ] || swarm_missed=yes
            swarm_summon
            for swarm_signal in $swarm_batch; do
              case " {{WarningNumbers}} " in *" $swarm_signal "*)
                [ -z "$swarm_missed" ] || swarm_send_warning; continue
              esac
              case " $swarm_sent " in *" $swarm_signal "*) continue ;; esac
              swarm_sent="$swarm_sent $swarm_signal"
              [ -z "$swarm_missed" ] || swarm_send_stop
              {{WriterScan.OnSignal}}
              swarm_on_stop $swarm_signal
            done
          done
        }

        """;

    // A trap interrupts 'wait', which gives 127 if it has returned the status before. Bash can lose the status of a
    // child that ends at that moment, and would then wait for ever. A script's shell usually dies of the signal at
    // once, while its programs are still saving their state. A sender that begins with the youngest process may not
    // have reached the supervisor by then, so it gets the second that SignalSkew allows.
    private const string Supervision = $$"""
        swarm_wait() {
          if [ "$BASH_VERSION" ] && [ "$swarm_asked$swarm_warned" ] && ! kill -0 $1; then
            case " $(echo $(jobs -pr)) " in *" $1 "*) return $((128 + ${swarm_asked:-$swarm_warned})) ;; esac
          fi
          wait $1
        }
        swarm_exec() { exec ${swarm_heed:+$swarm_heed /bin/sh -c 'exec "$@"' swarm} "$@"; }
        swarm_supervise() {
          swarm_program=$1 swarm_code= swarm_found= swarm_sent=
          swarm_summon
          while :; do
            swarm_forward
            swarm_wait $swarm_program; swarm_status=$?
            [ $swarm_status = 127 ] && [ "$swarm_code" ] || swarm_code=$swarm_status
            [ $swarm_status -gt 128 ] && [ "$swarm_pending" ] || break
          done
          swarm_program=
          {{WriterScan.Freeze}}
          case " {{StopNumbers}} {{WarningNumbers}} " in *" $((swarm_code - 128)) "*)
            for _ in 1 2 3 4 5; do [ "$swarm_asked$swarm_warned" ] || swarm_pause; done
          esac
          while [ "$swarm_asked" ] || { [ "$swarm_warned" ] && [ $swarm_code -gt 128 ]; }; do
            swarm_forward
            swarm_find
            [ "$swarm_found" ] || break
            swarm_pause
          done
          swarm_dismiss
        } 2>/dev/null
        swarm_note() { case "$swarm_pending " in *" $1 "*) ;; *) swarm_pending="$swarm_pending $1" ;; esac; }
        swarm_note_stop() { swarm_asked=$1; {{WriterScan.Freeze}}; swarm_note $1; }
        swarm_pending= swarm_asked= swarm_warned=
        for swarm_signal in {{StopNumbers}}; do
          trap "swarm_note_stop $swarm_signal" $swarm_signal
        done
        for swarm_signal in {{WarningNumbers}}; do
          trap "swarm_warned=$swarm_signal; swarm_note $swarm_signal" $swarm_signal
        done

        """;

    private static readonly int[] s_all = NumbersIn($"{StopNumbers} {WarningNumbers}");

    /// <summary>The grace period of a step with a checkpoint, unless it sets its own.</summary>
    /// <remarks>It is below the 30 s that Slurm and a stopping agent wait, so that time is left for the copy.</remarks>
    internal static TimeSpan DefaultGrace { get; } = TimeSpan.FromSeconds(20);

    /// <summary>The signals that announce the end of a job, and do not yet end it.</summary>
    internal static IReadOnlyList<int> Warnings { get; } = NumbersIn(WarningNumbers);

    /// <summary>Whether a stop signal or a warning ended a program, or the last command of a script.</summary>
    internal static bool HasEnded(int? signal, int? exitCode) =>
        s_all.Contains(signal ?? (exitCode - ExitCodeBase) ?? 0);

    /// <summary>
    /// The words between a launcher and its program. Slurm signals only a task's first process, and ends the task with
    /// that one. Ranks are many, so only those with a checkpoint get a shell of their own.
    /// </summary>
    internal static string[] TaskPrefixOf(ActivitySpec spec) =>
        spec.Checkpoint is null || string.IsNullOrWhiteSpace(spec.Options.GetValueOrDefault("launcher"))
            ? [] : ["/bin/sh", "-c", $"{Functions}{FindByVariable}{RunArguments}exit $swarm_code", "swarm"];

    private static int[] NumbersIn(string words) =>
        [.. words.Split(' ').Select(word => int.Parse(word, CultureInfo.InvariantCulture))];
}
