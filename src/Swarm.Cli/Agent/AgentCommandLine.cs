using Swarm.Cli.Configuration;

namespace Swarm.Cli.Agent;

/// <summary>The configuration sources given on an agent's command line.</summary>
/// <param name="ConfigFile">The full path of the YAML file, or null.</param>
/// <param name="Flags">The settings given by flags.</param>
internal sealed record AgentCommandLine(string? ConfigFile, IReadOnlyList<Setting> Flags)
{
    /// <summary>Whether it at most selects an agent, and changes no setting.</summary>
    internal bool IsOnlyName => ConfigFile is null && Flags.All(flag => flag.Key == "Name");

    internal static AgentCommandLine OfName(string name) => new AgentCommandLine(null, []).With("Name", name);

    /// <summary>The same with one more setting, which overrides the others.</summary>
    internal AgentCommandLine With(string key, string value) =>
        this with { Flags = [.. Flags, new Setting(key, value, SettingSource.Flag, "the set-up")] };
}
