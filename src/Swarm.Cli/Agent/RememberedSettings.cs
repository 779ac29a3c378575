using System.Net;
using System.Text;
using Swarm.Agent.Configuration;
using Swarm.Agent.Platform;
using Swarm.Cli.Configuration;
using Swarm.Model;
using Swarm.Sdk;

namespace Swarm.Cli.Agent;

/// <summary>
/// The settings with which an agent was set up. They are in its default state folder, even if they name another.
/// </summary>
internal static class RememberedSettings
{
    private const string FileName = "settings.yaml";

    internal static string FileOf(string name, AgentLocator locator) =>
        Path.Combine(locator.StateFolderOf(name), FileName);

    /// <summary>The file of the agent that a name and a state folder select; null if there is none.</summary>
    /// <exception cref="HostConfigurationException">Several match.</exception>
    internal static string? Find(string? name, string? state, AgentLocator locator)
    {
        IEnumerable<string> names = name is not null ? [name]
            : Directory.Exists(locator.StateRoot)
                ? new DirectoryInfo(locator.StateRoot).EnumerateDirectories().Select(folder => folder.Name) : [];
        string[] found =
        [
            .. names.Where(one => AgentId.TryParse(one, out _) && File.Exists(FileOf(one, locator))
                && (state is null || Normalize(state) == Normalize(StateOf(one, locator))))
                .Order(StringComparer.Ordinal),
        ];
        return found switch
        {
            [] => null,
            [var only] => FileOf(only, locator),
            _ => throw new HostConfigurationException(
                $"This account has set up the agents {string.Join(", ", found)}. Choose one with --name."),
        };
    }

    /// <summary>Whether the remembered address may not fit a <c>listen</c> or <c>port</c> from elsewhere.</summary>
    internal static bool IsMoved(AgentSettings settings) =>
        settings.SourceOf("Listen") > SettingSource.Remembered || settings.SourceOf("Port") > SettingSource.Remembered;

    internal static IEnumerable<string> NotesOn(AgentSettings settings) =>
        settings.SourceOf("Advertise") == SettingSource.Remembered && settings.Get("Advertise") is { } told
        && (IsMoved(settings) || IsForeign(told)
            || (settings.Get("Port") is { } port && !told.EndsWith($":{port}", StringComparison.Ordinal)))
            ? [$"Peers are told the remembered address {told}. If its host or port does not lead to this agent, "
                + "they cannot call it: change 'advertise' "
                + $"({settings.Effective.First(one => one.Key == "Advertise").Place})."]
            : [];

    /// <summary>Records an <c>advertise</c> that is this host's own, so that a later process can miss it.</summary>
    internal static void SaveOwnAddress(ResolvedAgentConfig config)
    {
        if (config.Settings.SourceOf("Advertise") == SettingSource.Remembered
            && AddressOf(config.Settings.Get("Advertise") ?? "") is { } address && OwnAddress.Has(address))
        {
            HomeAddress.Save(config.StateFolder, address);
        }
    }

    /// <exception cref="HostConfigurationException">The settings would not do for every start.</exception>
    internal static void Validate(ResolvedAgentConfig config)
    {
        AgentHost.Validate(AgentHost.OptionsOf(config.Settings.Configuration));
        if (config.Settings.Get("Record") is not null)
        {
            throw new HostConfigurationException("A recording covers one start, so it cannot be remembered. Omit it.");
        }
    }

    /// <summary>Saves all settings that are not defaults.</summary>
    internal static Task SaveAsync(ResolvedAgentConfig config, AgentLocator locator)
    {
        IEnumerable<string> lines = SettingsWriter
            .LinesOf(config.Settings.Effective.Where(
                one => one.Key == "Name" || one.Place != ResolvedAgentConfig.ByDefault))
            .Prepend("# After a change, run 'swarm agent restart'. Flags, variables and --config override this file.");
        OwnerOnly.CreateFolder(locator.StateFolderOf(config.Name));
        return DurableFile.ReplaceAsync(
            FileOf(config.Name, locator),
            file => file.WriteAsync(Encoding.UTF8.GetBytes(string.Join('\n', lines) + "\n")).AsTask());
    }

    /// <summary>An agent's state folder, unless a command line names another.</summary>
    internal static string StateOf(string name, AgentLocator locator)
    {
        try
        {
            string? state = !File.Exists(FileOf(name, locator)) ? null : AgentSettings.Read(
                AgentHost.Options,
                FileOf(name, locator),
                ResolvedAgentConfig.Variables().Where(variable => variable.Key != "SWARM_STATE"),
                []).Get("State");
            return state ?? locator.StateFolderOf(name);
        }
        catch (HostConfigurationException)
        {
            // A start reports the mistake. It must not prevent a stop or a revocation.
            return locator.StateFolderOf(name);
        }
    }

    /// <summary>Moves a default socket to where commands look for it, with any state or runtime folder.</summary>
    internal static AgentCommandLine WithFixedSocket(
        AgentCommandLine commandLine, ResolvedAgentConfig config, AgentLocator locator) =>
        config.Socket != Path.GetFullPath(locator.SocketOf(config.Name, config.StateFolder)) ? commandLine
            : commandLine.With("Socket", Path.Combine(locator.StateFolderOf(config.Name), AgentLocator.SocketInState));

    private static bool IsForeign(string endpoint) => AddressOf(endpoint) is { } address && !OwnAddress.Has(address);

    private static IPAddress? AddressOf(string endpoint) => HostPort.ReadAddress(HostPort.Read(endpoint)?.Host);

    private static string Normalize(string path) => Path.TrimEndingDirectorySeparator(Path.GetFullPath(path));
}
