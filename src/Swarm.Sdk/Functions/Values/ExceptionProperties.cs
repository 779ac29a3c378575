using System.Buffers;
using System.Collections;
using System.Reflection;
using System.Reflection.Emit;
using System.Runtime.CompilerServices;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.RegularExpressions;

namespace Swarm.Sdk.Functions.Values;

/// <summary>
/// The state of an exception as a line of JSON, which travels in the log with the failure. Its fields are written and
/// read as any other values, so no constructor of its type runs.
/// </summary>
internal static partial class ExceptionProperties
{
    // An agent reads only the last 4 KiB of standard error.
    private const int MaxBytes = 1000;
    private const int MaxMessageLength = 300;

    private static readonly ConstructorInfo s_initialize =
        typeof(Exception).GetConstructor([typeof(string), typeof(Exception)])!;

    private static readonly Func<Exception, string> s_baseMessage = CompileBaseMessage();

    /// <summary>Writes an exception. Inner ones that do not fit become plain exceptions that name their type.</summary>
    /// <exception cref="UnsendableException">A field cannot be sent, or all are too large.</exception>
    internal static string Write(Exception thrown)
    {
        try
        {
            return Write(thrown, thrown.InnerException);
        }
        catch (UnsendableException) when (thrown.InnerException is { } inner)
        {
            return Write(thrown, StandIn($"{inner.GetType()}", inner.Message));
        }
    }

    /// <summary>Makes the exception again; null if this program cannot give it all its properties.</summary>
    /// <param name="name">The full name of its type.</param>
    /// <param name="message">Its message, unless the properties have that.</param>
    /// <param name="json">Its properties; null if its host has reported none.</param>
    internal static Exception? Read(string name, string message, string? json)
    {
        try
        {
            return Read(name, message, JsonElement.Parse(json ?? """{"fields":{}}"""));
        }
        catch (JsonException)
        {
            // The agent has masked a secret in them, or a linked site has cut them short.
            return null;
        }
    }

    private static string Write(Exception thrown, Exception? inner)
    {
        LimitedSink sink = new();

        // An agent finds a secret only if it is not escaped.
        using (Utf8JsonWriter writer = new(sink, new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping }))
        {
            Write(writer, sink, thrown, inner);
        }

        return sink.Text;
    }

    private static void Write(Utf8JsonWriter writer, LimitedSink sink, Exception thrown, Exception? inner)
    {
        bool isInner = writer.CurrentDepth > 0;
        writer.WriteStartObject();
        if (isInner)
        {
            writer.WriteString("type", $"{thrown.GetType()}");
        }

        // The failure has the message on one line, and with what an override adds, such as a parameter's name.
        (string shown, string given) = (thrown.Message, s_baseMessage(thrown));
        if (isInner || given != shown || (given.Length <= MaxMessageLength && given.Any(char.IsControl)))
        {
            writer.WriteString("message", given.Length > MaxMessageLength ? $"{given[..MaxMessageLength]}…" : given);
        }

        writer.WriteNumber("HResult", thrown.HResult);
        WriteIfAny("HelpLink", thrown.HelpLink);
        WriteIfAny("Data", thrown.Data.Count == 0 ? null
            : thrown.Data.Cast<DictionaryEntry>().SelectMany(one => new[] { one.Key, one.Value }).ToArray());
        writer.WriteStartObject("fields");
        foreach (FieldInfo field in FieldsOf(thrown.GetType()))
        {
            writer.WritePropertyName(NameOf(field));
            if (field.GetValue(thrown) is { } value)
            {
                sink.Write(writer, value, field.FieldType);
            }
            else
            {
                writer.WriteNullValue();
            }
        }

        writer.WriteEndObject();
        if (inner is not null)
        {
            writer.WritePropertyName("inner");
            Write(writer, sink, inner, inner.InnerException);
        }

        writer.WriteEndObject();

        void WriteIfAny<T>(string name, T? value)
        {
            if (value is not null)
            {
                writer.WritePropertyName(name);
                sink.Write(writer, value, typeof(T));
            }
        }
    }

    private static Exception? Read(string name, string? message, JsonElement json)
    {
        try
        {
            return PlainName().IsMatch(name) && TypeNames.FindException(name) is { } type
                ? Create(type, message, json) : null;
        }
        catch (Exception unfit) when (unfit is not OutOfMemoryException)
        {
            return null;
        }
    }

    private static Exception? Create(Type type, string? message, JsonElement json)
    {
        FieldInfo[] fields = [.. FieldsOf(type)];
        JsonProperty[] values = [.. json.GetProperty("fields").EnumerateObject()];
        if (!values.Select(value => value.Name).SequenceEqual(fields.Select(NameOf)))
        {
            return null;
        }

        Exception thrown = (Exception)RuntimeHelpers.GetUninitializedObject(type);
        message = json.TryGetProperty("message", out JsonElement given) ? given.GetString() : message;
        s_initialize.Invoke(thrown, [message, json.TryGetProperty("inner", out given) ? ReadInner(given) : null]);
        thrown.HResult = Get<int?>("HResult") ?? thrown.HResult;
        thrown.HelpLink = Get<string>("HelpLink");
        foreach (object?[] pair in (Get<object?[]>("Data") ?? []).Chunk(2))
        {
            thrown.Data[pair[0]!] = pair[1];
        }

        foreach ((FieldInfo field, JsonProperty value) in fields.Zip(values))
        {
            field.SetValue(thrown, ValueOf(value.Value, field.FieldType));
        }

        // An override that throws would fail each ToString.
        _ = $"{thrown.Message}{thrown}";
        return thrown;

        T? Get<T>(string name) =>
            json.TryGetProperty(name, out JsonElement one) ? (T?)ValueOf(one, typeof(T)) : default;
    }

    private static Exception ReadInner(JsonElement json)
    {
        string name = json.GetProperty("type").GetString()!;
        return Read(name, null, json) ?? StandIn(name, json.GetProperty("message").GetString());
    }

    private static object? ValueOf(JsonElement json, Type type) =>
        json.ValueKind == JsonValueKind.Null ? null : new ValueReader("").Read(json, type);

