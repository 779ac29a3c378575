namespace Swarm.Lab.Results;

/// <summary>The outcome of a run, from best to worst.</summary>
internal enum Verdict
{
    Ok,

    /// <summary>Jobs were unfinished at the timeout.</summary>
    TimedOut,

    /// <summary>A fault was not seen to take effect.</summary>
    Unverified,

    /// <summary>An invariant was violated.</summary>
    Violated,
}
