using Swarm.Agent.Configuration;
using Swarm.Agent.Platform;

namespace Swarm.Agent.Peers.Routing;

/// <summary>
/// Bounds what an agent with many links spends on testing and reopening them. Otherwise late answers cause handshakes,
/// which make more answers late (docs/design/overlay.md#large-swarms). Thread-safe.
/// </summary>
internal sealed class LinkLoad(PeerOptions options, TimeProvider time)
{
    /// <summary>With fewer, each member watches all others, so that every link must be repaired at once.</summary>
    internal const int ManyLinks = 16;

    private const int RoutinePingsPerDelay = 3;
    private const int MaxRoutineDelays = 30;

    private readonly Signal _redialled = new();
    private int _redialling;

    internal int Links { get; set; }

    internal CpuStarvation Starvation { get; set; } = CpuStarvation.OfThisProcess(time);

    /// <summary>Whether a late answer says more about this process than about a path.</summary>
    internal bool IsOverloaded => Links >= ManyLinks && Starvation.IsStarved;

    /// <summary>The least time between the pings of a link that shows no fault.</summary>
    internal TimeSpan RoutineInterval =>
        Links < ManyLinks ? default : options.PingDelay * Math.Min(Links / RoutinePingsPerDelay, MaxRoutineDelays);

    /// <summary>Opens a link that has failed before. An overloaded agent opens one at a time.</summary>
    internal async Task<T> RedialAsync<T>(Func<CancellationToken, Task<T>> dial, CancellationToken cancellationToken)
    {
        for (Task ended = _redialled.Next; !TryBegin(); ended = _redialled.Next)
        {
            await Signal.WaitAsync([ended], options.PingDelay, time, cancellationToken);
        }

        try
        {
            return await dial(cancellationToken);
        }
        finally
        {
            Interlocked.Decrement(ref _redialling);
            _redialled.Raise();
        }
    }

    private bool TryBegin() => IsOverloaded
        ? Interlocked.CompareExchange(ref _redialling, 1, 0) == 0 : Interlocked.Increment(ref _redialling) > 0;
}
