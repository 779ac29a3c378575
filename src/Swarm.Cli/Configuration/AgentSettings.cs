using Microsoft.Extensions.Configuration;
using Swarm.Model;

namespace Swarm.Cli.Configuration;

/// <summary>
/// An agent's settings, merged in increasing precedence from the YAML file, <c>SWARM_*</c> variables and the command
/// line.
/// </summary>
internal sealed class AgentSettings
{
    private const string Prefix = "SWARM_";
    private const int MaxProblems = 50;

    /// <summary>The <c>SWARM_*</c> variables that are not agent settings.</summary>
    private static readonly string[] s_nonSettingVariables =
    [
        "AGENT", "DEBUG", "DETACHED_LOG", "CAMPAIGN", "CAMPAIGN_", "ACTIVITY", "ATTEMPT", "AGENTDIR", "WORKINGDIR",
        "OUTPUTDIR", "MEMORY_BYTES", "MEMORY_MIB", "INPUT_", "AI_",
    ];

    private readonly KnownKeys _known;
    private readonly Func<string, string?> _variable;
    private readonly List<Setting> _settings = [];
    private readonly List<string> _problems = [];
    private readonly List<string> _notes = [];

    private AgentSettings(Type options, IEnumerable<KeyValuePair<string, string>> variables)
    {
        _known = new KnownKeys(options);
        _variable = name => variables.LastOrDefault(pair => pair.Key == name).Value;
    }

    /// <summary>The effective settings, one for each key, sorted by key.</summary>
    internal IReadOnlyList<Setting> Effective { get; private set; } = [];

    /// <summary>All known keys, sorted.</summary>
    internal IReadOnlyCollection<string> Keys => _known.Patterns;

    /// <summary>
    /// Warnings: keys without a value, and variables that name no setting. The latter are not errors, because other
    /// programs share the environment.
    /// </summary>
    internal IReadOnlyList<string> Notes => _notes;

    /// <summary>The settings as a .NET configuration.</summary>
    internal IConfigurationRoot Configuration { get; private set; } = new ConfigurationBuilder().Build();

    /// <summary>Reads all sources.</summary>
    /// <param name="options">The options type that defines the keys.</param>
    /// <param name="file">The YAML file, or null.</param>
    /// <param name="variables">The environment.</param>
    /// <param name="flags">The settings from the command line.</param>
    /// <param name="remembered">A YAML file that all other sources override, or null.</param>
    /// <exception cref="HostConfigurationException">
    /// A setting is invalid; all problems are listed with their locations.
    /// </exception>
    internal static AgentSettings Read(
        Type options,
        string? file,
        IEnumerable<KeyValuePair<string, string>> variables,
        IEnumerable<Setting> flags,
        string? remembered = null)
    {
        AgentSettings settings = new(options, variables);
        settings.Add(remembered is null ? [] : settings.Prepare(YamlSettings.Read(remembered))
            .Select(setting => setting with { Source = SettingSource.Remembered }));
        settings.Add(file is null ? [] : settings.Prepare(YamlSettings.Read(file)));
        settings.Add(variables.Where(IsSetting).Select(OfVariable));
        settings.Add(flags);
        return settings.Build();
    }

    /// <summary>The effective value of a key, or null.</summary>
    internal string? Get(string key) => Configuration[key];

    /// <summary>Where the value of a key comes from; null if it has its default.</summary>
    internal SettingSource? SourceOf(string key) => Effective.FirstOrDefault(setting => setting.Key == key)?.Source;

    private AgentSettings Build()
    {
        if (_problems.Count > 0)
        {
            throw new HostConfigurationException(string.Join('\n', _problems));
        }

        // A list in a later source replaces an earlier one entirely; a mix of the two would never be intended.
        Effective = [.. _settings
            .GroupBy(ListOf, StringComparer.OrdinalIgnoreCase)
            .SelectMany(same => same.GroupBy(setting => setting.Source).MaxBy(source => source.Key)!)
            .GroupBy(setting => setting.Key, StringComparer.OrdinalIgnoreCase)
            .Select(same => same.Last())
            .OrderBy(setting => setting.Key, StringComparer.OrdinalIgnoreCase)];
        Setting[] bound = [.. Effective.Where(setting => !IsLeftToDefault(setting))];
        Configuration = new ConfigurationBuilder().Add(new SettingsProvider(bound)).Build();
        return this;
    }

    // The binder would turn a missing value into zero or false. An item of a list must not vanish with its only key.
    private bool IsLeftToDefault(Setting setting)
    {
        if (setting.Value is not null || _known.IsList(setting.Key))
        {
            return false;
        }

        string[] parts = setting.Key.Split(':');
        int index = Array.FindLastIndex(parts, part => int.TryParse(part, out _));
        string item = $"{string.Join(':', parts[..(index + 1)])}:";
        return index < 0 || Effective.Any(
            other => other.Value is not null && other.Key.StartsWith(item, StringComparison.OrdinalIgnoreCase));
    }

