using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Beamline.Facility;
using Beamline.Federated;

namespace Beamline;

/// <summary>Reads and writes the JSON files that the steps exchange.</summary>
[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(float[]))]
[JsonSerializable(typeof(ScanPlan))]
[JsonSerializable(typeof(Vote))]
[JsonSerializable(typeof(Round[]))]
internal sealed partial class Json : JsonSerializerContext
{
    public static void Write<T>(string path, T value) =>
        File.WriteAllText(path, JsonSerializer.Serialize(value, TypeOf<T>()) + "\n");

    public static T Read<T>(string path) =>
        JsonSerializer.Deserialize(File.ReadAllText(path), TypeOf<T>())
        ?? throw new InvalidDataException($"{path} holds nothing");

    private static JsonTypeInfo<T> TypeOf<T>() => (JsonTypeInfo<T>)Default.GetTypeInfo(typeof(T))!;
}
