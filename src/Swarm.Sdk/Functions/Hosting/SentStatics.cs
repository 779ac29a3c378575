using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json;
using Swarm.Sdk.Functions.Code;
using Swarm.Sdk.Functions.Values;

namespace Swarm.Sdk.Functions.Hosting;

/// <summary>Sets the static fields whose values have come with the functions of one activity.</summary>
internal sealed class SentStatics(Func<string, Type> typeOf)
{
    private readonly Dictionary<FieldInfo, object?> _values = [];

    /// <summary>Sets those in the description of a function.</summary>
    internal void Set(JsonElement described, ValueReader reader)
    {
        if (!described.TryGetProperty("statics", out JsonElement all))
        {
            return;
        }

        foreach (JsonElement one in all.EnumerateArray())
        {
            Type type = typeOf(one.GetProperty("type").GetString()!);
            FieldInfo field = type.GetField(one.GetProperty("field").GetString()!, Closures.OwnMembers)!;
            RuntimeHelpers.RunClassConstructor(type.TypeHandle);
            StaticSetting.Assign(
                field,
                Source.ReadCaptured(StaticSetting.NameOf(field), one.GetProperty("value"), field.FieldType, reader));
            lock (_values)
            {
                _values[field] = field.GetValue(null);
            }
        }
    }

    /// <summary>Finds an assignment that the code does not show, such as one through a reference.</summary>
    /// <exception cref="InvalidOperationException">There was one.</exception>
    internal void RequireUnchanged()
    {
        foreach ((FieldInfo field, object? value) in _values)
        {
            if (!(field.FieldType.IsValueType
                ? ValueHash.OrNull(field.GetValue(null), field.FieldType) == ValueHash.OrNull(value, field.FieldType)
                : ReferenceEquals(field.GetValue(null), value)))
            {
                throw new InvalidOperationException(
                    $"The function has changed {StaticFields.NameOf(field)}, which your program sets and would not "
                    + "see changed. Return the result instead.");
            }
        }
    }
}
