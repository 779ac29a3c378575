using Microsoft.Extensions.Configuration;

namespace Swarm.Cli.Configuration;

/// <summary>Exposes validated settings as a .NET configuration source.</summary>
internal sealed class SettingsProvider : ConfigurationProvider, IConfigurationSource
{
    private readonly Dictionary<string, string> _templates = new(StringComparer.OrdinalIgnoreCase);

    internal SettingsProvider(IEnumerable<Setting> settings)
    {
        foreach (Setting setting in settings)
        {
            Data[setting.Key] = setting.Value;
            if (setting.Template is { } template)
            {
                _templates[setting.Key] = template;
            }
        }
    }

    /// <summary>The unexpanded form of a path in a configuration; null if it was not expanded.</summary>
    internal static string? TemplateOf(IConfiguration configuration, string key) =>
        (configuration as IConfigurationRoot)?.Providers.OfType<SettingsProvider>()
            .LastOrDefault()?._templates.GetValueOrDefault(key);

    /// <inheritdoc/>
    public IConfigurationProvider Build(IConfigurationBuilder builder) => this;
}
