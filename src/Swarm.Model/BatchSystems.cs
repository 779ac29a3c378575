namespace Swarm.Model;

/// <summary>The built-in plugins that submit batch jobs.</summary>
internal static class BatchSystems
{
    internal static bool Include(string plugin) => plugin is "slurm" or "htcondor" or "lsf" or "pbs" or "flux";
}
