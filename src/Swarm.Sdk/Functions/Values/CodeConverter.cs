using System.Text.Json;
using System.Text.Json.Serialization;

namespace Swarm.Sdk.Functions.Values;

/// <summary>Sends futures and functions, which only the arguments of a call can hold.</summary>
internal sealed class CodeConverter : JsonConverterFactory
{
    internal static bool Handles(Type type) => IsFuture(type) || type.IsSubclassOf(typeof(MulticastDelegate));

    public override bool CanConvert(Type typeToConvert) => Handles(typeToConvert);

    public override JsonConverter CreateConverter(Type typeToConvert, JsonSerializerOptions options) =>
        (JsonConverter)Activator.CreateInstance(IsFuture(typeToConvert)
            ? typeof(OfFuture<>).MakeGenericType(typeToConvert.GenericTypeArguments)
            : typeof(OfFunction<>).MakeGenericType(typeToConvert))!;

    private static bool IsFuture(Type type) => type.BaseType == typeof(Future);

    private sealed class OfFuture<T> : JsonConverter<Future<T>>
    {
        public override Future<T> Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
        {
            (ValueReader values, JsonElement source) = (ValueReader.Current, JsonElement.ParseValue(ref reader));
            return new Future<T>(new Lazy<T>(() => (T)Source.ReadCaptured(null, source, typeof(T), values)!));
        }

        public override void Write(Utf8JsonWriter writer, Future<T> value, JsonSerializerOptions options) =>
            ValueSink.Current.AddFuture(value).WriteTo(writer);
    }

    private sealed class OfFunction<T> : JsonConverter<T>
        where T : Delegate
    {
        public override T Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            (T)ValueReader.Current.ReadFunction!(JsonElement.ParseValue(ref reader), typeof(T));

        public override void Write(Utf8JsonWriter writer, T value, JsonSerializerOptions options) =>
            ValueSink.Current.AddFunction(value).WriteTo(writer);
    }
}
