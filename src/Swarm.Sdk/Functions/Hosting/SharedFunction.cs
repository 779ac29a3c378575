using System.Collections.Concurrent;
using Swarm.Sdk.Functions.Values;

namespace Swarm.Sdk.Functions.Hosting;

/// <summary>
/// Gives each call of an activity the function with its captured values as they were sent. The calls share one copy
/// until one of them changes it.
/// </summary>
/// <param name="read">Reads the function, and reports each captured value to the callback.</param>
internal sealed class SharedFunction(Func<Action<object?, Type>, object> read)
{
    private readonly ConcurrentQueue<(object? Value, Type Type, int? Hash)> _captured = [];
    private object? _shared;

    /// <summary>The function for the next call.</summary>
    internal object Next()
    {
        if (_captured.Any(one => HashOf(one.Value, one.Type) != one.Hash))
        {
            _shared = null;
            _captured.Clear();
        }

        return _shared ??= read((value, type) => _captured.Enqueue((value, type, HashOf(value, type))));
    }

    private static int? HashOf(object? value, Type type)
    {
        try
        {
            return value is string ? 0 : ValueHash.Of(value, type);
        }
        catch (UnsendableException)
        {
            // It could be sent before, so this is a change too.
            return null;
        }
    }
}
