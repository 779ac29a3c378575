namespace Swarm.Cli.Configuration;

/// <summary>One setting as it was written.</summary>
/// <param name="Key">The configuration key, such as <c>Pool:Url</c>.</param>
/// <param name="Value">The value.</param>
/// <param name="Source">The kind of source.</param>
/// <param name="Place">The location for messages: <c>hpc.yaml:12</c>, <c>SWARM_PORT</c> or <c>--port</c>.</param>
internal sealed record Setting(string Key, string? Value, SettingSource Source, string Place)
{
    /// <summary>For a path whose variables were expanded, the path as it was written; otherwise null.</summary>
    internal string? Template { get; init; }

    /// <summary>Parses the argument of <c>--set</c>.</summary>
    /// <exception cref="FormatException">It has no '='.</exception>
    internal static Setting OfFlag(string text)
    {
        int equals = text.IndexOf('=');
        return equals > 0
            ? new Setting(
                text[..equals].Replace('.', ':'), text[(equals + 1)..], SettingSource.Flag, $"--set {text[..equals]}")
            : throw new FormatException($"'--set {text}' has no value. Write --set key=value.");
    }
}
