using System.Globalization;
using System.Reflection;

namespace Swarm.Cli.Configuration;

/// <summary>Looks up the default values of an options type.</summary>
/// <param name="options">The options type.</param>
internal sealed class DefaultValues(Type options)
{
    private readonly object? _instance = Make(options);

    /// <summary>The default of a key, as text; null when it has none.</summary>
    internal string? Of(string key)
    {
        object? value = _instance;
        foreach (string word in key.Split(':'))
        {
            PropertyInfo? property = value?.GetType().GetProperty(word);
            value = property?.GetValue(value) ?? (property is null ? null : Make(property.PropertyType));
        }

        return value is IFormattable number ? number.ToString(null, CultureInfo.InvariantCulture) : value?.ToString();
    }

    /// <summary>A default instance; null for a type without a parameterless constructor.</summary>
    private static object? Make(Type type) =>
        type != typeof(string) && type.GetConstructor(Type.EmptyTypes) is not null ? Activator.CreateInstance(
            type) : null;
}
