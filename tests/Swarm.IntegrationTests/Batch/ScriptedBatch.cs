namespace Swarm.IntegrationTests.Batch;

/// <summary>
/// Scripted LSF, PBS and Flux commands. They print what the manuals describe, and run a job during its second listing.
/// </summary>
internal static class ScriptedBatch
{
    // A job is a file job.NUMBER.INDEX with its name and script. A sibling file holds the exit code once it has run.
    private const string Submit = """
        #!/bin/sh
        cd "$(dirname "$0")"; exec 9>lock; flock 9; for script; do :; done
        echo x >> submissions; n=$(wc -l < submissions); words="$* "
        after() { case $words in *"$1"*) word=${words#*"$1"}; echo "${word%% *}" ;; esac; }
        add() { echo "$2 $script" > new; mv new "job.$n.$1"; }

        """;

    // Flux accepts a constraint that no node has, and then fails the job.
    private const string FluxSubmit = """
        signal=$(after --signal=); signal=${signal:-ALRM}; echo ${signal%@*} > signal.$n
        [ -z "$(after --requires=)" ] || echo alloc > code.job.$n.
        cc=$(after --cc=); [ "$cc" != 0-0 ] || exit 1
        [ "$cc" ] || { add '' "$(after --job-name=)"; echo ƒ${n}x; exit; }
        for i in $(seq 0 ${cc#0-}); do add $i "$(after --job-name= | sed "s/{cc}/$i/")"; echo ƒ${n}x$i; done
        """;

    private const string List = """
        #!/bin/sh
        cd "$(dirname "$0")"; echo x >> listings
        while [ -e awaited ] && [ $(wc -l < submissions) -lt $(cat awaited) ]; do sleep 0.1; done
        each() {
          for job in $(ls | grep '^job\.'); do
            n=${job#job.}; i=${n#*.}; n=${n%.*}; read -r name script < "$job"
            if [ -e "code.$job" ]; then ended "$(cat "code.$job")"
            elif [ -e "seen.$job" ]; then env ${i:+$1=$i} sh "$script"; echo $? > "code.$job"; running
            else touch "seen.$job"; waiting; fi
          done
        }

        """;

    /// <summary>The scripts, by the names of the commands.</summary>
    internal static IReadOnlyDictionary<string, string> Commands { get; } = new Dictionary<string, string>
    {
        ["bsub"] = Submit + """
            name=$(after '-J ')
            case $name in
              *\[1-*) last=${name##*-}; for i in $(seq ${last%]*}); do add $i "${name%\[*}[$i]"; done ;;
              *) add 0 "$name" ;;
            esac
            echo "Job <$n> is submitted to default queue <normal>."
            """,

        // LSF reports no exit code for many killed jobs.
        ["bjobs"] = List + """
            say() { echo "$n|$i|$1|${2:--}|-|-|hostA|$name"; }
            waiting() { say PEND; }; running() { say RUN; }
            ended() { case $1 in 0) say DONE ;; 137) say EXIT ;; *) say EXIT $1 ;; esac; }
            each LSB_JOBINDEX
            """,
        ["bkill"] = "#!/bin/sh",
        ["qsub"] = Submit + """
            last=$(after '-J 0-')
            [ "$last" ] || { add '' "$(after '-N ')"; echo $n.server; exit; }
            [ $last -gt 0 ] && [ "$(after '-r ')" = y ] || { echo 'qsub: illegal -J value' >&2; exit 2; }
            for i in $(seq 0 $last); do add $i "$(after '-N ')"; done
            echo "$n[].server"
            """,
        ["qselect"] = """
            #!/bin/sh
            cd "$(dirname "$0")"
            case $* in "-u $(id -un)") ;; "-H -u $(id -un) -tm.gt."*) [ ! -e no-history ]; exit ;; *) exit 2 ;; esac
            ls | sed -n 's/^job\.\([0-9]*\)\.$/\1.server/p; s/^job\.\([0-9]*\)\.0$/\1[].server/p'
            """,
        ["qstat"] = List + """
            asked=" $* "; [ "$1" = -x ] && [ -e no-history ] && exit 2
            say() {
              case $asked in *" -t "*" $n${i:+[]}.server "*) ;; *) return ;; esac
              echo "Job Id: $n${i:+[$i]}.server"
              printf '    %s = %s\n' Job_Name "$name" job_state "$@" ${i:+array_index $i}; echo
            }
            waiting() { say Q; }; running() { say R exec_host h/0; }
            ended() { [ -e no-history ] || say F Exit_status $1; }
            each PBS_ARRAY_INDEX
            """,
        ["qdel"] = "#!/bin/sh",
        ["flux"] = """
            #!/bin/sh
            [ $1 != --version ] || exec printf 'commands:    \t\t0.88.0\nlibflux-core:\t\t0.88.0\n'
            exec "$(dirname "$0")/flux-$1" "$@"
            """,
        ["flux-batch"] = Submit + FluxSubmit,
        ["flux-submit"] = Submit + FluxSubmit,

        // A job that has made the file 'due' reaches its walltime: it gets the requested warning, or else SIGALRM.
        ["flux-jobs"] = List + """
            say() { echo "ƒ${n}x$i|$1|$2|$3|$4|h|$name"; }
            waiting() { say SCHED; }; running() { say RUN; }
            ended() {
              case $1 in
                0) say INACTIVE COMPLETED 0 ;;
                alloc) say INACTIVE FAILED '' alloc ;;
                142) say INACTIVE TIMEOUT 36352 timeout ;;
                *) say INACTIVE FAILED $(($1 * 256)) ;;
              esac
            }
            env() {
              setsid env "$@" & task=$!
              until [ -e due ] || ! grep -qs '^State:.[^Z]' /proc/$task/status; do sleep 0.05; done
              rm due 2>/dev/null && kill -s $(cat signal.$n) -- -$task
              wait $task
            }
            each FLUX_JOB_CC
            """,
        ["flux-cancel"] = "#!/bin/sh",
    };
}
