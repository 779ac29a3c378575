using Swarm.Agent.Configuration;
using Swarm.Cli.Agent;
using Swarm.Cli.Configuration;

namespace Swarm.Cli.Local;

/// <summary>
/// The settings of the local agent: defaults, then <c>$XDG_CONFIG_HOME/swarm/local.yaml</c>, then <c>SWARM_*</c>. What
/// would connect it to another agent, or to another agent's files, cannot be set.
/// </summary>
internal static class LocalSettings
{
    /// <summary>The alias by which an agent stands in for every name and tag (<c>Capabilities.AnyPlace</c>).</summary>
    internal const string AnyPlace = "(any)";

    private const string Origin = "--local";

    private static readonly string[] s_fixed =
    [
        nameof(AgentOptions.Name), nameof(AgentOptions.State), nameof(AgentOptions.Socket),
        nameof(AgentOptions.Listen), nameof(AgentOptions.Port), nameof(AgentOptions.Advertise),
        nameof(AgentOptions.Through), nameof(AgentOptions.Relays), nameof(AgentOptions.Join),
        nameof(AgentOptions.SecretFile), nameof(AgentOptions.AcceptDataLoss), nameof(AgentOptions.Aliases),
        nameof(AgentOptions.Allow), nameof(AgentOptions.Record), nameof(AgentOptions.Pool),
        nameof(AgentOptions.Lab), "Broker:Port",
        nameof(AgentOptions.Workers),
        nameof(AgentOptions.Metrics),
    ];

    /// <summary>The optional configuration file.</summary>
    internal static string FileOf(Func<string, string?> variable) => Path.GetFullPath(Path.Combine(
        variable("XDG_CONFIG_HOME") is { Length: > 0 } config
            ? config : Path.Combine(variable("HOME") ?? "/", ".config"),
        "swarm",
        "local.yaml"));

    /// <summary>Reads the settings.</summary>
    /// <param name="folder">The agent's state folder.</param>
    /// <param name="socket">Its control socket.</param>
    /// <param name="file">Its configuration file, which need not exist.</param>
    /// <param name="variables">The environment.</param>
    /// <exception cref="HostConfigurationException">A setting is wrong, or the file sets a fixed one.</exception>
    internal static AgentSettings Read(
        LocalFolder folder, string socket, string file, IEnumerable<KeyValuePair<string, string>> variables)
    {
        IReadOnlyList<Setting> written = File.Exists(file)
            ? AgentSettings.Read(AgentHost.Options, file, variables.Where(IsNoSetting), []).Effective : [];
        if (written.FirstOrDefault(IsFixed) is { } refused)
        {
            throw new HostConfigurationException(
                $"{refused.Place}: '{KnownKeys.YamlOf(refused.Key)}' cannot be set for the local agent. Remove it from "
                + $"'{file}', or run an agent of your own with 'swarm agent start'.");
        }

        // The variables may be meant for another agent of this shell, whose data root must not be shared.
        IEnumerable<Setting> inherited = AgentSettings.Read(AgentHost.Options, null, variables, []).Effective
            .Where(setting => !IsFixed(setting) && !IsWithin(setting.Key, "Fabric:Root"));
        Setting[] chosen = [.. written, .. inherited];

        // The agent works for its owner alone, who can read all of these files anyway.
        Setting[] defaults =
        [
            Of("Fabric:AllowAbsolute", "true"), Of("Fabric:AllowedFileRoots", "/"),
            Of("Execution:ContainerMounts", "*"),
        ];
        return AgentSettings.Read(AgentHost.Options, null, [],
        [
            .. defaults.Where(usual => !chosen.Any(setting => IsWithin(setting.Key, usual.Key))),
            .. chosen,
            .. PegasusS3(chosen, variables),
            Of("Name", LocalFolder.AgentName), Of("State", folder.Path), Of("Socket", socket), Of("Port", "0"),
            Of("AcceptDataLoss", "true"), Of("Aliases", AnyPlace),
        ]);
    }

    // A further entry of movers.s3, if the user has credentials for Pegasus.
    private static Setting[] PegasusS3(Setting[] chosen, IEnumerable<KeyValuePair<string, string>> variables)
    {
        string? Variable(string name) => variables.FirstOrDefault(one => one.Key == name).Value;
        string file = Variable("PEGASUS_CREDENTIALS") ?? $"{Variable("HOME")}/.pegasus/credentials.conf";
        string entry = Enumerable.Range(0, chosen.Length + 1).Select(index => $"Movers:S3:{index}")
            .First(free => !chosen.Any(setting => IsWithin(setting.Key, free)));
        return File.Exists(file) ? [Of($"{entry}:PegasusCredentialsFile", file), Of($"{entry}:Owners", "*")] : [];
    }

    private static Setting Of(string key, string value) => new(key, value, SettingSource.Flag, Origin);

    private static bool IsNoSetting(KeyValuePair<string, string> variable) =>
        !variable.Key.StartsWith("SWARM_", StringComparison.Ordinal);

    private static bool IsFixed(Setting setting) => s_fixed.Any(section => IsWithin(setting.Key, section));

    private static bool IsWithin(string key, string section) =>
        $"{key}:".StartsWith($"{section}:", StringComparison.OrdinalIgnoreCase);
}
