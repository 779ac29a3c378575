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
internal sealed class LauncherGuard(string folder, string job, TimeProvider time)
{
    internal const string Remedy =
        "it calls srun, which cannot keep to one step's share of a worker's job; make the step a batch job with "
        + ".By(\"slurm\").With(\"tasks-per-node\", \"N\") for N ranks, or start its ranks on this node with mpirun";

    // Names the file that the prolog creates. A script may hide an exit code, as in 'srun a & wait'.
    private const string MarkVariable = "SWARM_SRUN_MARK";

    private static readonly TimeSpan s_markInterval = TimeSpan.FromSeconds(2);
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
    internal static LauncherGuard? Of(string folder, Func<string, string?> variable, TimeProvider time) =>
        variable("SLURM_JOB_ID") is { Length: > 0 } id ? new(Path.Combine(folder, "launchers"), id, time) : null;

    /// <summary>Runs a program of a step that has some cores, and ends it if it calls <c>srun</c>.</summary>
    /// <exception cref="SwarmException">The program has called <c>srun</c>, or the disk is full.</exception>
    internal async ValueTask<ProcessResult> RunAsync(
        ProcessSpec process,
        int cores,
        Func<ProcessSpec, CancellationToken, ValueTask<ProcessResult>> run,
        CancellationToken cancellationToken)
    {
        string mark = Path.Combine(folder, $"refused-{Guid.NewGuid():N}");
        process = process with { Environment = VariablesOf(process, cores, mark) };
        using CancellationTokenSource stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        try
        {
            // The caller of srun may wait for its tasks for ever, as MPICH's mpiexec does.
            await using ITimer watch = time.CreateTimer(_ => StopIfMarked(), null, s_markInterval, s_markInterval);
            ProcessResult result = await run(process, stop.Token);
            if (!File.Exists(mark))
            {
                return result;
            }
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested && File.Exists(mark))
        {
            // The watch has ended the program.
        }

        File.Delete(mark);
        throw new SwarmException(ErrorCode.CannotStart, Remedy);

        void StopIfMarked()
        {
            if (File.Exists(mark))
            {
                stop.Cancel();
            }
        }
    }

    /// <summary>Gives the slots to a program in a sandbox or container, which cannot reach Slurm.</summary>
    /// <param name="process">The program.</param>
    /// <param name="cores">The cores of its step.</param>
    /// <param name="shown">A folder that it can read but not write. It does not see the guard's own.</param>
    /// <exception cref="SwarmException">The disk is full.</exception>
    internal static ProcessSpec ForIsolated(ProcessSpec process, int cores, string shown)
    {
        // The file ends with its attempt, so it need not be durable.
        string hosts = Path.Combine(shown, $"hosts-{cores}");
        try
        {
            lock (s_writing)
            {
                if (!File.Exists(hosts))
                {
                    File.WriteAllText(hosts, HostsOf(cores));
                }
            }
        }
        catch (IOException failure)
        {
            throw DiskFailure.Of(failure, hosts);
        }

        return process with { Environment = HydraGuard.AddTo(WithSlots(process, cores, hosts), shown) };
    }

    private static string HostsOf(int cores) => $"localhost:{cores}\n";

    // Without a host file, MPICH would start one rank.
    private static Dictionary<string, string> WithSlots(ProcessSpec process, int cores, string hosts)
    {
        Dictionary<string, string> variables = new(process.Environment);
        variables.TryAdd("HYDRA_HOST_FILE", hosts);
        foreach ((string name, string value) in MpiRanks.OpenMpiSlots($"{cores}"))
        {
            variables.TryAdd(name, value);
        }

        return variables;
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
        string hosts = Write(Path.Combine(folder, $"hosts-{cores}"), HostsOf(cores));
        Dictionary<string, string> variables = WithSlots(process, cores, hosts);

        // With the id, srun submits no job. With the overlap, it does not wait for the cores of the worker's own task.
        variables["SLURM_JOB_ID"] = job;
        variables["SLURM_OVERLAP"] = "1";
        variables["SLURM_PROLOG"] = Write(Path.Combine(folder, "srun-prolog"), Prolog);
        variables[MarkVariable] = mark;
        return variables;
    }
}
