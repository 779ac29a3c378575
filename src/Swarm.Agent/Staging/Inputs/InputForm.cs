namespace Swarm.Agent.Staging.Inputs;

/// <summary>How an input file gets into a workspace.</summary>
internal enum InputForm
{
    WritableCopy,
    ReadOnlyCopy,

    /// <summary>A hard link to a copy that readers share.</summary>
    SharedCopy,

    /// <summary>A hard link to the store, in a workspace without programs.</summary>
    StoreLink,

    /// <summary>A read-only mount of the local original, or over a hard link to the store.</summary>
    Mount,

    /// <summary>The same, as part of one mount for the whole input.</summary>
    WholeMount,

    /// <summary>A symbolic link to a local original that the agent's user cannot write.</summary>
    SymbolicLink,
}
