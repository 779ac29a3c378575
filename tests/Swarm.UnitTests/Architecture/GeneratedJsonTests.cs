using System.Reflection;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Xunit;

namespace Swarm.UnitTests.Architecture;

/// <summary>Generated JSON code must agree with reflection, with which older releases wrote their files.</summary>
public sealed class GeneratedJsonTests
{
    private static readonly Dictionary<string, JsonTypeInfo> s_types = (
        from name in new[] { "Swarm.Agent", "Swarm.Plugins", "Swarm.Sdk", "swarm" }
        from type in Assembly.Load(name).GetTypes()
        where type.IsSubclassOf(typeof(JsonSerializerContext))
        let context = type.GetProperty("Default")!.GetValue(null)
        from info in type.GetProperties().Select(one => one.GetValue(context)).OfType<JsonTypeInfo>()
        where info.Kind == JsonTypeInfoKind.Object && Nullable.GetUnderlyingType(info.Type) is null
        select ($"{type.Name}.{info.Type.Name}", info)).ToDictionary();

    public static TheoryData<string> Types => [.. s_types.Keys];

    [Theory]
    [MemberData(nameof(Types))]
    public void Fields_have_the_same_names_order_and_defaults(string type)
    {
        JsonTypeInfo generated = s_types[type];
        JsonTypeInfo reflected = new JsonSerializerOptions(generated.Options)
        {
            TypeInfoResolver = new DefaultJsonTypeInfoResolver(),
        }.GetTypeInfo(generated.Type);

        Assert.Equal(reflected.Properties.Select(one => one.Name), generated.Properties.Select(one => one.Name));

        // The agent only writes these two, and their init accessors are released API.
        JsonTypeInfo reader = type is "PolicyJson.Job" or "PolicyJson.Offer" ? reflected : generated;
        Assert.Equal(RewriteEmpty(reflected, reflected), RewriteEmpty(reader, generated));
    }

    private static string RewriteEmpty(JsonTypeInfo reader, JsonTypeInfo writer)
    {
        try
        {
            return JsonSerializer.Serialize(JsonSerializer.Deserialize("{}", reader), writer);
        }
        catch (JsonException)
        {
            return "refused";
        }
    }
}
