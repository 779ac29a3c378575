namespace Swarm.Formats.Yaml;

/// <summary>One key of a YAML mapping, with its line and value.</summary>
internal readonly record struct YamlEntry(string Key, int Line, YamlValue Value);
