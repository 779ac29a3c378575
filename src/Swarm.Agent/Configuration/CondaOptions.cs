namespace Swarm.Agent.Configuration;

/// <summary>How the agent builds conda environments.</summary>
public sealed record CondaOptions
{
    /// <summary>The path of micromamba, mamba or conda. Default: the first of these on PATH.</summary>
    public string? Program { get; init; }

    /// <summary>
    /// The channels for a list of packages, and for a file that names none, as names or URLs. Default: conda-forge.
    /// This is a default, and does not restrict the channels of a campaign.
    /// </summary>
    public IReadOnlyList<string> Channels { get; init; } = [];

    /// <summary>
    /// The CUDA version of the nodes' drivers, for which the packages of activities with GPUs are chosen. Default: the
    /// agent's variable <c>CONDA_OVERRIDE_CUDA</c>, else that of its host's driver, else 12.
    /// </summary>
    public string? Cuda { get; init; }
}
