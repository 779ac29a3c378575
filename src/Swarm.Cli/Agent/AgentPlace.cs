using System.Collections;
using System.Text;
using Swarm.Cli.Configuration;
using Swarm.Model;
using Swarm.Sdk;

namespace Swarm.Cli.Agent;

/// <summary>Who an agent is on this host: its name, its folders and all its settings.</summary>
/// <param name="Name">Its name.</param>
/// <param name="StateFolder">The full path of its state folder.</param>
/// <param name="Socket">The full path of its control socket.</param>
/// <param name="Settings">All settings, these three included.</param>
internal sealed record AgentPlace(string Name, string StateFolder, string Socket, AgentSettings Settings)
{
    private const string NameKey = "Name";
    private const string StateKey = "State";
    private const string SocketKey = "Socket";

    /// <summary>The file that everything a detached agent says goes to.</summary>
    internal string LogFile => Path.Combine(StateFolder, LogFileName);

    /// <summary>Why the kernel takes no socket of this path; null when it does.</summary>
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

    /// <summary>Settles who an agent is: what is not configured follows from the host.</summary>
    /// <exception cref="HostUnfitException">A setting is wrong.</exception>
    internal static AgentPlace Settle(AgentOrder order, CommandContext context)
    {
        KeyValuePair<string, string>[] variables = Variables();
        AgentSettings read = AgentSettings.Read(AgentHost.Options, order.ConfigFile, variables, order.Flags);
        string name = read.Get(NameKey) ?? NameOfHost();
        if (!AgentId.TryParse(name, out _))
        {
            throw new HostUnfitException(
                $"'{Printable.Of(name)}' is no agent name: use 1 to {AgentId.MaxLength} of a-z, 0-9, '-' and '_' with "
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

    /// <summary>Takes the state folder and the socket for this process until the lock is disposed.</summary>
    /// <exception cref="HostUnfitException">Another agent has one of them, or nobody can have the socket.</exception>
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
            $"An agent answers at '{Socket}' already, with another state folder. Look at it with 'swarm agent status "
            + $"{Name}', end it with 'swarm agent stop {Name}', or give this one another --name.");
    }

    private static string PlaceOf(AgentSettings settings, string key) =>
        settings.Effective.FirstOrDefault(setting => setting.Key == key)?.Place ?? "by default";

    /// <summary>The name of an agent that was given none: its host's, as far as that is one.</summary>
    internal static string NameOfHost()
    {
        string name = new([.. Environment.MachineName.ToLowerInvariant().Split('.')[0]
            .Where(c => char.IsAsciiLetterOrDigit(c) || c is '-' or '_').Take(AgentId.MaxLength)]);
        return AgentId.TryParse(name, out _) ? name : "agent";
    }
}
