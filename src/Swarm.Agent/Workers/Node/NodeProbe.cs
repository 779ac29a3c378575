using System.ComponentModel;
using System.Globalization;
using Swarm.Agent.Execution.Processes;
using Swarm.Agent.Platform;
using Swarm.Agent.Programs;

namespace Swarm.Agent.Workers.Node;

/// <summary>Finds what a worker may use of its node: its batch job's share, or else all of it.</summary>
internal sealed class NodeProbe(Func<string, string?> variable, TimeProvider time)
{
    private static readonly TimeSpan s_queryLimit = TimeSpan.FromSeconds(20);

    internal string Host => string.Concat((variable("SLURMD_NODENAME") ?? Environment.MachineName)
        .Where(c => char.IsAsciiLetterOrDigit(c) || c == '-').Take(40));

    internal int Cores => (int)Math.Max(
        1,
        Number("SLURM_CPUS_PER_TASK") ?? (Number("SLURM_CPUS_ON_NODE") / Tasks) ?? PbsCores ?? (LsfSlots / Tasks)
            ?? OfCondorSlot("Cpus") ?? Environment.ProcessorCount);

    internal long MemoryMib => JobMemoryMib ?? ((GC.GetGCMemoryInfo().TotalAvailableMemoryBytes >> 20) / Tasks);

    /// <summary>Its share of the job's memory; null if the batch system does not name one.</summary>
    internal long? JobMemoryMib =>
        (Number("SLURM_MEM_PER_NODE") / Tasks) ?? (Number("SLURM_MEM_PER_CPU") * Cores) ?? OfCondorSlot("Memory");

    // A job without such a variable was given none of the node's devices.
    internal int Gpus => GpuPool.Variables.Select(variable).OfType<string>().FirstOrDefault() is { } listed
        ? listed.Split(',', StringSplitOptions.RemoveEmptyEntries).Count(name => name is not ("-1" or "NoDevFiles"))
        : SignalSkew.IsInBatchJob(variable) ? 0
        : Enumerable.Range(0, 64).Count(number => File.Exists($"/dev/nvidia{number}"));

    // The workers of one launcher on this node. The first variable looks like "2(x3),1".
    private long Tasks => Parse(variable("SLURM_STEP_TASKS_PER_NODE")?.Split('(', ',')[0])
        ?? Number("OMPI_COMM_WORLD_LOCAL_SIZE") ?? Number("MPI_LOCALNRANKS") ?? Number("PALS_LOCAL_SIZE") ?? 1;

    // NCPUS counts the threads of one MPI process, and the file has a line for each process.
    private long? PbsCores => FileOf("PBS_NODEFILE").Split('\n').Count(IsThisHost) is > 1 and int processes
        ? Math.Max(processes / Tasks, Number("NCPUS") ?? 1) : Number("NCPUS");

    // The variable looks like "first 4 second 8".
    private long? LsfSlots => variable("LSB_MCPU_HOSTS")?.Split(' ', StringSplitOptions.RemoveEmptyEntries).Chunk(2)
        .Where(pair => IsThisHost(pair[0])).Sum(pair => Parse(pair[^1])) is long slots and > 0 ? slots : null;

    /// <summary>The rest of its job's wall time; null if it has no end, or that is unknown.</summary>
    internal async Task<TimeSpan?> GetRemainingAsync() =>
        Number("SLURM_JOB_END_TIME") is { } end ? DateTimeOffset.FromUnixTimeSeconds(end) - time.GetUtcNow()
        : await AskRemainingAsync();

    /// <summary>The same from the batch system itself, which knows of suspensions.</summary>
    internal async Task<TimeSpan?> AskRemainingAsync() =>
        variable("SLURM_JOB_ID") is { } job ? ParseTimeLeft(await AskAsync("squeue", "-h", "-j", job, "-o", "%L"))
        : variable("PBS_JOBID") is { } id ? ParsePbsTimeLeft(await AskAsync("qstat", "-f", id))
        : null;

    /// <summary>Reads <c>[[DAYS-]HOURS:]MINUTES:SECONDS</c>; null for a word such as UNLIMITED.</summary>
    internal static TimeSpan? ParseTimeLeft(string text) =>
        text.Trim().Split('\n')[0].Split('-', ':') is { Length: >= 2 and <= 4 } parts
            ? TimeSpan.FromSeconds(
                Enumerable.Reverse(parts).Zip([1, 60, 3600, 86_400], (part, unit) => (Parse(part) ?? 0) * unit).Sum())
            : null;

    /// <summary>Reads the output of <c>qstat -f</c>, which has no used time for a job that has just begun.</summary>
    internal static TimeSpan? ParsePbsTimeLeft(string job) => ParseTimeLeft(ValueIn(job, "Resource_List.walltime"))
        - (ParseTimeLeft(ValueIn(job, "resources_used.walltime")) ?? TimeSpan.Zero);

    private static string ValueIn(string lines, string name) => lines.Split('\n')
        .Select(line => line.Split('=', 2, StringSplitOptions.TrimEntries))
        .FirstOrDefault(pair => pair[0] == name)?[^1] ?? "";

    private static long? Parse(string? text) =>
        uint.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out uint number) && number > 0
            ? number : null;

    private static bool IsThisHost(string name) =>
        name.Split('.')[0].Equals(Environment.MachineName, StringComparison.OrdinalIgnoreCase);

    private string FileOf(string name) => variable(name) is { } path ? ProcFile.Read(path) ?? "" : "";

    private long? OfCondorSlot(string name) => Parse(ValueIn(FileOf("_CONDOR_MACHINE_AD"), name));

    private long? Number(string name) => Parse(variable(name));

    private static async Task<string> AskAsync(string program, params string[] arguments)
    {
        try
        {
            return (await HostProgram.RunAsync(new(program, arguments), s_queryLimit, default)).StandardOutput;
        }
        catch (Exception unanswered) when (unanswered is TimeoutException or Win32Exception)
        {
            return "";
        }
    }
}
