using Swarm.Model;

namespace Swarm.Plugins.Batch;

/// <summary>
/// The shell functions with which a job measures its process tree, in the loop of <see cref="SuspensionLog"/>. The
/// kernel's figures are not enough: their peak is that of one process, and they omit all that ran in a sandbox. The
/// peak of the job's cgroup would include the page cache.
/// </summary>
internal static class JobSampler
{
    /// <summary>
    /// Defines <c>swarm_sample</c>, and <c>swarm_report</c>, which prints lines of a <see cref="JobExitRecord"/>.
    /// </summary>
    /// <remarks>
    /// The sum of the processes' own peaks includes what they held between two samples. A process's name may contain
    /// anything, so numbers are taken only after the last parenthesis of the last line. The named programs have their
    /// work done by a daemon's children, which are outside the tree.
    /// </remarks>
    private const string Functions = """
        swarm_samples=0 swarm_peak=0 swarm_cpu=0
        swarm_add() {
          [ $1 != $swarm_self ] || return
          swarm_fields=; while read -r swarm_text; do swarm_fields=$swarm_text; done </proc/$1/stat
          [ "$swarm_fields" ] || return
          case ${swarm_fields#* } in
            '(srun) '* | '(flux) '* | '(flux-job) '* | '(blaunch) '* | '(pbsdsh) '* | '(aprun) '* | \
              '(jsrun) '* | '(podman) '* | '(docker) '*) swarm_elsewhere=1 ;;
          esac
          set -- $1 ${swarm_fields##*) }
          swarm_ticks=$((swarm_ticks + ${13} + ${14} + ${15} + ${16}))
          while read -r swarm_key swarm_value _; do
            [ "$swarm_key" = VmHWM: ] && { swarm_held=$((swarm_held + swarm_value)); break; }
          done </proc/$1/status
          for swarm_thread in /proc/$1/task/*; do
            swarm_children=; read -r swarm_children <$swarm_thread/children
            for swarm_child in $swarm_children; do swarm_add $swarm_child; done
          done
        }
        swarm_sample() {
          [ -e /proc/$$/task/$$/children ] && read -r swarm_self _ </proc/self/stat || return
          swarm_held=0 swarm_ticks=0
          swarm_add $$
          swarm_samples=$((swarm_samples + 1))
          swarm_peak=$((swarm_held > swarm_peak ? swarm_held : swarm_peak))
          swarm_cpu=$((swarm_ticks > swarm_cpu ? swarm_ticks : swarm_cpu))
        }
        swarm_report() {
          printf '%s: %s\n' samples $swarm_samples held $swarm_peak ticks $swarm_cpu elsewhere $swarm_elsewhere
        }

        """;

    /// <summary>The lines for the script of an activity.</summary>
    internal static string ScriptOf(ActivitySpec spec) =>
        $"swarm_elsewhere={(spec.Options.GetValueOrDefault("nodes") is null or "" or "1" ? 0 : 1)}\n{Functions}";
}
