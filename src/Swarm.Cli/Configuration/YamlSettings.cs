using Swarm.Model;
using YamlDotNet.Core;
using YamlDotNet.RepresentationModel;

namespace Swarm.Cli.Configuration;

/// <summary>
/// Reads an agent's YAML file into settings with line numbers. Lists become numbered keys, as in .NET configuration.
/// </summary>
internal sealed class YamlSettings(string file)
{
    private readonly List<Setting> _settings = [];
    private readonly string _shortName = Path.GetFileName(file);

    /// <exception cref="HostConfigurationException">
    /// The file is missing or is not valid YAML; the message names the line.
    /// </exception>
    internal static IReadOnlyList<Setting> Read(string file)
    {
        try
        {
            using FileStream bytes = File.OpenRead(file);
            string text = TextDecoding.Read(bytes, YamlLimits.MaxBytes);
            return text.Length > 0 || bytes.CanSeek ? new YamlSettings(file).ReadText(text)
                : throw new FormatException("is a pipe, which cannot be read a second time");
        }
        catch (FormatException unusable)
        {
            throw new HostConfigurationException(
                $"The configuration '{file}' {unusable.Message}. Name a YAML file, saved as UTF-8.", unusable);
        }
        catch (Exception missing) when (missing is FileNotFoundException or DirectoryNotFoundException)
        {
            throw new HostConfigurationException($"The configuration file '{file}' does not exist.", missing);
        }
        catch (Exception unreadable) when (unreadable is IOException or UnauthorizedAccessException)
        {
            throw new HostConfigurationException(
                $"The configuration '{file}' cannot be read: {unreadable.Message}", unreadable);
        }
    }

    private List<Setting> ReadText(string text)
    {
        YamlStream stream = [];
        YamlTypos.RefuseInvisible(file, text);
        try
        {
            YamlLimits.Require(file, text);
            using StringReader reader = new(text);
            stream.Load(reader);
        }
        catch (YamlException malformed)
        {
            // For a tab, the parser gives the position of the enclosing section.
            bool isTab = malformed.Message.Contains(" tab ", StringComparison.Ordinal);
            throw new HostConfigurationException(
                YamlTypos.Explain(file, text, isTab ? long.MaxValue : malformed.End.Line)
                ?? $"{file}:{malformed.Start.Line}:{malformed.Start.Column}: invalid YAML: "
                    + Printable.Of(malformed.InnerException?.Message ?? malformed.Message, 300),
                malformed);
        }
        catch (Exception bad) when (bad is ArgumentException or OverflowException)
        {
            throw new HostConfigurationException(
                $"{file}: invalid YAML: a ':' has no key, or a tag (!) or an escape in double quotes is malformed. Add "
                + "the key, or put single quotes around the value.",
                bad);
        }
        catch (InvalidOperationException lost)
        {
            // The parser gives no position for a list that is not closed.
            throw new HostConfigurationException(
                YamlTypos.Explain(file, text, long.MaxValue)
                    ?? $"{file}: invalid YAML: a list or a quote is not closed.",
                lost);
        }

        if (stream.Documents.Count > 1)
        {
            throw new HostConfigurationException(
                $"{file}: the file must contain a single YAML document; remove the '---'.");
        }

        if (stream.Documents.Count == 1 && stream.Documents[0].RootNode is not YamlScalarNode { Value: null or "" })
        {
            Flatten("", RootOf(stream.Documents[0]));
        }

        return _settings;
    }

    private YamlMappingNode RootOf(YamlDocument document) => document.RootNode as YamlMappingNode
        ?? throw new HostConfigurationException($"{file}:{document.RootNode.Start.Line}: write 'key: value' lines.");

    private void Flatten(string key, YamlNode node)
    {
        switch (node)
        {
            case YamlMappingNode mapping:
                // A merge key supplies defaults, so it comes first.
                foreach ((YamlNode name, YamlNode value) in mapping.Children.OrderBy(pair => $"{pair.Key}" != "<<"))
                {
                    string word = (name as YamlScalarNode)?.Value
                        ?? throw new HostConfigurationException(
                            $"{file}:{name.Start.Line}: a key must be a plain name.");
                    if (word.Length == 0)
                    {
                        throw new HostConfigurationException($"{PlaceOf(name)}: a ':' has no key. Add the key.");
                    }

                    if (word != "<<" && value is YamlScalarNode written)
                    {
                        // An empty value has the position of whatever follows it.
                        _settings.Add(
                            new Setting(Join(key, word), ValueOf(written), SettingSource.File, PlaceOf(name)));
                    }
                    else
                    {
                        Flatten(word == "<<" ? key : Join(key, word), value);
                    }
                }

                break;
            case YamlSequenceNode { Children.Count: 0 }:
                _settings.Add(new Setting(key, "", SettingSource.File, PlaceOf(node)));
                break;
            case YamlSequenceNode sequence:
                for (int i = 0; i < sequence.Children.Count; i++)
                {
                    Flatten(
                        Join(key, i.ToString(System.Globalization.CultureInfo.InvariantCulture)), sequence.Children[i]);
                }

                break;
            case YamlScalarNode scalar:
                _settings.Add(new Setting(key, ValueOf(scalar), SettingSource.File, PlaceOf(node)));
                break;
        }
    }

    private string PlaceOf(YamlNode node) => $"{_shortName}:{node.Start.Line}";

    private static string Join(string key, string word) => key.Length == 0 ? word : $"{key}:{word}";

    private static string? ValueOf(YamlScalarNode scalar) =>
        scalar.Style == ScalarStyle.Plain && scalar.Value is null or "" or "null" or "~" ? null
        : scalar.Style == ScalarStyle.Plain ? scalar.Value!.Trim() : scalar.Value;
}
