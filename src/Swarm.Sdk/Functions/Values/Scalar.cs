using System.Buffers;
using System.Globalization;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Swarm.Sdk.Functions.Values;

/// <summary>
/// Sends a value without parts, as System.Text.Json does. Numbers and strings bypass that serializer, whose start
/// takes longer than a short call.
/// </summary>
internal sealed class Scalar(Type type)
{
    private const int MaxStringLength = 166_666_666;

    private readonly TypeCode _code = type.IsEnum ? TypeCode.Object : Type.GetTypeCode(type);

    /// <summary>Whether the serializer reads it, which needs all of its JSON at once.</summary>
    internal bool NeedsSerializer => _code is TypeCode.Object or TypeCode.DateTime or TypeCode.Decimal;

    /// <summary>Whether the type can be the name of a JSON property.</summary>
    internal bool CanBeName => _code != TypeCode.Object || type.IsEnum
        || (TypeNames.IsFramework(type) ? type is { Namespace: "System", IsGenericType: false }
            : Info.Converter.GetType().GetMethod(nameof(JsonConverter<>.WriteAsPropertyName))!.DeclaringType is { } by
                && !TypeNames.IsFramework(by));

    private static JsonSerializerOptions Options => field ??= new()
    {
        TypeInfoResolver = new DefaultJsonTypeInfoResolver(),
        IncludeFields = true,
        NumberHandling = JsonNumberHandling.AllowNamedFloatingPointLiterals,
        Encoder = ValueContracts.WriterOptions.Encoder,
        MaxDepth = ValueContracts.MaxJsonDepth,
        Converters = { new EnumConverter(), new TimeConverter() },
    };

    private JsonTypeInfo Info => field ??= Options.GetTypeInfo(type);

    private INames Names => field ??= (INames)Activator.CreateInstance(typeof(NamesOf<>).MakeGenericType(type))!;

    internal static bool Handles(Type type, bool isFramework) => type.IsEnum || (!isFramework
        ? type.IsDefined(typeof(JsonConverterAttribute), inherit: false)
        : Type.GetTypeCode(type) > TypeCode.DBNull || type == typeof(Memory<byte>)
            || type == typeof(ReadOnlyMemory<byte>) || type.FullName is "System.Guid" or "System.TimeSpan"
            or "System.DateTimeOffset" or "System.DateOnly" or "System.TimeOnly" or "System.Half" or "System.Int128"
            or "System.UInt128" or "System.Uri" or "System.Version" or "System.Text.Json.JsonElement"
            or "System.Text.Json.JsonDocument" || (type.IsPublic && type.IsClass
                && type.Namespace == "System.Text.Json.Nodes"));

    /// <summary>Whether a key of a type that <see cref="CanBeName"/> is one.</summary>
    internal static bool IsName(object key) => key switch
    {
        string text => IsWhole(text),
        char letter => !char.IsSurrogate(letter),
        double number => double.IsFinite(number),
        float number => float.IsFinite(number),
        Half number => Half.IsFinite(number),
        _ => true,
    };

    /// <summary>Writes a value that is declared as <c>object</c>, if its JSON alone tells its type.</summary>
    internal static bool TryWriteUntyped(Utf8JsonWriter json, object value)
    {
        if (value is double number && double.IsFinite(number))
        {
            string text = number.ToString("R", CultureInfo.InvariantCulture);
            json.WriteRawValue(text.AsSpan().ContainsAny('.', 'E') ? text : $"{text}.0");
            return true;
        }

        return value is int or bool or string && IsName(value) && Shape.Of(value.GetType()).Scalar!.Write(json, value);
    }

    /// <summary>Reads what <see cref="TryWriteUntyped"/> has written.</summary>
    internal static object ReadUntyped(ref Utf8JsonReader json) => json.TokenType switch
    {
        JsonTokenType.String => json.GetString()!,
        JsonTokenType.Number when json.ValueSpan.ContainsAny(".E"u8) => json.GetDouble(),
        JsonTokenType.Number => json.GetInt32(),
        _ => json.GetBoolean(),
    };

    /// <summary>A text that is the same in every process.</summary>
    internal string TextOf(object value) => value as string ?? JsonSerializer.Serialize(value, Info);

