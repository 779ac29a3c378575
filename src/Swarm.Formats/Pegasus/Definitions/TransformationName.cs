using Swarm.Formats.Yaml;

namespace Swarm.Formats.Pegasus.Definitions;

/// <summary>The logical name of a program: <c>namespace::name:version</c>. The outer parts are optional.</summary>
internal readonly record struct TransformationName(string? Namespace, string Name, string? Version)
{
    internal static TransformationName Parse(string text)
    {
        string[] outer = text.Split("::", 2);
        string[] inner = outer[^1].Split(':', 2);
        return new(outer.Length > 1 ? outer[0] : null, inner[0], inner.Length > 1 ? inner[1] : null);
    }

    /// <summary>Reads the keys <c>namespace</c>, <c>name</c> and <c>version</c>; null after an error.</summary>
    internal static TransformationName? Read(YamlSection section)
    {
        (string? space, string? version) = (section.Text("namespace"), section.Text("version"));
        return section.RequiredText("name") is { } name ? new(space, name, version) : null;
    }

    /// <inheritdoc/>
    public override string ToString() =>
        (Namespace is null ? "" : Namespace + "::") + Name + (Version is null ? "" : ":" + Version);
}