    // Resolves dotted keys, and reports keys and sections that have no value.
    private IEnumerable<Setting> Prepare(IReadOnlyList<Setting> written)
    {
        Dictionary<string, string> places = new(StringComparer.OrdinalIgnoreCase);
        for (int i = 0; i < written.Count; i++)
        {
            Setting setting = written[i];
            if (setting.Key.Contains('.') && _known.Find(setting.Key) is null && !_known.IsList(setting.Key))
            {
                setting = setting with { Key = setting.Key.Replace('.', ':') };
            }

            string key = Printable.Of(KnownKeys.YamlOf(setting.Key));
            string? known = _known.Find(setting.Key);
            if (known is not null && !places.TryAdd(known, setting.Place))
            {
                _notes.Add($"{setting.Place}: '{key}' replaces the value at {places[known]}");
            }

            if (known is not null || _known.IsList(setting.Key) || !_known.IsSection(setting.Key))
            {
                if (setting.Value is null && (known is not null || _known.IsList(setting.Key)))
                {
                    _notes.Add($"{setting.Place}: '{key}' has no value, so its default applies");
                }

                yield return setting;
            }
            else if (setting.Value is not null)
            {
                _problems.Add(
                    $"{setting.Place}: '{key}' is a section; write its settings indented on the lines below it");
            }
            else if (i + 1 < written.Count && $"{setting.Key}:{written[i + 1].Key.Split(':')[^1]}" is var member
                && (_known.Find(member) is not null || _known.IsList(member)))
            {
                i++;
                _problems.Add(
                    $"{written[i].Place}: '{Printable.Of(KnownKeys.YamlOf(written[i].Key))}' follows the empty section "
                    + $"'{key}' at {setting.Place}; indent it with spaces, or remove that line");
            }
            else
            {
                _notes.Add($"{setting.Place}: the section '{key}' is empty, so its defaults apply");
            }
        }
    }

    // Variables and flags have been through a shell, which leaves only a tilde after '='.
    private Setting Expanded(Setting setting)
    {
        if (setting is not { Template: null, Value: { Length: > 0 } path } || !PathTemplate.IsPath(setting.Key))
        {
            return setting;
        }

        try
        {
            string template = setting.Source <= SettingSource.File ? path : path.Replace("$", "$$");
            return setting with { Value = PathTemplate.Expand(template, _variable), Template = template };
        }
        catch (FormatException bad)
        {
            _problems.Add($"{setting.Place}: in '{KnownKeys.YamlOf(setting.Key)}', {bad.Message}");
            return setting;
        }
    }

    private void Add(IEnumerable<Setting> settings)
    {
        foreach (Setting setting in settings.SelectMany(Elements).TakeWhile(_ => _problems.Count < MaxProblems))
        {
            if (_settings.Count == YamlLimits.MaxNodes)
            {
                throw new HostConfigurationException(
                    $"{setting.Place}: there are more than {YamlLimits.MaxNodes} settings. Shorten the lists.");
            }

            if (_known.Find(setting.Key) is { } known)
            {
                _settings.Add(
                    Expanded(setting with { Key = known, Value = _known.NormalizeValue(known, setting.Value) }));
                if (_known.GetValueError(known, setting.Value) is { } error)
                {
                    _problems.Add($"{setting.Place}: {error}; correct '{KnownKeys.YamlOf(known)}'");
                }
            }
            else
            {
                string nearest = _known.Nearest(setting.Key) is { } hint ? $"; did you mean '{hint}'?"
                    : ". 'swarm agent doctor' lists all settings.";
                List<string> target = setting.Source == SettingSource.Variable ? _notes : _problems;
                string key = Printable.Of(KnownKeys.YamlOf(setting.Key));
                target.Add($"{setting.Place}: there is no setting '{key}'{nearest}");
            }
        }
    }

    // A list may be written as one comma-separated line: plugins: shell, transfer.
    private IEnumerable<Setting> Elements(Setting setting)
    {
        if (!_known.IsList(setting.Key))
        {
            return [setting];
        }

        const StringSplitOptions plain = StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries;
        string[]? words = setting.Value?.Split(',', plain);
        // An empty owners list is reported later, with the other problems of its rule.
        if (words is { Length: 0 } && setting.Source != SettingSource.Variable
            && !setting.Key.EndsWith(":owners", StringComparison.Ordinal))
        {
            _problems.Add(
                $"{setting.Place}: '{KnownKeys.YamlOf(setting.Key)}' is an empty list; add an item, or remove the "
                + "key to use the default");
        }

        return (words ?? []).Select((word, i) => setting with { Key = $"{setting.Key}:{i}", Value = word });
    }

    private static string ListOf(Setting setting)
    {
        int last = setting.Key.LastIndexOf(':');
        return last > 0 && int.TryParse(setting.Key.AsSpan(last + 1), out _) ? setting.Key[..last] : setting.Key;
    }

    private static bool IsSetting(KeyValuePair<string, string> variable) =>
        variable.Key.StartsWith(Prefix, StringComparison.Ordinal)
        && !s_nonSettingVariables.Any(other => other.EndsWith('_')
            ? variable.Key[Prefix.Length..].StartsWith(other, StringComparison.Ordinal)
            : variable.Key[Prefix.Length..] == other);

    private static Setting OfVariable(KeyValuePair<string, string> variable) => new(
        variable.Key[Prefix.Length..].Replace("__", ":", StringComparison.Ordinal),
        variable.Value,
        SettingSource.Variable,
        variable.Key);
}
