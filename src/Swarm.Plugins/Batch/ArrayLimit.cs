namespace Swarm.Plugins.Batch;

/// <summary>The limit that a refused array ran into, if a smaller one could be accepted.</summary>
internal enum ArrayLimit
{
    /// <summary>The refusal has nothing to do with the array's size.</summary>
    None = 0,

    /// <summary>The largest array that the site accepts.</summary>
    Size = 1,

    /// <summary>The number of jobs in the queue, in which each element counts. It frees up as jobs end.</summary>
    QueuedJobs = 2,
}
