using System.Collections.Concurrent;
using Swarm.Sdk.Functions.Values;

namespace Swarm.Sdk.Functions.Hosting;

/// <summary>
/// The function of an activity's calls. They must not change a captured variable, because the program would not see
/// that. They share the value of a captured future until one of them changes it.
/// </summary>
internal sealed class SharedFunction
{
    private readonly ConcurrentQueue<(string? Name, object? Value, Type Type, int? Hash)> _captured = [];
    private readonly Func<Action<string?, object?, Type>, object> _read;
    private readonly bool _isCalledOnce;
    private readonly KeptValues? _kept;

    /// <param name="read">Reads the function with a <see cref="ValueReader.OnCapture"/>.</param>
    /// <param name="isCalledOnce">Whether the values of futures need no check.</param>
    /// <param name="kept">The values whose hashes are known; null for none.</param>
    internal SharedFunction(
        Func<Action<string?, object?, Type>, object> read, bool isCalledOnce, KeptValues? kept = null)
    {
        (_read, _isCalledOnce, _kept) = (read, isCalledOnce, kept);
        Current = read(Note);
    }

    /// <summary>The function for the next call.</summary>
    internal object Current { get; private set; }

    /// <exception cref="InvalidOperationException">The last call has changed a captured variable.</exception>
    internal void EndCall()
    {
        string?[] changed =
            [.. from one in _captured where ValueHash.OrNull(one.Value, one.Type) != one.Hash select one.Name];
        if (changed.OfType<string>().FirstOrDefault() is { } name)
        {
            throw new InvalidOperationException(
                $"The function has changed the captured '{name}', which your program would not see. Change an "
                + "argument or a copy instead, and return the result.");
        }

        if (changed.Length > 0)
        {
            _captured.Clear();
            Current = _read(Note);
        }
    }

    private void Note(string? name, object? value, Type type)
    {
        if (value is not string && !type.IsPrimitive && (name is not null || !_isCalledOnce))
        {
            // A future may be read on any thread, but is never kept.
            int? known = name is null ? null : _kept?.HashOf(value, type);
            _captured.Enqueue((name, value, type, known ?? ValueHash.OrNull(value, type)));
        }
    }
}
