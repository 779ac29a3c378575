using System.Globalization;
using Swarm.Plugins.Batch;

namespace Swarm.Agent.Execution.Isolation;

/// <summary>
/// Connects an MPI rank in a container to its launcher and to the other ranks. A rank that does not find its launcher
/// runs as rank 0 of 1, and reports no error. Also keeps an <c>mpirun</c> inside a job's sandbox or container on its
/// node.
/// </summary>
internal static class MpiRanks
{
    /// <summary>The shell variable that is set if the container is to share the node's processes and IPC.</summary>
    internal const string SharesNode = "swarm_mpi";

    /// <summary>The shell variable that is set if descriptor 3 is the connection to the launcher.</summary>
    internal const string HasDescriptor = "swarm_pmi";

    // Podman passes on only the lowest descriptors, and only Bash can name one above 9.
    private const string MoveDescriptor = $$"""
        if [ "${PMI_FD:-3}" != 3 ] && command -v bash >/dev/null; then
          exec bash -c 'exec 3<&"$PMI_FD" && PMI_FD=3 exec /bin/sh "$@"' bash "$0" "$@"
        fi
        [ "$PMI_FD" = 3 ] && {{HasDescriptor}}=yes

        """;

    // UCX opens the shared memory of other ranks through /proc, which their user namespaces deny.
    private const string ShareNode = $$"""
        {{SharesNode}}=$PMI_RANK$PMIX_RANK
        [ "${{SharesNode}}" ] && export UCX_POSIX_USE_PROC_LINK="${UCX_POSIX_USE_PROC_LINK-n}"

        """;

    // Open MPI's mpirun gives a rank a terminal for its output. Apptainer would replace that by /dev/console, which is
    // the node's own, so the script runs again behind a pipe. Only the rank should react to its group's signals.
    private const string HideTerminal = $$"""
        if [ "${{SharesNode}}" ] && [ -t 1 ]; then
          swarm_signals='TERM INT USR1 USR2'
          trap : $swarm_signals
          exec 6>&1
          swarm_code=$(
            trap : $swarm_signals
            exec 7>&1
            { trap : $swarm_signals; /bin/sh "$0" "$@" 6>&- 7>&-; echo $? >&7; } | { trap '' $swarm_signals; cat >&6; }
          )
          exit "${swarm_code:-1}"
        fi

        """;

    // Open MPI crashes if ranks of one node do not see the same shared memory. Version 5 calls that transport sm.
    private const string AvoidSharedMemory = """
        [ "$PMIX_RANK" ] && export PMIX_MCA_gds=hash OMPI_MCA_btl="${OMPI_MCA_btl-^vader,sm}"

        """;

    // Under Open MPI's mpirun, an MPICH without PMIx would run alone. It aborts on this address, and prints it.
    private const string RequirePmix = """
        [ "${OMPI_COMM_WORLD_SIZE:-1}" = 1 ] ||
          export PMI_PORT='Swarm (this MPI library lacks PMIx; use its own launcher)'

        """;

    private const string StopRanks = $$"""
        [ "${PMIX_RANK:-0}" = 0 ] || {{MpiLaunch.StopOpenMpi}}
        [ "${PMI_SIZE:-1}" = 1 ] || { unset PMI_FD; {{MpiLaunch.StopMpich}}; }

        """;

    private static readonly string[] s_rankVariables =
    [
        "PMI_*", "PMIX_*", "OMPI_*", "PRTE_*", "I_MPI_*", "HYDI_*", "MPI_LOCAL*", "MPIR_CVAR_*", "MPICH_*", "PALS_*",
        "SLINGSHOT_*", "UCX_*",
    ];

    /// <summary>The variables that give Open MPI's <c>mpirun</c> a number of slots on its own host.</summary>
    /// <remarks>
    /// It would start one rank on each core of the node, and bind the ranks of all steps to the same cores. Its
    /// version 5 has the names with PRTE.
    /// </remarks>
    internal static (string Name, string Value)[] OpenMpiSlots(string count) =>
    [
        ("OMPI_MCA_orte_set_default_slots", count), ("PRTE_MCA_prte_set_default_slots", count),
        ("OMPI_MCA_hwloc_base_binding_policy", "none"), ("PRTE_MCA_hwloc_default_binding_policy", "none"),
    ];

    /// <summary>The variables by which launchers place a rank, and configure its library and interconnect.</summary>
    internal static IEnumerable<string> VariablesOf(ActivitySpec spec) =>
        !HasLauncher(spec) ? LocalLaunchOf(spec).Select(one => one.Name) : s_rankVariables;

    /// <summary>The lines that begin the enclosure script of a job in a container.</summary>
    /// <remarks>An agent that requires isolation shares nothing, so its ranks must talk over TCP.</remarks>
    internal static string ScriptOf(ActivitySpec spec, bool requiresIsolation) => !HasLauncher(spec) ? ExportsOf(spec)
        : MoveDescriptor + (MpiLaunch.IsEnabled(spec.Options) ? RequirePmix : "")
            + (requiresIsolation ? AvoidSharedMemory : ShareNode + HideTerminal);

    /// <summary>The same for a sandbox. Ranks in several of them cannot reach each other, so they abort.</summary>
    internal static string SandboxScriptOf(ActivitySpec spec) => !HasLauncher(spec) ? ExportsOf(spec)
        : MpiLaunch.IsEnabled(spec.Options) ? StopRanks : "";

    /// <summary>Shell words for a runtime's options, which are empty unless the container shares the node.</summary>
    /// <param name="options">Its options for that.</param>
    /// <param name="mount">Its option for a mount, which shows the folder of a PMIx server.</param>
    internal static string OptionsOf(string options, string mount) =>
        $"${{{SharesNode}:+{options} ${{PMIX_SERVER_TMPDIR:+{mount} \"$PMIX_SERVER_TMPDIR:$PMIX_SERVER_TMPDIR\"}}}}";

    /// <summary>Whether a launcher outside the sandbox or container starts the job's program.</summary>
    internal static bool HasLauncher(ActivitySpec spec) =>
        !string.IsNullOrWhiteSpace(spec.Options.GetValueOrDefault("launcher"));

    /// <summary>The value of the option <c>nodes</c> or <c>tasks-per-node</c>.</summary>
    internal static long CountOf(ActivitySpec spec, string option) =>
        int.TryParse(spec.Options.GetValueOrDefault(option), CultureInfo.InvariantCulture, out int count) ? count : 1;

    private static string ExportsOf(ActivitySpec spec) =>
        string.Concat(LocalLaunchOf(spec).Select(one => $"export {one.Name}=\"{one.Value}\"\n"));

    // An mpirun inside would start its ranks through the batch system, which it cannot reach. MPICH's then waits for
    // ever. It still counts the job's tasks itself, while Open MPI is told their number, which flags may have raised.
    private static IEnumerable<(string Name, string Value)> LocalLaunchOf(ActivitySpec spec)
    {
        List<(string Name, string Value)> variables = [("HYDRA_LAUNCHER", "fork"), ("HYDRA_IFACE", "lo")];
        if (spec.Plugin == "slurm")
        {
            long tasks = CountOf(spec, "nodes") * CountOf(spec, "tasks-per-node");
            variables.Add(("OMPI_MCA_ras", "^slurm"));
            variables.Add(("PRTE_MCA_ras", "^slurm"));
            variables.AddRange(OpenMpiSlots($"${{SLURM_NTASKS:-{tasks}}}"));
        }

        return variables.Where(one => !spec.Environment.ContainsKey(one.Name));
    }
}