#pragma warning disable CA2201 // It must not pose as any other type.
    private static Exception StandIn(string type, string? message) =>
        new($"{type}: {Printable.Of(message, MaxMessageLength)}");
#pragma warning restore CA2201

    // A token or a task has no meaning in another process.
    private static IEnumerable<FieldInfo> FieldsOf(Type type) => type == typeof(Exception) ? []
        : FieldsOf(type.BaseType!).Concat(type
            .GetFields(BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly)
            .Where(field => field.FieldType != typeof(CancellationToken) && field.FieldType != typeof(Task))
            .OrderBy(field => field.MetadataToken));

    // The compiler names the field of a property <Name>k__BackingField.
    private static string NameOf(FieldInfo field) => field.Name.TrimStart('<', '_').Split('>')[0];

    // It has no type arguments, which would name further assemblies.
    [GeneratedRegex(@"\A[\w.+<>]{1,500}\z")]
    private static partial Regex PlainName();

    // What base.Message gives in a class that derives from Exception: the call is not virtual.
    private static Func<Exception, string> CompileBaseMessage()
    {
        DynamicMethod method = new("BaseMessage", typeof(string), [typeof(Exception)]);
        ILGenerator code = method.GetILGenerator();
        code.Emit(OpCodes.Ldarg_0);
        code.Emit(OpCodes.Call, typeof(Exception).GetProperty(nameof(Exception.Message))!.GetMethod!);
        code.Emit(OpCodes.Ret);
        return method.CreateDelegate<Func<Exception, string>>();
    }

    /// <summary>Collects the JSON, and refuses a large value before all of it is written.</summary>
    private sealed class LimitedSink : ValueSink, IBufferWriter<byte>
    {
        // A writer asks for several times the room that it then uses.
        private readonly byte[] _buffer = new byte[64 * MaxBytes];
        private int _length;

        internal string Text => _length <= MaxBytes ? Encoding.UTF8.GetString(_buffer, 0, _length) : throw TooLarge();

        public void Advance(int count) => _length += count;

        public Memory<byte> GetMemory(int sizeHint = 0) =>
            sizeHint < _buffer.Length - _length ? _buffer.AsMemory(_length) : throw TooLarge();

        public Span<byte> GetSpan(int sizeHint = 0) => GetMemory(sizeHint).Span;

        internal override bool MayAttach(Type type) => false;

        internal override string AddArray(Array array) => throw TooLarge();

        internal override string AddFile(object file) =>
            throw new UnsendableException("it holds a file", "give it the path as a string");

        private static UnsendableException TooLarge() =>
            new($"its properties have more than {MaxBytes} bytes", "return large data as a value");
    }
}
