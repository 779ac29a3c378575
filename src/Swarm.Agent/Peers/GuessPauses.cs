namespace Swarm.Agent.Peers;

/// <summary>
/// Delays the reply to a wrong token or proof. Guessing is infeasible anyway; the delay limits its cost to the server.
/// The number of concurrent delays is bounded.
/// </summary>
internal sealed class GuessPauses(TimeProvider time)
{
    private const int Most = 64;
    private static readonly TimeSpan s_pause = TimeSpan.FromSeconds(1);

    private int _open;

    /// <summary>Waits one second, unless too many callers are already waiting.</summary>
    internal async Task TakeAsync(CancellationToken cancellationToken)
    {
        try
        {
            if (Interlocked.Increment(ref _open) <= Most)
            {
                await Task.Delay(s_pause, time, cancellationToken);
            }
        }
        finally
        {
            Interlocked.Decrement(ref _open);
        }
    }
}
