using System.Globalization;
using System.Reflection;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace Swarm.Sdk.Functions.Code;

/// <summary>
/// Gives functions the formats of numbers and dates that their program has. A host has no data of cultures, so the
/// settings travel, and the rules for comparing text and other calendars cannot.
/// </summary>
internal static class CallCulture
{
    private static readonly Type[] s_kinds = [typeof(string), typeof(int), typeof(string[]), typeof(int[])];

    /// <summary>The settings of the current culture that differ from the invariant ones; null for none.</summary>
    internal static JsonObject? Describe()
    {
        JsonObject changed = [];
        CultureInfo culture = CultureInfo.CurrentCulture;
        foreach (PropertyInfo setting in ReferenceEquals(culture, CultureInfo.InvariantCulture) ? [] : Settings())
        {
            JsonNode value = JsonOf(setting.GetValue(HolderOf(setting, culture)));
            if (!JsonNode.DeepEquals(value, JsonOf(setting.GetValue(HolderOf(setting, CultureInfo.InvariantCulture)))))
            {
                changed[setting.Name] = value;
            }
        }

        return changed.Count > 0 ? changed : null;
    }

    /// <summary>The culture of a call; null for the invariant one.</summary>
    internal static CultureInfo? Read(JsonElement call)
    {
        if (!call.TryGetProperty("culture", out JsonElement changed))
        {
            return null;
        }

        CultureInfo culture = (CultureInfo)CultureInfo.InvariantCulture.Clone();
        foreach (PropertyInfo setting in Settings())
        {
            if (changed.TryGetProperty(setting.Name, out JsonElement value))
            {
                setting.SetValue(HolderOf(setting, culture), ValueOf(value, setting.PropertyType));
            }
        }

        return culture;
    }

    /// <summary>What some code would do otherwise in a host than in this program; null for nothing.</summary>
    internal static string? FindDifference(CodeReach reach)
    {
        MethodBase[] called =
            [.. reach.Reached.SelectMany(one => one.Node.Instructions).Select(one => one.Operand).OfType<MethodBase>()];
        CultureInfo culture = CultureInfo.CurrentCulture;
        if (culture.CompareInfo.Compare("a", "B") < 0 && Array.Exists(called, OrdersText))
        {
            return "may sort text, which a function does by character codes and your program by language; pass "
                + "StringComparer.Ordinal, or sort in your program";
        }

        if (culture.TextInfo.ToUpper('i') != 'I'
            && called.Any(one => one.Name is "ToUpper" or "ToLower" && one.Module == typeof(string).Module))
        {
            return $"changes the case of text, but not by the rules of {culture.Name}; use ToUpperInvariant";
        }

        return culture.DateTimeFormat.Calendar is not GregorianCalendar
            && called.Any(one => one.DeclaringType == typeof(DateTime))
            ? $"has the Gregorian calendar, and not that of {culture.Name}; format dates in your program" : null;
    }

    private static bool OrdersText(MethodBase method) =>
        !method.GetParameters().Any(one => one.ParameterType.Name is "IComparer`1" or "Comparison`1"
            or nameof(StringComparison))
        && (method.DeclaringType == typeof(string) ? method.Name is nameof(string.Compare) or nameof(string.CompareTo)
            : method.DeclaringType == typeof(StringComparer) ? method.Name.Contains("Culture", StringComparison.Ordinal)
            : method.IsConstructor
                ? method.DeclaringType is { Name: "SortedSet`1" or "SortedDictionary`2" or "SortedList`2" } sorted
                && sorted.GenericTypeArguments.FirstOrDefault() == typeof(string)
            : method.Name is "Order" or "OrderDescending" or "OrderBy" or "OrderByDescending" or "ThenBy"
                or "ThenByDescending" or "Sort" or "Min" or "Max" or "MinBy" or "MaxBy"
                && (method.IsGenericMethod ? method.GetGenericArguments() : method.DeclaringType!.GenericTypeArguments)
                    .LastOrDefault() == typeof(string));

    // The setter of a separator resets the patterns, and the full pattern is computed from the others.
    private static IEnumerable<PropertyInfo> Settings() =>
        typeof(NumberFormatInfo).GetProperties().Concat(typeof(DateTimeFormatInfo).GetProperties())
            .Where(one => one.CanWrite && (one.PropertyType.IsEnum || s_kinds.Contains(one.PropertyType)))
            .OrderBy(one => !one.Name.EndsWith("Separator", StringComparison.Ordinal))
            .ThenBy(one => one.Name == nameof(DateTimeFormatInfo.FullDateTimePattern))
            .ThenBy(one => one.Name, StringComparer.Ordinal);

    private static object HolderOf(PropertyInfo setting, CultureInfo culture) =>
        setting.DeclaringType == typeof(NumberFormatInfo) ? culture.NumberFormat : culture.DateTimeFormat;

    private static JsonNode JsonOf(object? value) => value switch
    {
        string text => text,
        Array items => new JsonArray([.. items.Cast<object>().Select(JsonOf)]),
        _ => Convert.ToInt32(value, CultureInfo.InvariantCulture),
    };

    private static object ValueOf(JsonElement json, Type type) => json.ValueKind switch
    {
        JsonValueKind.String => json.GetString()!,
        JsonValueKind.Array => Values.Source.ArrayOf(
            json.EnumerateArray().Select(one => ValueOf(one, type.GetElementType()!)), type.GetElementType()!),
        _ => type.IsEnum ? Enum.ToObject(type, json.GetInt32()) : json.GetInt32(),
    };
}