    /// <returns>False if the form is not plain JSON of its type.</returns>
    internal bool Write(Utf8JsonWriter json, object value)
    {
        switch (_code)
        {
            case TypeCode.String or TypeCode.Char:
                return WriteText(json, value.ToString()!);
            case TypeCode.Boolean:
                json.WriteBooleanValue((bool)value);
                break;
            case >= TypeCode.SByte and <= TypeCode.Int64:
                json.WriteNumberValue(((IConvertible)value).ToInt64(null));
                break;
            case TypeCode.Double or TypeCode.Single when !IsName(value):
                json.WriteStringValue(((IConvertible)value).ToString(CultureInfo.InvariantCulture));
                break;
            case TypeCode.Double:
                json.WriteNumberValue((double)value);
                break;
            case TypeCode.Single:
                json.WriteNumberValue((float)value);
                break;
            case TypeCode.UInt64:
                json.WriteNumberValue((ulong)value);
                break;
            default:
                Serialize(json, value);
                break;
        }

        return true;
    }

    internal object? Read(ref JsonCursor json) => _code switch
    {
        TypeCode.String => ReadText(ref json),
        TypeCode.Char => char.Parse(ReadText(ref json)),
        TypeCode.Boolean => json.Reader.GetBoolean(),
        TypeCode.Int32 => json.Reader.GetInt32(),
        >= TypeCode.SByte and <= TypeCode.Int64 => Convert.ChangeType(json.Reader.GetInt64(), _code, null),
        TypeCode.UInt64 => json.Reader.GetUInt64(),
        TypeCode.Double or TypeCode.Single when json.Token == JsonTokenType.String =>
            Convert.ChangeType(json.Reader.GetString(), _code, CultureInfo.InvariantCulture),
        TypeCode.Double => json.Reader.GetDouble(),
        TypeCode.Single => json.Reader.GetSingle(),
        _ => JsonSerializer.Deserialize(ref json.Reader, Info),
    };

    internal void WriteName(Utf8JsonWriter json, object key)
    {
        if (key is string name)
        {
            json.WritePropertyName(name);
        }
        else
        {
            Names.Write(json, key);
        }
    }

    internal object ReadName(ref Utf8JsonReader json) =>
        _code == TypeCode.String ? json.GetString()! : Names.Read(ref json);

    // UTF-8 cannot hold half of a surrogate pair.
    private static bool IsWhole(ReadOnlySpan<char> rest)
    {
        while (rest.IndexOfAnyInRange('\ud800', '\udfff') is var at and >= 0)
        {
            if (Rune.DecodeFromUtf16(rest[at..], out _, out int length) != OperationStatus.Done)
            {
                return false;
            }

            rest = rest[(at + length)..];
        }

        return true;
    }

    private static bool WriteText(Utf8JsonWriter json, string text)
    {
        if (text.Length > MaxStringLength)
        {
            throw new UnsendableException("a string has more than 166 million characters", "use a file");
        }

        if (IsWhole(text))
        {
            json.WriteStringValue(text);
            return true;
        }

        json.WriteStartArray();
        Array.ForEach(text.ToCharArray(), unit => json.WriteNumberValue(unit));
        json.WriteEndArray();
        return false;
    }

    private static string ReadText(ref JsonCursor json)
    {
        if (json.Token != JsonTokenType.StartArray)
        {
            return json.Reader.GetString()!;
        }

        StringBuilder text = new();
        while (json.Next() != JsonTokenType.EndArray)
        {
            text.Append((char)json.Reader.GetUInt16());
        }

        return text.ToString();
    }

    private void Serialize(Utf8JsonWriter json, object value)
    {
        try
        {
            JsonSerializer.Serialize(json, value, Info);
        }
        catch (Exception bad) when (bad is JsonException or InvalidOperationException or NotSupportedException)
        {
            throw new UnsendableException(
                $"its {type.Name} cannot be written as JSON ({bad.Message})", "send its data in a record", bad);
        }
    }

    private interface INames
    {
        void Write(Utf8JsonWriter json, object key);

        object Read(ref Utf8JsonReader json);
    }

    private sealed class NamesOf<T> : INames
        where T : notnull
    {
        private readonly JsonConverter<T> _converter = (JsonConverter<T>)Options.GetConverter(typeof(T));

        public void Write(Utf8JsonWriter json, object key) => _converter.WriteAsPropertyName(json, (T)key, Options);

        public object Read(ref Utf8JsonReader json) => _converter.ReadAsPropertyName(ref json, typeof(T), Options);
    }
}
