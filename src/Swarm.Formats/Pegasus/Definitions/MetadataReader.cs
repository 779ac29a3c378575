using System.Text;
using Swarm.Formats.Yaml;
using Swarm.Model;

namespace Swarm.Formats.Pegasus.Definitions;

/// <summary>Reads the key <c>metadata</c>, and adapts it to <see cref="MetadataLimits"/>.</summary>
internal static class MetadataReader
{
    internal static IReadOnlyDictionary<string, string> Read(YamlSection owner)
    {
        if (owner.Section("metadata") is not { } section)
        {
            return Annotations.None.Metadata;
        }

        Dictionary<string, string> metadata = [];
        foreach ((string key, int line, YamlValue value) in section.All)
        {
            Position at = owner.File.At(line);
            string text = section.TextOf(key, value) ?? "";
            string name = key;
            if (!MetadataLimits.IsKey(name))
            {
                name = key.Replace('.', '_').Replace(' ', '_');
                if (!MetadataLimits.IsKey(name) || section.Has(name) || metadata.ContainsKey(name))
                {
                    (name, text) = ($"key-{Digest.Of(Encoding.UTF8.GetBytes(key)).Short}", $"{key}={text}");
                }

                owner.File.Diagnostics.Note(at, $"the metadata key {Diagnostics.Quote(key)} is stored as '{name}'");
            }

            metadata[name] = Fit(text, at, owner.File.Diagnostics);
        }

        return metadata;
    }

    /// <summary>A value on one line and within the length limit.</summary>
    internal static string Fit(string text, Position at, Diagnostics diagnostics)
    {
        if (text.Length <= MetadataLimits.MaxValueLength && !text.Any(char.IsControl))
        {
            return text;
        }

        diagnostics.Note(
            at, $"a metadata value is stored as one line of up to {MetadataLimits.MaxValueLength} characters");
        string line = string.Concat(text.Take(MetadataLimits.MaxValueLength).Select(c => char.IsControl(c) ? ' ' : c));
        return char.IsHighSurrogate(line[^1]) ? line[..^1] : line;
    }

    /// <summary>As many keys as are allowed.</summary>
    internal static IReadOnlyDictionary<string, string> Limit(
        IReadOnlyDictionary<string, string> metadata, Position at, Diagnostics diagnostics)
    {
        if (metadata.Count <= MetadataLimits.MaxKeys)
        {
            return metadata;
        }

        diagnostics.Note(at, $"metadata beyond {MetadataLimits.MaxKeys} keys is ignored");
        return metadata.Take(MetadataLimits.MaxKeys).ToDictionary();
    }
}
