using System.Collections;
using System.Text;
using Swarm.Cli.Configuration;
using Swarm.Model;
using Swarm.Sdk;

namespace Swarm.Cli.Agent;

/// <summary>An agent's resolved name, paths and settings on this host.</summary>
/// <param name="Name">The agent's name.</param>
/// <param name="StateFolder">The full path of the state folder.</param>
/// <param name="Socket">The full path of the control socket.</param>
/// <param name="Settings">All settings, including these three.</param>
internal sealed record ResolvedAgentConfig(string Name, string StateFolder, string Socket, AgentSettings Settings)
{
    /// <summary>The place of a setting that no source gives.</summary>
    internal const string ByDefault = "by default";

    private const string NameKey = "Name";
    private const string StateKey = "State";
    private const string SocketKey = "Socket";

    /// <summary>Whether it has <see cref="RememberedSettings"/>.</summary>
    internal bool IsRemembered { get; init; }

    /// <summary>The log file of a detached agent.</summary>
    internal string LogFile => Path.Combine(StateFolder, LogFileName);

    /// <summary>Why the socket path is unusable; null if it is valid.</summary>
    internal string? SocketPathError => Encoding.UTF8.GetByteCount(Socket) <= 107 ? null
        : $"'{Socket}' is longer than the 107 bytes the kernel allows; use a shorter --state DIR";

    /// <summary>The name of the log file in a state folder.</summary>
    internal static string LogFileName => "agent.log";

    /// <summary>The environment of this process.</summary>
    internal static KeyValuePair<string, string>[] Variables() =>
    [
        .. Environment.GetEnvironmentVariables().Cast<DictionaryEntry>()
            .Select(pair => KeyValuePair.Create((string)pair.Key, pair.Value as string ?? "")),
    ];

    /// <summary>Resolves the settings, deriving defaults from the host.</summary>
    /// <exception cref="HostConfigurationException">A setting is invalid.</exception>
    internal static ResolvedAgentConfig Resolve(AgentCommandLine commandLine, CommandContext context)
    {
        KeyValuePair<string, string>[] variables = Variables();
        AgentSettings read =
            AgentSettings.Read(AgentHost.Options, commandLine.ConfigFile, variables, commandLine.Flags);
        string? remembered = RememberedSettings.Find(read.Get(NameKey), read.Get(StateKey), context.Locator);
        AgentSettings ReadAll(IEnumerable<Setting> flags) =>
            AgentSettings.Read(AgentHost.Options, commandLine.ConfigFile, variables, flags, remembered);
        read = remembered is null ? read : ReadAll(commandLine.Flags);
        string name = read.Get(NameKey) ?? NameOfHost();
        if (!AgentId.TryParse(name, out _))
        {
            throw new HostConfigurationException(
                $"'{Printable.Of(name)}' is not a valid agent name: use 1 to {AgentId.MaxLength} of a-z, 0-9, '-' and "
                + "'_' with --name, and no scheme such as 'file' or 's3'.");
        }

        string state = Path.GetFullPath(read.Get(StateKey) ?? context.Locator.StateFolderOf(name));
        string socket = Path.GetFullPath(read.Get(SocketKey) ?? context.Locator.SocketOf(name, state));
        Setting[] resolved =
        [
            .. commandLine.Flags.Where(flag => flag.Key is not (NameKey or StateKey or SocketKey)),
            new(NameKey, name, SettingSource.Flag, OriginOf(read, NameKey)),
            new(StateKey, state, SettingSource.Flag, OriginOf(read, StateKey)),
            new(SocketKey, socket, SettingSource.Flag, OriginOf(read, SocketKey)),
        ];
        return new(name, state, socket, ReadAll(resolved)) { IsRemembered = remembered is not null };
    }

    /// <summary>Locks the state folder for this process until the result is disposed.</summary>
    /// <exception cref="HostConfigurationException">
    /// Another agent uses the folder or the socket, or the socket path is invalid.
    /// </exception>
    internal FileStream AcquireLock()
    {
        if (SocketPathError is { } reason)
        {
            throw new HostConfigurationException($"The control socket {reason}.");
        }

        FileStream taken = Agent.StateFolder.Lock(StateFolder, Name);
        if (!AgentLocator.IsListening(Socket))
        {
            return taken;
        }

        taken.Dispose();
        throw new HostConfigurationException(
            $"An agent with another state folder already listens at '{Socket}'. Check it with 'swarm agent status "
            + $"{Name}', stop it with 'swarm agent stop {Name}', or give this one another --name.");
    }

    private static string OriginOf(AgentSettings settings, string key) =>
        settings.Effective.FirstOrDefault(setting => setting.Key == key)?.Place ?? ByDefault;

    /// <summary>The default agent name: the host name, reduced to valid characters.</summary>
    internal static string NameOfHost()
    {
        string name = new([.. Environment.MachineName.ToLowerInvariant().Split('.')[0]
            .Where(c => char.IsAsciiLetterOrDigit(c) || c is '-' or '_').Take(AgentId.MaxLength)]);
        return AgentId.TryParse(name, out _) ? name : "agent";
    }
}
