using System.Globalization;
using System.Text.RegularExpressions;

namespace Swarm.Plugins.Batch;

/// <summary>
/// Keeps the ranks of an MPI program from running as singletons: a library that finds no launcher that it supports
/// runs as rank 0 of 1, and succeeds. The job's script sets variables that make it abort instead, and that other
/// programs ignore.
/// </summary>
internal static partial class MpiLaunch
{
    /// <summary>The option that turns this off with <c>no</c>.</summary>
    internal const string Option = "mpi";

    /// <summary>The cause and remedy of a mismatch.</summary>
    internal const string Remedy =
        "its MPI library cannot reach the launcher: use 'srun --mpi=pmix' for Open MPI, 'srun --mpi=pmi2' for MPICH, "
        + "or the library's own mpirun; for independent tasks set the option mpi=no";

    /// <summary>The command that makes any Open MPI abort, by requesting a component that does not exist.</summary>
    /// <remarks>A singleton would print the reason through a daemon, which the abort may kill first.</remarks>
    internal const string StopOpenMpi = $"export OMPI_MCA_pml={Mark} OMPI_MCA_ess_singleton_isolated=1";

    /// <summary>The command that makes MPICH abort, unless it has <c>PMI_FD</c> or PMIx.</summary>
    internal const string StopMpich = $"export PMI_PORT={Mark}";

    // Most libraries print this value when they abort.
    private const string Mark = "swarm-wrong-mpi-launcher";

    // Without PMI_FD or PMIx, MPICH takes this as its launcher's address, and aborts because it has no colon.
    private const string GuardMpich = $"{StopMpich}\n";

    // The site's default holds unless it is none. PMI-2 needs no library on the nodes.
    private const string ChoosePmi = """
        swarm_mpi_type=${SLURM_MPI_TYPE:-$({ scontrol show config | sed -n 's/^MpiDefault *= *//p'; } 2>/dev/null)}
        case $SLURM_MPI_TYPE:$swarm_mpi_type in :none | ':(null)')
          case $(srun --mpi=list 2>&1) in *pmi2*) export SLURM_MPI_TYPE=pmi2 ;; esac
        esac

        """;

    // Open MPI 5 needs PMIx, and only it has this framework. Older ones may support PMI-2, and else abort under srun.
    private const string GuardOpenMpi5 =
        $"case $swarm_mpi_type in '' | *pmix*) ;; *) export OMPI_MCA_part={Mark} ;; esac\n";

    private static readonly string[] s_symptoms =
    [
        $" {Mark}", "this MPI library lacks PMIx", "direct launched using \"srun\"", "OPAL ERROR: Unreachable",
        "PMI_Init returned", "MPIR_pmi_init",
    ];

    /// <summary>Whether an activity with these options may be an MPI program.</summary>
    internal static bool IsEnabled(IReadOnlyDictionary<string, string> options) =>
        options.GetValueOrDefault(Option) is not ("no" or "false");

    /// <summary>Whether a program's standard error shows that it did not reach its launcher.</summary>
    internal static bool IsMismatch(string error) => BatchText.ContainsAny(error, s_symptoms);

    /// <summary>The number of tasks that a launcher's arguments request; null if they do not.</summary>
    internal static int? TaskCountOf(IEnumerable<string> launcher) =>
        TaskCount().Match(string.Join(' ', launcher)) is { Success: true } count
            ? int.Parse(count.Groups[1].ValueSpan, CultureInfo.InvariantCulture) : null;

    /// <summary>The lines for a job's script.</summary>
    internal static string ScriptOf(JobRequirements needs, IEnumerable<string> launcher)
    {
        string[] words = [.. launcher.SkipWhile(word => !Launcher().IsMatch(Path.GetFileName(word)))];
        int tasks = needs.Nodes * needs.TasksPerNode;
        if (words.Length == 0)
        {
            // The command may call srun itself. It may also run MPI programs alone, so they must not abort.
            return tasks > 1 ? $"if [ \"$SLURM_JOB_ID\" ]; then\n{ChoosePmi}fi\n" : "";
        }

        int? ranks = TaskCountOf(words);
        if (ranks == 1)
        {
            return "";
        }

        if (Path.GetFileName(words[0]) != "srun")
        {
            // No Open MPI works under Hydra, the launcher of MPICH and Intel MPI.
            return $"case $({JobScript.Quote(words[0])} --version 2>&1 </dev/null) in\n"
                + $"  *HYDRA* | *'Intel(R) MPI'*) {StopOpenMpi}\nesac\n{GuardMpich}";
        }

        string type = PmiType().Match(string.Join(' ', words)) is { Success: true } flag
            ? $"swarm_mpi_type={JobScript.Quote(flag.Groups[1].Value)}\n" : ChoosePmi;
        string guards = type + GuardMpich + GuardOpenMpi5;

        // The job's flags can add tasks.
        return (ranks ?? tasks) > 1 ? guards : $"if [ \"${{SLURM_NTASKS:-1}}\" != 1 ]; then\n{guards}fi\n";
    }

    [GeneratedRegex(@"^(srun|orterun|prterun|(mpirun|mpiexec)(\..+)?)$")]
    private static partial Regex Launcher();

    [GeneratedRegex(@" --mpi[= ](\S+)", RegexOptions.RightToLeft)]
    private static partial Regex PmiType();

    [GeneratedRegex("(?:^| )(?:-np? ?|--ntasks[= ])([0-9]{1,9})")]
    private static partial Regex TaskCount();
}
