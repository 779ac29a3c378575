namespace Swarm.Sdk;

/// <summary>The keyword arguments of a Python call: <c>new KeywordArguments(new { n_estimators = 100 })</c>.</summary>
/// <param name="values">An object whose public properties are the arguments. They may be futures.</param>
public sealed class KeywordArguments(object values)
{
    internal IEnumerable<(string Name, object? Value)> All =>
        values.GetType().GetProperties().Select(property => (property.Name, property.GetValue(values)));
}
