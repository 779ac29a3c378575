namespace Swarm.Plugins.Batch.Slurm;

/// <summary>Requests a job's memory with <c>--mem-per-cpu</c> at a site that refuses <c>--mem</c>.</summary>
internal static class MemoryPerCore
{
    /// <summary>The request in that form; null if the refusal is about something else.</summary>
    /// <remarks>A site's submit filter has only its message to say what it wants.</remarks>
    internal static JobRequirements? For(JobRequirements needs, string refusal)
    {
        if (needs.MemoryMib == 0 || !BatchText.ContainsAny(refusal, "--mem", "mem-per-cpu")
            || needs.Flags.Any(flag => flag.StartsWith("--mem=", StringComparison.Ordinal)
                || flag.StartsWith("--mem-per-", StringComparison.Ordinal)))
        {
            return null;
        }

        long cores = Math.Max(1, (long)needs.TasksPerNode * needs.CoresPerTask);
        long mibPerCore = (needs.MemoryMib + cores - 1) / cores;
        return needs with { MemoryMib = 0, Flags = [$"--mem-per-cpu={mibPerCore}M", .. needs.Flags] };
    }
}
