using System.Text.Json;
using System.Text.Json.Serialization;

namespace Swarm.Sdk.Functions.Values;

/// <summary>Sends a file as its path at the receiver. The sink makes it an input, an output or an attachment.</summary>
internal sealed class FileConverter : JsonConverterFactory
{
    internal static IReadOnlyList<Type> Types { get; } =
        [typeof(FileInfo), typeof(UserFile), typeof(Output), typeof(Input), typeof(StepFile)];

    public override bool CanConvert(Type typeToConvert) => Types.Contains(typeToConvert);

    public override JsonConverter CreateConverter(Type typeToConvert, JsonSerializerOptions options) =>
        (JsonConverter)Activator.CreateInstance(typeof(Of<>).MakeGenericType(typeToConvert))!;

    /// <summary>The path of a file that a function has got.</summary>
    /// <exception cref="SwarmException">The file was named elsewhere, so nothing has staged it.</exception>
    internal static string Require(string? stagedPath) => stagedPath ?? throw new SwarmException(
        ErrorCode.CampaignInvalid,
        "A file has a Path only inside a function that takes or captures it. Put the file into a variable outside the "
        + "function, and use that inside.");

    private sealed class Of<T> : JsonConverter<T>
        where T : notnull
    {
        public override T Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options)
        {
            string path = ValueReader.Current.PathOf(reader.GetString()!);
            ValueReader.Current.OnFile?.Invoke(path, typeof(T));
            return (T)(typeof(T) == typeof(FileInfo) ? new FileInfo(path)
                : typeof(T) == typeof(UserFile) ? new UserFile(path) { IsStaged = true }
                : typeof(T) == typeof(Output) ? Output.At(path)
                : typeof(T) == typeof(StepFile) ? StepFile.At(path)
                : (object)new Input(path) { StagedPath = path });
        }

        public override void Write(Utf8JsonWriter writer, T value, JsonSerializerOptions options) =>
            writer.WriteStringValue(ValueSink.Current.AddFile(value));
    }
}
