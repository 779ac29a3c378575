namespace Swarm.Plugins.Batch;

/// <summary>Leaves out of a job's request what a site that gives whole nodes refuses to be asked for.</summary>
internal static class OmittedNeeds
{
    internal const string Memory = "memory";
    internal const string Gpus = "gpus";

    /// <summary>What to request at a site.</summary>
    internal static JobRequirements Apply(JobRequirements needs, PluginSite site) => needs with
    {
        MemoryMib = site.BatchOmits.Contains(Memory) ? 0 : needs.MemoryMib,
        GpusPerNode = site.BatchOmits.Contains(Gpus) ? 0 : needs.GpusPerNode,
    };

    /// <summary>The clause to add to a refusal that mentions such a request; empty for any other.</summary>
    internal static string RemedyFor(JobRequirements requested, string refusal)
    {
        string? need = requested.MemoryMib > 0 && BatchText.ContainsAny(refusal, "--mem", "Memory specification")
            ? Memory : requested.GpusPerNode > 0 && BatchText.ContainsAny(refusal, "--gpus", "--gres", "(gres)")
            ? Gpus : null;
        return need is null ? "" : $"; check the job's {need} and queue or, if this site takes no such request, "
            + $"add '{need}' to the agent's execution.batchOmits";
    }
}
