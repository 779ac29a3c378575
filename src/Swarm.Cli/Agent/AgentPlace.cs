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
internal sealed record AgentPlace(string Name, string StateFolder, string Socket, AgentSettings Settings)
{
    private const string NameKey = "Name";
    private const string StateKey = "State";
    private const string SocketKey = "Socket";

    /// <summary>The log file of a detached agent.</summary>
    internal string LogFile => Path.Combine(StateFolder, LogFileName);

    /// <summary>Why the socket path is unusable; null if it is valid.</summary>
    internal string? WhyNotSocket => Encoding.UTF8.GetByteCount(Socket) <= 107 ? null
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
    /// <exception cref="HostUnfitException">A setting is invalid.</exception>
    internal static AgentPlace Settle(AgentOrder order, CommandContext context)
    {
        KeyValuePair<string, string>[] variables = Variables();
        AgentSettings read = AgentSettings.Read(AgentHost.Options, order.ConfigFile, variables, order.Flags);
        string name = read.Get(NameKey) ?? NameOfHost();
        if (!AgentId.TryParse(name, out _))
        {
            throw new HostUnfitException(
                $"'{Printable.Of(name)}' is not a valid agent name: use 1 to {AgentId.MaxLength} of a-z, 0-9, '-' and '_' with "
                    + "--name.");
        }

        string state = Path.GetFullPath(read.Get(StateKey) ?? context.Locator.StateFolderOf(name));
        string socket = Path.GetFullPath(read.Get(SocketKey) ?? context.Locator.SocketOf(name, state));
        Setting[] settled =
        [
            .. order.Flags.Where(flag => flag.Key is not (NameKey or StateKey or SocketKey)),
            new(NameKey, name, SettingSource.Flag, PlaceOf(read, NameKey)),
            new(StateKey, state, SettingSource.Flag, PlaceOf(read, StateKey)),
            new(SocketKey, socket, SettingSource.Flag, PlaceOf(read, SocketKey)),
        ];
        return new AgentPlace(
            name, state, socket, AgentSettings.Read(AgentHost.Options, order.ConfigFile, variables, settled));
    }

    /// <summary>Locks the state folder for this process until the result is disposed.</summary>
    /// <exception cref="HostUnfitException">
    /// Another agent uses the folder or the socket, or the socket path is invalid.
    /// </exception>
    internal FileStream Take()
    {
        if (WhyNotSocket is { } reason)
        {
            throw new HostUnfitException($"The control socket {reason}.");
        }

        FileStream taken = Agent.StateFolder.Lock(StateFolder, Name);
        if (!AgentLocator.Answers(Socket))
        {
            return taken;
        }

        taken.Dispose();
        throw new HostUnfitException(
            $"An agent with another state folder already listens at '{Socket}'. Check it with 'swarm agent status "
            + $"{Name}', stop it with 'swarm agent stop {Name}', or give this one another --name.");
    }

    private static string PlaceOf(AgentSettings settings, string key) =>
        settings.Effective.FirstOrDefault(setting => setting.Key == key)?.Place ?? "by default";

    /// <summary>The default agent name: the host name, reduced to valid characters.</summary>
    internal static string NameOfHost()
    {
        string name = new([.. Environment.MachineName.ToLowerInvariant().Split('.')[0]
            .Where(c => char.IsAsciiLetterOrDigit(c) || c is '-' or '_').Take(AgentId.MaxLength)]);
        return AgentId.TryParse(name, out _) ? name : "agent";
    }
}
