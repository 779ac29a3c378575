namespace Swarm.Lab.Experiments;

/// <summary>The dependencies between generated jobs.</summary>
internal enum WorkloadShape
{
    /// <summary>Independent jobs.</summary>
    Bag,

    /// <summary>Parallel chains: each job reads the output of the one before it.</summary>
    Chains,

    /// <summary>Layers: each job reads the outputs of two random jobs of the layer before.</summary>
    Layers,
}
