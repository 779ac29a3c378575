using System.CommandLine;
using Swarm.Cli.Configuration;

namespace Swarm.Cli.Agent;

/// <summary>The configuration flags shared by <c>agent start</c> and <c>agent doctor</c>.</summary>
internal sealed class StartFlags
{
    private readonly Option<FileInfo?> _config = new("--config", "-c")
    {
        Description = "The agent's YAML configuration file",
        HelpName = "FILE",
    };

    private readonly (Option<string?> Option, string Key)[] _values =
    [
        (new("--name") { Description = "The agent's name, unique in its swarm", HelpName = "NAME" }, "Name"),
        (new("--secret-file") { Description = "File that contains the swarm's shared secret", HelpName = "FILE" },
            "SecretFile"),
        (new("--state") { Description = "The agent's state folder", HelpName = "DIR" }, "State"),
        (new("--port") { Description = "Port to listen on for peers; 0 for any free port", HelpName = "PORT" }, "Port"),
        (new("--record") { Description = "Record the agent's inputs to a new file, for replay", HelpName = "FILE" },
            "Record"),
    ];

    private readonly Option<string[]> _join = new("--join")
    {
        Description = "Address of an agent in the swarm to join (repeatable)",
        HelpName = "HOST:PORT",
    };

    private readonly Option<bool> _acceptDataLoss = new("--accept-data-loss")
    {
        Description = "Run even if a power failure could lose writes that the broker acknowledged",
    };

    private readonly Option<string[]> _set = new("--set")
    {
        Description = "Set any configuration key, named as in the YAML file (repeatable)",
        HelpName = "KEY=VALUE",
    };

    internal void AddTo(Command command)
    {
        command.Add(_config);
        foreach ((Option<string?> option, _) in _values)
        {
            command.Add(option);
        }

        command.Add(_join);
        command.Add(_acceptDataLoss);
        command.Add(_set);
    }

    /// <summary>Adds the flags that can be remembered for an agent with a certificate.</summary>
    internal void AddLastingTo(Command command)
    {
        command.Add(_config);
        foreach ((Option<string?> option, _) in _values.Where(value => value.Key is not ("SecretFile" or "Record")))
        {
            command.Add(option);
        }

        command.Add(_acceptDataLoss);
        command.Add(_set);
    }

    /// <exception cref="FormatException">A <c>--set</c> has no '='.</exception>
    internal AgentCommandLine Read(ParseResult parsed)
    {
        List<Setting> flags = [];
        foreach ((Option<string?> option, string key) in _values)
        {
            if (parsed.GetValue(option) is { } value)
            {
                flags.Add(new Setting(key, value, SettingSource.Flag, option.Name));
            }
        }

        flags.AddRange((parsed.GetValue(_join) ?? []).Select(
            (value, i) => new Setting($"Join:{i}", value, SettingSource.Flag, _join.Name)));
        if (parsed.GetValue(_acceptDataLoss))
        {
            flags.Add(new Setting("AcceptDataLoss", "true", SettingSource.Flag, _acceptDataLoss.Name));
        }

        flags.AddRange((parsed.GetValue(_set) ?? []).Select(Setting.OfFlag));
        return new AgentCommandLine(parsed.GetValue(_config)?.FullName, flags);
    }
}
