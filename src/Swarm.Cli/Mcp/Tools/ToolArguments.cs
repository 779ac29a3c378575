using System.Text.Json;
using Swarm.Model;

namespace Swarm.Cli.Mcp.Tools;

/// <summary>The checked arguments of one call, with the defaults of those that are absent.</summary>
internal sealed class ToolArguments
{
    private readonly OrderedDictionary<ToolParameter, JsonElement> _values = [];

    /// <exception cref="FormatException">An argument is unknown, missing or invalid.</exception>
    internal ToolArguments(IReadOnlyList<ToolParameter> parameters, IDictionary<string, JsonElement> given)
    {
        string[] names = [.. parameters.Select(parameter => parameter.Name)];
        if (given.Keys.Except(names).FirstOrDefault() is { } unknown)
        {
            throw new FormatException($"There is no parameter '{Printable.Of(unknown)}'. "
                + (names.Length == 0 ? "Leave it out." : $"Use {string.Join(", ", names)}."));
        }

        foreach (ToolParameter parameter in parameters)
        {
            // Some assistants fill in every parameter, with null or "" for those that they do not need.
            if (given.TryGetValue(parameter.Name, out JsonElement value) && value.ToString().Length > 0)
            {
                _values[parameter] = parameter.Accepts(value)
                    ? value : throw new FormatException($"'{parameter.Name}' must be {parameter.Expected}.");
            }
            else if (parameter.IsRequired)
            {
                throw new FormatException($"Add '{parameter.Name}': {parameter.Schema["description"]}.");
            }
            else if (parameter.Schema["default"] is { } standard)
            {
                _values[parameter] = JsonSerializer.SerializeToElement(standard);
            }
        }
    }

    /// <summary>The arguments that stand for options of the command, each joined to its value.</summary>
    internal string[] Options => [.. _values.Keys.Where(one => one.Option is not null).SelectMany(OptionsOf)];

    /// <summary>Whether a parameter has a value other than false or an empty list.</summary>
    internal bool Has(ToolParameter parameter) => _values.TryGetValue(parameter, out JsonElement value)
        && value.ValueKind != JsonValueKind.False
        && (value.ValueKind != JsonValueKind.Array || value.GetArrayLength() > 0);

    /// <summary>A string; empty if it is absent.</summary>
    internal string Text(ToolParameter parameter) => _values.GetValueOrDefault(parameter).ToString();

    /// <summary>A number that has a default.</summary>
    internal int Number(ToolParameter parameter) => (int)_values[parameter].GetDouble();

    internal string[] List(ToolParameter parameter) => _values.TryGetValue(parameter, out JsonElement list)
        ? [.. list.EnumerateArray().Select(item => item.ToString())] : [];

    private IEnumerable<string> OptionsOf(ToolParameter parameter) => _values[parameter].ValueKind switch
    {
        JsonValueKind.False => [],
        JsonValueKind.True => [parameter.Option!],
        JsonValueKind.Number => [$"{parameter.Option}={Number(parameter)}"],
        JsonValueKind.Array => List(parameter).Select(item => Joined(parameter, item)),
        _ => [Joined(parameter, Text(parameter))],
    };

    // An option without a value would take the next word.
    private static string Joined(ToolParameter parameter, string value) => string.IsNullOrWhiteSpace(value)
        ? throw new FormatException($"'{parameter.Name}' has an empty value. Leave that out.")
        : $"{parameter.Option}={value}";
}
