using Swarm.Model;

namespace Swarm.Plugins.Movers;

/// <summary>
/// The operations on one FTP server. Servers limit the connections of a client, so those that it turns away are repeated
/// one at a time.
/// </summary>
internal sealed class FtpServerQueue(TimeProvider time)
{
    private const int TriesAlone = 3;

    private static readonly TimeSpan s_pause = TimeSpan.FromSeconds(1);

    private Task _last = Task.CompletedTask;
    private int _active;

    internal async Task<T> RunAsync<T>(Func<Task<T>> operation, CancellationToken cancellationToken)
    {
        Interlocked.Increment(ref _active);
        try
        {
            return await operation();
        }
        catch (SwarmException refusal) when (IsBusy(refusal))
        {
            // It joins the queue.
        }
        finally
        {
            Interlocked.Decrement(ref _active);
        }

        TaskCompletionSource turn = new(TaskCreationOptions.RunContinuationsAsynchronously);
        try
        {
            await Interlocked.Exchange(ref _last, turn.Task).WaitAsync(cancellationToken);
            for (int alone = 0; ; await Task.Delay(s_pause, time, cancellationToken))
            {
                try
                {
                    if (Volatile.Read(ref _active) == 0)
                    {
                        return await operation();
                    }
                }
                catch (SwarmException refusal) when (IsBusy(refusal) && (_active > 0 || ++alone < TriesAlone))
                {
                    // The server may still count a connection that has just ended.
                }
            }
        }
        finally
        {
            turn.SetResult();
        }
    }

    private static bool IsBusy(SwarmException failure) => FtpSession.IsBusy(failure.InnerException);
}
