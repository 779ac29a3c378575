namespace Swarm.Sdk.Authoring;

/// <summary>A parameter as its author declared it.</summary>
internal sealed record ParameterDraft(string Name, string Description, Type Type, bool IsRequired, object? Default)
{
    /// <summary>The type of its value, or of each of its values.</summary>
    internal Type ItemType => Type.GetElementType() ?? Nullable.GetUnderlyingType(Type) ?? Type;

    /// <summary>The spelling by which names are compared: <c>--min-qual</c> means <c>min_qual</c>.</summary>
    internal static string KeyOf(string name) => name.Replace('-', '_');

    /// <summary>Whether a key need not be a parameter: one that starts with <c>x-</c> may hold anchors.</summary>
    internal static bool IsExtension(string name) => name.StartsWith("x-", StringComparison.Ordinal);
}
