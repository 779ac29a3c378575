using Swarm.Agent.Platform;

namespace Swarm.Agent.Execution.Processes;

/// <summary>The programs of one attempt, whose CPU and memory are sampled on this host.</summary>
internal interface ISampledPrograms
{
    /// <summary>The samples so far, with the CPU in thousandths of a core. A frozen keeper never answers.</summary>
    Task<UsageSample[]> ReadSamplesAsync();
}
