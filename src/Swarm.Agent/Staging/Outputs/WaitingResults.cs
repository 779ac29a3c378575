namespace Swarm.Agent.Staging.Outputs;

/// <summary>
/// Gives turns to the results that wait for the same thing. However many they are, one tries after each pause.
/// </summary>
internal sealed class WaitingResults(TimeProvider time)
{
    private readonly Dictionary<string, LinkedList<Waiter>> _lines = new(StringComparer.Ordinal);
    private readonly Lock _gate = new();

    /// <summary>Waits until the caller has been first in line for a pause, is woken, or has no time left.</summary>
    internal async Task WaitAsync(string subject, TimeSpan pause, TimeSpan left, CancellationToken cancellationToken)
    {
        using CancellationTokenSource late = new(left, time);
        using CancellationTokenSource either =
            CancellationTokenSource.CreateLinkedTokenSource(late.Token, cancellationToken);
        LinkedListNode<Waiter> place = Enter(subject);
        await place.Value.First.Task.WaitAsync(either.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await place.Value.Woken.Task.WaitAsync(pause, time, either.Token)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        Leave(subject, place);
        cancellationToken.ThrowIfCancellationRequested();
    }

    /// <summary>Lets the next few try at once, because one got through.</summary>
    internal void OnPassed(string subject)
    {
        lock (_gate)
        {
            foreach (Waiter next in (_lines.GetValueOrDefault(subject) ?? [])
                .Where(one => !one.Woken.Task.IsCompleted).Take(Outage.WakeFactor))
            {
                next.Woken.SetResult();
            }
        }
    }

    private LinkedListNode<Waiter> Enter(string subject)
    {
        lock (_gate)
        {
            Waiter waiter = new();
            if (_lines.TryAdd(subject, []))
            {
                waiter.First.SetResult();
            }

            return _lines[subject].AddLast(waiter);
        }
    }

    private void Leave(string subject, LinkedListNode<Waiter> place)
    {
        lock (_gate)
        {
            LinkedList<Waiter> line = _lines[subject];
            line.Remove(place);
            line.First?.Value.First.TrySetResult();
            if (line.Count == 0)
            {
                _lines.Remove(subject);
            }
        }
    }

    private sealed class Waiter
    {
        internal TaskCompletionSource First { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        internal TaskCompletionSource Woken { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }
}
