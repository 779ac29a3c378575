using System.Runtime.CompilerServices;

namespace Swarm.Sdk.Functions.Values;

/// <summary>A part of a value that can be made only after all of it has been read, as in a cycle.</summary>
/// <param name="needs">The parts from which it is made. They are looked at when all has been read.</param>
/// <param name="compares">Whether making it compares objects, whose fields must then all be set.</param>
/// <param name="make">Makes it.</param>
internal sealed class Later(IEnumerable<object?> needs, bool compares, Func<object?> make)
{
    private bool _isMade;
    private object? _value;

    /// <summary>What a list will have at an index.</summary>
    internal static Later At(List<object?> list, int index) =>
        new(list.Skip(index).Take(1), compares: false, () => ValueOf(list[index]));

    /// <summary>A part itself, or what has been made of it.</summary>
    internal static object? ValueOf(object? part) => part is Later later ? later._value : part;

    /// <summary>Makes it and what it needs, unless that would compare objects too early.</summary>
    internal bool TryMake(bool mayCompare)
    {
        RuntimeHelpers.EnsureSufficientExecutionStack();
        if (!_isMade && (mayCompare || !compares) && needs.OfType<Later>().All(one => one.TryMake(mayCompare)))
        {
            (_value, _isMade) = (make(), true);
        }

        return _isMade;
    }
}
