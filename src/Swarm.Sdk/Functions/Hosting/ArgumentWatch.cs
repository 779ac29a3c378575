using System.Reflection;
using Swarm.Sdk.Functions.Values;

namespace Swarm.Sdk.Functions.Hosting;

/// <summary>Notices a call that changes an argument and cannot return it, which nobody would see.</summary>
/// <param name="isWatched">Whether to watch the argument at a position, with its value.</param>
internal sealed class ArgumentWatch(Func<int, object?, bool> isWatched)
{
    private (int Index, object? Value, Type Type, int? Hash)[] _values = [];

    /// <summary>Null while no call has.</summary>
    internal string? Warning { get; private set; }

    internal void Begin(object?[] values, MethodInfo function) => _values = Warning is not null ? [] :
    [
        .. from to in function.GetParameters()
           let value = values[to.Position]
           where isWatched(to.Position, value)
           select (to.Position, value, to.ParameterType, ValueHash.OrNull(value, to.ParameterType)),
    ];

    internal void End()
    {
        if (_values.Where(one => ValueHash.OrNull(one.Value, one.Type) != one.Hash).ToArray() is [var changed, ..])
        {
            Warning = $"the function has changed its copy of argument {changed.Index + 1} and does not return it, so "
                + "your program and later calls do not see the change. Return the changed value, or keep the "
                + "object in a service.";
        }

        _values = [];
    }
}
