using System.Reflection;
using System.Text.Json;

namespace Swarm.Lab.Nodes;

#pragma warning disable CA1852 // DispatchProxy derives from this class at run time
/// <summary>Turns the calls of <see cref="INode"/> into messages.</summary>
internal class NodeProxy : DispatchProxy
{
    private static readonly MethodInfo s_typed =
        typeof(NodeProxy).GetMethod(nameof(TypedAsync), BindingFlags.NonPublic | BindingFlags.Static)!;

    /// <summary>Sends a method's name and arguments, and returns the result.</summary>
    internal Func<string, JsonElement[], Task<JsonElement?>> Call { get; set; } = null!;

    protected override object? Invoke(MethodInfo? targetMethod, object?[]? args)
    {
        Task<JsonElement?> reply = Call(
            targetMethod!.Name,
            [.. args!.Select(value => JsonSerializer.SerializeToElement(value, ResultFolder.Json))]);
        return targetMethod.ReturnType.IsGenericType
            ? s_typed.MakeGenericMethod(targetMethod.ReturnType.GenericTypeArguments).Invoke(null, [reply])
            : reply;
    }

    private static async Task<T?> TypedAsync<T>(Task<JsonElement?> reply) =>
        await reply is { } result ? result.Deserialize<T>(ResultFolder.Json) : default;
}
