namespace Swarm.Agent.Storage;

/// <summary>The span in which modification times should lie, in nanoseconds since 1970.</summary>
/// <param name="NotBefore">The lower bound for files that activities wrote; 0 for none.</param>
/// <param name="NotAfter">The upper bound.</param>
internal readonly record struct WriteWindow(long NotBefore, long NotAfter)
{
    /// <summary>From a moment until now.</summary>
    internal static WriteWindow Since(long notBefore, TimeProvider time) => new(notBefore, Now(time));

    /// <summary>The present moment.</summary>
    internal static long Now(TimeProvider time) =>
        (time.GetUtcNow() - DateTimeOffset.UnixEpoch).Ticks * TimeSpan.NanosecondsPerTick;
}
