using System.Collections.Concurrent;
using Swarm.Sdk.Functions.Values;

namespace Swarm.Sdk.Functions.Hosting;

/// <summary>
/// Gives each call of an activity the function with its captured values as they were sent. The calls share one copy
/// until one of them changes it.
/// </summary>
/// <param name="read">Reads the function, and reports each captured value to the callback, if there is one.</param>
/// <param name="time">Bounds the cost of the checks.</param>
internal sealed class SharedFunction(Func<Action<object?, Type>?, object> read, TimeProvider time)
{
    // Short calls may capture a large value, so beyond this the checks get a tenth of the time.
    private static readonly TimeSpan s_freeChecking = TimeSpan.FromMilliseconds(20);

    private readonly ConcurrentQueue<(object? Value, Type Type, int? Hash)> _captured = [];
    private readonly long _start = time.GetTimestamp();
    private object? _shared;
    private bool _isChanging;
    private int _uncheckedCalls;
    private TimeSpan _checking;

    /// <summary>The function for the next call.</summary>
    /// <exception cref="InvalidOperationException">An earlier call may have seen the change of another.</exception>
    internal object Next()
    {
        if (_uncheckedCalls > 0 && _checking < s_freeChecking + (time.GetElapsedTime(_start) / 10))
        {
            Check();
        }

        if (_isChanging)
        {
            return read(null);
        }

        _uncheckedCalls++;
        return _shared ??= read((value, type) => _captured.Enqueue((value, type, HashOf(value, type))));
    }

    /// <summary>Follows the last call.</summary>
    /// <exception cref="InvalidOperationException">A call may have seen the change of another.</exception>
    internal void Finish()
    {
        if (_uncheckedCalls > 1)
        {
            Check();
        }
    }

    private static int? HashOf(object? value, Type type)
    {
        try
        {
            return ValueHash.Of(value, type);
        }
        catch (UnsendableException)
        {
            // It could be sent before, so this is a change too.
            return null;
        }
    }

    private void Check()
    {
        long start = time.GetTimestamp();
        if (_captured.FirstOrDefault(one => HashOf(one.Value, one.Type) != one.Hash).Type is { } changed)
        {
            if (_uncheckedCalls > 1)
            {
                throw new InvalidOperationException(
                    $"A call has changed a captured {ValueContracts.NameOf(changed)} that others share. Copy it inside "
                    + "the function first.");
            }

            (_isChanging, _shared) = (true, null);
            _captured.Clear();
        }

        _uncheckedCalls = 0;
        _checking += time.GetElapsedTime(start);
    }
}
