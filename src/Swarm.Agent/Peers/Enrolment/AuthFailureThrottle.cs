namespace Swarm.Agent.Peers.Enrolment;

/// <summary>
/// Delays the reply to a wrong token or proof. Guessing is infeasible anyway; the delay limits its cost to the server.
/// The number of concurrent delays is bounded.
/// </summary>
internal sealed class AuthFailureThrottle(TimeProvider time)
{
    private const int MaxWaiting = 64;
    private static readonly TimeSpan s_pause = TimeSpan.FromSeconds(1);

    private int _waiting;

    /// <summary>Waits one second, unless too many callers are already waiting.</summary>
    internal async Task DelayAsync(CancellationToken cancellationToken)
    {
        try
        {
            if (Interlocked.Increment(ref _waiting) <= MaxWaiting)
            {
                await Task.Delay(s_pause, time, cancellationToken);
            }
        }
        finally
        {
            Interlocked.Decrement(ref _waiting);
        }
    }
}
