using System.Net;
using Swarm.Agent.Configuration;
using Swarm.Agent.Execution;
using Swarm.Agent.Platform;
using Swarm.Agent.Security.Users;
using Swarm.Cli.Agent;
using Swarm.Cli.Configuration;
using Swarm.Cli.Output;
using Swarm.Model;
using Swarm.Sdk.Authoring;

namespace Swarm.Cli.Setup;

/// <summary>What founding and joining share: completing an agent's settings, and its first start.</summary>
internal sealed class HostSetup(AgentCommandLine commandLine, bool asService, CommandContext context)
{
    private AgentCommandLine _commandLine = commandLine;

    internal ResolvedAgentConfig Config { get; private set; } = ResolvedAgentConfig.Resolve(commandLine, context);

    internal AgentOptions Options => AgentHost.OptionsOf(Config.Settings.Configuration);

    /// <summary>The address that peers are told.</summary>
    internal string Endpoint =>
        HomeAddress.Apply(Options).Advertise ?? new HostPort(Options.Listen, Options.Port).ToString();

    private string SettingsFile => RememberedSettings.FileOf(Config.Name, context.Locator);

    /// <summary>Completes the settings and checks the host, before a CA is made or an invitation is used.</summary>
    /// <param name="member">Where it reaches the swarm; null for a founder.</param>
    /// <param name="isTrusted">Whether it may come to hold the log.</param>
    /// <param name="cancellationToken">Ends the checks.</param>
    /// <exception cref="HostConfigurationException">It could not start.</exception>
    internal async Task PrepareAsync(HostPort? member, bool isTrusted, CancellationToken cancellationToken)
    {
        context.Terminal.WriteMessage(Config.Settings.Notes);
        RememberedSettings.Validate(Config);
        RequireOwnFolders();
        StateFolder.Prepare(Config.StateFolder);
        await Config.AcquireLock().DisposeAsync();
        if (Config.StateFolder != context.Locator.StateFolderOf(Config.Name))
        {
            _commandLine = RememberedSettings.WithFixedSocket(_commandLine, Config, context.Locator);
        }

        // The servers of an agent that was set up before may have outlived it.
        IReadOnlyList<string> brokerPorts = isTrusted && !Config.IsRemembered ? NetworkDefaults.BrokerPorts : [];
        int port = Options.Port > 0 ? Options.Port
            : AgentPorts.ChooseAndSave(Config.StateFolder, IPAddress.Any, 1 + brokerPorts.Count);
        IPAddress own = HostPort.ReadAddress(Config.Settings.Get("Listen")) is { } given && !HostPort.IsWildcard(given)
            ? given : OwnAddress.Find(member?.Host);
        Add(NetworkDefaults.For(Config.Settings, port, own));
        HomeAddress.Save(Config.StateFolder, own);
        IPAddress listen = AgentHost.Validate(Options);
        AddressChecks.Require(Options, isStrict: true);
        AgentPorts.RequireFree(listen, port);
        foreach (string key in brokerPorts)
        {
            if (ushort.TryParse(Config.Settings.Get(key), out ushort other)
                && AgentPorts.GetBrokerError(listen, KnownKeys.YamlOf(key), other) is { } error)
            {
                throw new HostConfigurationException($"{error} By default it follows --port.");
            }
        }

        await (asService ? AgentService.PrepareAsync(cancellationToken) : Task.CompletedTask);
        await (Options.Allow.Count == 0 ? AllowColleaguesAsync(cancellationToken) : Task.CompletedTask);
    }

    /// <summary>Remembers the settings of the enrolled agent, and starts it. Returns 0 once it is ready.</summary>
    internal async Task<int> StartAsync(CancellationToken cancellationToken)
    {
        await (asService ? new AgentService(Config.Name, context).InstallAsync(_commandLine, cancellationToken)
            : RememberedSettings.SaveAsync(Config, context.Locator));
        Config = ResolvedAgentConfig.Resolve(AgentCommandLine.OfName(Config.Name), context);
        return await StartCommand.StartRememberedAsync(Config.Name, context.ForStep, cancellationToken);
    }

    internal Report Describe(bool isTrusted) => new Report()
        .Field("agent", "agent", Config.Name)
        .Field("endpoint", "address", Endpoint)
        .Field("trusted", "trusted", Cell.Of(isTrusted))
        .Field("ports", "ports", Cell.Of([.. (isTrusted ? NetworkDefaults.BrokerPorts : []).Prepend("Port")
            .Select(key => Config.Settings.Get(key) ?? "")]))
        .Field("root", "data", AgentHost.RootOf(Options))
        .Field("settings", "settings", SettingsFile)
        .WithQuiet(Config.Name);

    private void Add(IEnumerable<(string Key, string Value)> settings)
    {
        _commandLine = settings.Aggregate(_commandLine, (line, one) => line.With(one.Key, one.Value));
        Config = ResolvedAgentConfig.Resolve(_commandLine, context);
    }

    private void RequireOwnFolders()
    {
        if (!Config.IsRemembered && File.Exists(SettingsFile))
        {
            throw new HostConfigurationException(
                $"Agent '{Config.Name}' has another state folder. Omit --state, or delete '{SettingsFile}'.");
        }

        static string Real(string folder) => RealPaths.Of(Path.GetFullPath(folder)).TrimEnd('/') + "/";
        string root = Real(AgentHost.RootOf(Options));
        if (Array.Find(
            [context.Locator.DataRoot, Config.StateFolder],
            folder => Real(folder).StartsWith(root, StringComparison.Ordinal)) is { } exposed)
        {
            throw new HostConfigurationException(
                $"The data root contains '{exposed}', whose keys every member and user could then fetch. Set "
                + "'fabric.root' to a folder that holds only data.");
        }
    }

    private async Task AllowColleaguesAsync(CancellationToken cancellationToken)
    {
        string? problem = Environment.IsPrivilegedProcess ? "a sandbox does not confine root; use another account"
            : Options.Execution.Sandbox == SandboxUse.Never ? "it has execution.sandbox: never"
            : await new HostTrials(Options.Execution, context.Time).SandboxAsync(cancellationToken) is { } failure
                ? $"it cannot start a sandbox ({failure}). Install bubblewrap, and add \"@{UserGroups.Sandboxed}\" to "
                    + $"the owners in '{SettingsFile}'"
                : null;
        Add([("Allow:0:Owners", $"@{UserGroups.Founders}{(problem is null ? $",@{UserGroups.Sandboxed}" : "")}")]);
        if (problem is not null)
        {
            context.Terminal.WriteMessage($"This host will work only for you and trusted users, because {problem}.");
        }
    }
}
