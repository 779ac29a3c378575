using Swarm.Agent.Execution.Isolation;
using Swarm.Agent.Platform;
using Swarm.Plugins;

namespace Swarm.Agent.Workers.Node;

/// <summary>
/// Keeps the launchers of parallel programs within a step's share of its worker's Slurm job. <c>mpirun</c> gets the
/// step's cores as its slots. <c>srun</c> is refused, because its tasks would take the cores and memory of other steps.
/// </summary>
/// <remarks><c>srun</c> itself runs the check, as its prolog, so it does not matter how a script finds it.</remarks>
/// <param name="folder">A folder for its files.</param>
/// <param name="job">The id of the worker's job.</param>
internal sealed class LauncherGuard(string folder, string job)
{
    internal const string Remedy =
        "it calls srun, which cannot keep to one step's share of a worker's job; make the step a batch job with "
        + ".By(\"slurm\"), or start its ranks on this node with mpirun";

    // Names the file that the prolog creates. A script may hide an exit code, as in 'srun a & wait'.
    private const string MarkVariable = "SWARM_SRUN_MARK";

    private static readonly Lock s_writing = new();

    // srun starts its tasks whatever its prolog returns, and also after SIGTERM. A step may get a job of its own with
    // salloc or sbatch.
    private string Prolog => $$"""
        #!/bin/sh
        [ "$SLURM_JOB_ID" = {{JobEnclosure.Quote(job)}} ] || exit 0
        echo {{JobEnclosure.Quote($"swarm: {Remedy}")}} >&2
        true >>"${{MarkVariable}}"
        kill -9 $PPID

        """;

    /// <summary>The guard of a worker; null outside a Slurm job.</summary>
    internal static LauncherGuard? Of(string folder, Func<string, string?> variable) =>
        variable("SLURM_JOB_ID") is { Length: > 0 } id ? new(Path.Combine(folder, "launchers"), id) : null;

    /// <summary>Runs a program of a step that has some cores.</summary>
    /// <exception cref="SwarmException">The program has called <c>srun</c>, or the disk is full.</exception>
    internal async ValueTask<ProcessResult> RunAsync(
        ProcessSpec process, int cores, Func<ProcessSpec, ValueTask<ProcessResult>> run)
    {
        string mark = Path.Combine(folder, $"refused-{Guid.NewGuid():N}");
        ProcessResult result = await run(process with { Environment = VariablesOf(process, cores, mark) });
        if (!File.Exists(mark))
        {
            return result;
        }

        File.Delete(mark);
        throw new SwarmException(ErrorCode.CannotStart, Remedy);
    }

    // Steps share the files, because only functions with equal variables share a warm host.
    private static string Write(string path, string text)
    {
        lock (s_writing)
        {
            if (!File.Exists(path))
            {
                DurableFile.Replace(path, text);
                FileCalls.SetMode(path, FileStat.PrivateFolder);
            }
        }

        return path;
    }

    private Dictionary<string, string> VariablesOf(ProcessSpec process, int cores, string mark)
    {
        // With the id, srun submits no job. With the overlap, it does not wait for the cores of the worker's own task.
        Dictionary<string, string> variables = new(process.Environment)
        {
            ["SLURM_JOB_ID"] = job,
            ["SLURM_OVERLAP"] = "1",
            ["SLURM_PROLOG"] = Write(Path.Combine(folder, "srun-prolog"), Prolog),
            [MarkVariable] = mark,
        };

        // MPICH would start one rank. Open MPI would start one on each core of the node, and bind the ranks of all
        // steps to the same cores. Its version 5 has the names with PRTE.
        variables.TryAdd("HYDRA_HOST_FILE", Write(Path.Combine(folder, $"hosts-{cores}"), $"localhost:{cores}\n"));
        variables.TryAdd("OMPI_MCA_orte_set_default_slots", $"{cores}");
        variables.TryAdd("PRTE_MCA_prte_set_default_slots", $"{cores}");
        variables.TryAdd("OMPI_MCA_hwloc_base_binding_policy", "none");
        variables.TryAdd("PRTE_MCA_hwloc_default_binding_policy", "none");
        return variables;
    }
}
