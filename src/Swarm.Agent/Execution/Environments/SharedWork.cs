using System.Collections.Concurrent;

namespace Swarm.Agent.Execution.Environments;

/// <summary>
/// Makes one value at a time and remembers it. The attempts that wait for the same value share its failure too. If the
/// attempt that makes it is canceled, the next one starts again, so no work outlives its attempt.
/// </summary>
/// <param name="capacity">How many values are remembered; all are forgotten when there are more.</param>
internal sealed class SharedWork<TKey, TValue>(int capacity) : IDisposable
    where TKey : notnull
{
    private readonly SemaphoreSlim _turn = new(1);
    private readonly ConcurrentDictionary<TKey, TValue> _values = new();
    private readonly Dictionary<TKey, (long Number, SwarmException Error)> _failures = [];
    private long _failureCount;

    /// <inheritdoc/>
    public void Dispose() => _turn.Dispose();

    /// <summary>The remembered value if it is still valid, or else a new one.</summary>
    /// <exception cref="SwarmException">It could not be made.</exception>
    internal async Task<TValue> GetAsync(
        TKey key, Func<TValue, bool> isValid, Func<Task<TValue>> make, CancellationToken cancellationToken)
    {
        if (_values.TryGetValue(key, out TValue? value) && isValid(value))
        {
            return value;
        }

        long failedBefore = Interlocked.Read(ref _failureCount);
        await _turn.WaitAsync(cancellationToken);
        try
        {
            if (_failures.TryGetValue(key, out (long Number, SwarmException Error) last) && last.Number > failedBefore)
            {
                throw new SwarmException(last.Error.Code, last.Error.Message, last.Error)
                {
                    Outage = last.Error.Outage,
                };
            }

            return _values.TryGetValue(key, out value) && isValid(value) ? value : await MakeAsync(key, make);
        }
        finally
        {
            _turn.Release();
        }
    }

    private async Task<TValue> MakeAsync(TKey key, Func<Task<TValue>> make)
    {
        if (_values.Count + _failures.Count >= capacity)
        {
            _values.Clear();
            _failures.Clear();
        }

        try
        {
            return _values[key] = await make();
        }
        catch (SwarmException failure)
        {
            _failures[key] = (Interlocked.Increment(ref _failureCount), failure);
            throw;
        }
    }
}
