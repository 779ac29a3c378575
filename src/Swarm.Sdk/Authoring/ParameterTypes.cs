using System.Collections;
using System.Globalization;
using System.Numerics;

namespace Swarm.Sdk.Authoring;

/// <summary>Reads and writes the values of parameters.</summary>
internal static class ParameterTypes
{
    private static readonly CultureInfo s_invariant = CultureInfo.InvariantCulture;

    private static readonly Dictionary<Type, Kind> s_kinds = new()
    {
        [typeof(string)] = new("TEXT", "text", text => text),
        [typeof(bool)] = new("", "true or false", text => FlagOf(text)),
        [typeof(int)] = new("N", "a whole number", text => WholeOf<int>(text)),
        [typeof(long)] = new("N", "a whole number", text => WholeOf<long>(text)),
        [typeof(double)] = new("NUMBER", "a number such as 0.5", text => NumberOf(text)),
        [typeof(TimeSpan)] = new("TIME", $"a time such as {DurationParser.Forms}", text => DurationParser.Read(text)),
        [typeof(UserFile)] = new("PATH", "a path", text => text.Length == 0 ? null : new UserFile(text)),
    };

    /// <summary>How values of a type are read; null if a parameter cannot have it.</summary>
    internal static Kind? Of(Type type) => type.IsEnum ? OfEnumeration(type) : s_kinds.GetValueOrDefault(type);

    /// <summary>A Boolean in any spelling of YAML 1.1; null for other text.</summary>
    internal static bool? FlagOf(string text) => text.ToUpperInvariant() switch
    {
        "TRUE" or "YES" or "ON" or "1" => true,
        "FALSE" or "NO" or "OFF" or "0" => false,
        _ => null,
    };

    /// <summary>A value as a user would type it.</summary>
    internal static string TextOf(object? value) => value switch
    {
        null => "",
        string text => text,
        bool flag => flag ? "true" : "false",
        UserFile file => file.Path,
        TimeSpan span => DurationParser.Write(span),
        IFormattable other => other.ToString(null, s_invariant),
        IEnumerable items => ShellWords.Join(items.Cast<object?>().Select(TextOf)),
        _ => $"{value}",
    };

    // Programs that write such files spell whole numbers as 30.0 or 1e6 too.
    private static T? WholeOf<T>(string text)
        where T : struct, INumberBase<T> => T.TryParse(text, NumberStyles.Float, s_invariant, out T n) ? n : null;

    // Without this style, "0,5" would be five.
    private static double? NumberOf(string text) =>
        double.TryParse(text, NumberStyles.Float, s_invariant, out double number) && double.IsFinite(number)
            ? number : null;

    private static Kind OfEnumeration(Type type)
    {
        string[] names = Enum.GetNames(type);
        return new Kind(
            string.Join('|', names),
            $"one of {string.Join(", ", names)}",
            text => (Array.Find(names, name => name == text) ?? Array.Find(names, name => AreAlike(name, text)))
                is { } found ? Enum.Parse(type, found) : null);

        static bool AreAlike(string name, string text) => string.Equals(
            string.Concat(name.Split('_')), string.Concat(text.Split('-', '_')), StringComparison.OrdinalIgnoreCase);
    }

    /// <summary>A type of values.</summary>
    /// <param name="Placeholder">What stands for a value in the help.</param>
    /// <param name="Expected">What a value must be.</param>
    /// <param name="Read">Reads one; null if the text is no such value.</param>
    internal sealed record Kind(string Placeholder, string Expected, Func<string, object?> Read);
}
