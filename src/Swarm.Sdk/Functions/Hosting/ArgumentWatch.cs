using System.Reflection;
using Swarm.Sdk.Functions.Values;

namespace Swarm.Sdk.Functions.Hosting;

/// <summary>Notices a call without a result or an output that changes an argument, which nobody would see.</summary>
internal sealed class ArgumentWatch
{
    private (object? Value, Type Type, int? Hash)[] _values = [];

    /// <summary>Null while no call has.</summary>
    internal string? Warning { get; private set; }

    internal void Begin(object?[] values, MethodInfo function) => _values = Warning is not null ? []
        : [.. values.Zip(
            function.GetParameters(),
            (value, to) => (value, to.ParameterType, ValueHash.OrNull(value, to.ParameterType)))];

    internal void End()
    {
        if (Array.FindIndex(_values, one => ValueHash.OrNull(one.Value, one.Type) != one.Hash) is >= 0 and int index)
        {
            Warning = $"the function has changed its copy of argument {index + 1} and returns nothing, so your program "
                + "does not see the change. Return the changed value.";
        }

        _values = [];
    }
}
