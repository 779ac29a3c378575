using System.Collections;
using System.ComponentModel;
using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Reflection;
using Swarm.Model;

namespace Swarm.Cli.Configuration;

/// <summary>
/// The valid configuration keys, derived from the options types by reflection, so that an unknown setting is an error
/// instead of being ignored.
/// </summary>
internal sealed class KnownKeys
{
    private const string AnyKey = "*";
    private const int MaxCompared = 100;

    private readonly SortedDictionary<string, Type> _types = new(StringComparer.OrdinalIgnoreCase);

    private readonly (string Pattern, string[] Parts)[] _normalized;

    internal KnownKeys(Type options)
    {
        Collect("", options);
        _normalized = [.. _types.Keys.Select(pattern => (pattern, Normalize(pattern).Split(':')))];
    }

    /// <summary>All keys; <c>*</c> stands for a list index or a user-defined key.</summary>
    internal IReadOnlyCollection<string> Patterns => _types.Keys;

    /// <summary>The canonical spelling of a key, or null if it is unknown. Case, '-' and '_' are ignored.</summary>
    internal string? Find(string key) => FindPattern(key) is { } pattern
        ? string.Join(':', pattern.Split(':').Zip(key.Split(':'), (part, word) => part == AnyKey ? word : part))
        : null;

    /// <summary>Whether a key names a list.</summary>
    internal bool IsList(string key) => Below(key).Any(match => match.Next == AnyKey);

    /// <summary>Whether a key names a section with keys below it.</summary>
    internal bool IsSection(string key) => Below(key).Any(match => match.Next is not null);

    /// <summary>Why a value is invalid for a known key; null if it is valid.</summary>
    internal string? GetValueError(string key, string? value)
    {
        Type type = FindPattern(key) is { } pattern ? _types[pattern] : typeof(string);
        Type plain = Nullable.GetUnderlyingType(type) ?? type;
        return value is null || plain == typeof(string) || IsValid(plain, value)
            ? null
            : $"'{Printable.Of(value, 40)}' is not {Describe(plain)}";
    }

    private string? FindPattern(string key) => Below(key).FirstOrDefault(match => match.Next is null).Pattern;

    // The patterns that begin with a key, each with its next name; null where the key is the whole pattern.
    private IEnumerable<(string Pattern, string? Next)> Below(string key)
    {
        string[] words = Normalize(key).Split(':');
        return _normalized
            .Where(one =>
                one.Parts.Length >= words.Length && one.Parts[0] == words[0] && one.Parts.Zip(words).All(Matches))
            .Select(one => (one.Pattern, one.Parts.ElementAtOrDefault(words.Length)));
    }

    /// <summary>The known key that looks most like an unknown one, as YAML writes it; null when none does.</summary>
    internal string? Nearest(string key)
    {
        string plain = Normalize(key[..Math.Min(key.Length, MaxCompared)]);
        (string Pattern, int Distance) best = _types.Keys
            .Select(pattern => (pattern, EditDistance.Of(plain, Normalize(pattern))))
            .DefaultIfEmpty(("", int.MaxValue))
            .MinBy(pair => pair.Item2);
        return best.Distance <= Math.Max(2, plain.Length / 3) ? YamlOf(best.Pattern) : null;
    }

    /// <summary>A key as YAML writes it: <c>pool.maxBytes</c>.</summary>
    internal static string YamlOf(string key) => string.Join('.', key.Split(':').Select(word =>
        word.Length > 0 ? char.ToLowerInvariant(word[0]) + word[1..] : word));

    /// <summary>
    /// Normalizes a value for the configuration binder: <c>round-robin</c> becomes the enum value RoundRobin, and a
    /// duration with a unit becomes a <see cref="TimeSpan"/> string.
    /// </summary>
    internal string? NormalizeValue(string key, string? value)
    {
        Type type = FindPattern(key) is { } pattern ? _types[pattern] : typeof(string);
        Type plain = Nullable.GetUnderlyingType(type) ?? type;
        return value is null ? null
            : plain == typeof(TimeSpan)
                ? DurationParser.Read(value)?.ToString("c", CultureInfo.InvariantCulture) ?? value
            : plain.IsEnum ? Array.Find(Enum.GetNames(plain), name => IsSame(name, value)) ?? value
            : value;
    }

    private static bool IsValid(Type type, string value) => type.IsEnum
        ? Array.Exists(Enum.GetNames(type), name => IsSame(name, value))
        : type == typeof(TimeSpan) ? DurationParser.Read(value) is not null
        : ConverterOf(type).IsValid(value);

    // Those that the configuration binder uses.
    private static TypeConverter ConverterOf(Type type) => Type.GetTypeCode(type) switch
    {
        TypeCode.Boolean => new BooleanConverter(),
        TypeCode.Int32 => new Int32Converter(),
        TypeCode.Int64 => new Int64Converter(),
        TypeCode.Double => new DoubleConverter(),
        _ => throw new NotSupportedException($"Settings of the type {type.Name} have no converter."),
    };

    private static string Describe(Type type) =>
        type.IsEnum ? $"one of {string.Join(", ", Enum.GetNames(type))}"
        : type == typeof(bool) ? "true or false"
        : type == typeof(TimeSpan) ? $"a duration such as {DurationParser.Forms}"
        : type == typeof(double) ? "a number"
        : type.IsPrimitive ? "an integer within range"
        : type.Name;

    private static bool Matches((string Part, string Word) pair) => pair.Part == AnyKey || pair.Part == pair.Word;

    private static bool IsSame(string known, string word) =>
        Normalize(known).Equals(Normalize(word), StringComparison.Ordinal);

    private static string Normalize(string key) =>
        new([.. key.Where(c => c is not ('-' or '_')).Select(char.ToLowerInvariant)]);

    [UnconditionalSuppressMessage("Trimming", "IL2070", Justification = "Reflected.xml keeps the options.")]
    private void Collect(string key, Type type)
    {
        if (ElementOf(type) is { } element)
        {
            Collect(key + ":" + AnyKey, element);
        }
        else if (IsLeaf(type))
        {
            _types[key] = type;
        }
        else
        {
            foreach (PropertyInfo property in type.GetProperties(BindingFlags.Public | BindingFlags.Instance)
                .Where(property => property.SetMethod is not null))
            {
                Collect(key.Length == 0 ? property.Name : $"{key}:{property.Name}", property.PropertyType);
            }
        }
    }

    internal static bool IsLeaf(Type type)
    {
        Type plain = Nullable.GetUnderlyingType(type) ?? type;
        return plain.IsPrimitive || plain.IsEnum || plain == typeof(string) || plain == typeof(decimal)
            || plain.Namespace == "System";
    }

    /// <summary>The element type of a list, or the value type of a dictionary.</summary>
    internal static Type? ElementOf(Type type) =>
        type == typeof(string) || !typeof(IEnumerable).IsAssignableFrom(type) ? null
        : type.IsArray ? type.GetElementType()
        : type.GetGenericArguments().LastOrDefault();
}
