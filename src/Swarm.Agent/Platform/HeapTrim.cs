namespace Swarm.Agent.Platform;

/// <summary>A garbage collection that an idle agent forces.</summary>
internal enum HeapTrim
{
    None,

    /// <summary>Collects the youngest generation, so that the same few pages are used again.</summary>
    Young,

    /// <summary>Compacts the whole heap, and returns the free memory to the system.</summary>
    Full,
}
