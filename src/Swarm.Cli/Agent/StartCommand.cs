using System.CommandLine;
using Swarm.Agent.Configuration;
using Swarm.Cli.Output;
using Swarm.Model;
using Swarm.Sdk;

namespace Swarm.Cli.Agent;

/// <summary>
/// <c>swarm agent start</c>: runs an agent in the foreground, or in the background with <c>--detach</c>.
/// </summary>
internal static class StartCommand
{
    private static readonly TimeSpan s_pollInterval = TimeSpan.FromMilliseconds(50);

    /// <summary>The command's options.</summary>
    /// <param name="CommandLine">The configuration sources.</param>
    /// <param name="Detach">Whether to run in the background and return once the agent is ready.</param>
    /// <param name="Arguments">The original command line, for the background process.</param>
    internal sealed record Options(AgentCommandLine CommandLine, bool Detach, IReadOnlyList<string> Arguments)
    {
        /// <summary>The time allowed for a background agent to become ready.</summary>
        internal TimeSpan ReadyTimeout { get; init; } = TimeSpan.FromSeconds(60);

        /// <summary>The running agent for which the settings are only checked; null to start one.</summary>
        internal string? Replaces { get; init; }

        /// <summary>Whether to install a service, and start that.</summary>
        internal bool AsService { get; init; }
    }

    internal static Command Create(CommandBinder binder)
    {
        StartFlags flags = new();
        Option<bool> detach = new("--detach", "-d")
        {
            Description = "Run in the background; return once the agent is ready",
        };
        Option<string?> check = new(RestartCheck.Flag) { Hidden = true };
        Option<bool> service = AgentService.CreateOption();
        Command command = new("start", "Start an agent (in the foreground by default)") { detach, service, check };
        flags.AddTo(command);
        return binder.Bind(
            command,
            parsed => new Options(
                flags.Read(parsed),
                parsed.GetValue(detach) || parsed.GetValue(service),
                [.. parsed.Tokens.Select(token => token.Value).Where(word => word is not ("--detach" or "-d"))])
            {
                Replaces = parsed.GetValue(check),
                AsService = parsed.GetValue(service),
            },
            RunAsync);
    }

    /// <summary>Starts an agent with its remembered settings: as its service if it has one, or detached.</summary>
    internal static Task<int> StartRememberedAsync(
        string name, CommandContext context, CancellationToken cancellationToken) => RunAsync(
        new(AgentCommandLine.OfName(name), Detach: true, ["agent", "start", "--name", name]),
        context,
        cancellationToken);

    internal static async Task<int> RunAsync(
        Options options, CommandContext context, CancellationToken cancellationToken)
    {
        ResolvedAgentConfig config = ResolvedAgentConfig.Resolve(options.CommandLine, context);
        AgentOptions settings = AgentHost.OptionsOf(config.Settings.Configuration);
        if (!options.Detach)
        {
            Handover.IfNeededBy(settings, cancellationToken);
        }

        if (options.Replaces is { } running)
        {
            await RestartCheck.RunAsync(settings, running, context.Time, cancellationToken);
            return ExitCode.Done;
        }

        if (!options.Detach && config.Settings.Configuration[nameof(AgentOptions.LogFormat)] == nameof(LogFormat.Json))
        {
            JsonMessageWriter messages = new(context.Terminal.Error, context.Time);
            context = context with { Terminal = new Terminal(context.Terminal.Output, messages, false, false) };
        }

        foreach (string note in config.Settings.Notes.Concat(RememberedSettings.NotesOn(config.Settings)))
        {
            context.Terminal.WriteMessage(note);
        }

        context.Terminal.WriteMessage(
            AddressChecks.Of(settings).Where(one => !one.IsFatal).Select(one => $"Warning: {one.Text}"));
        StateFolder.Prepare(config.StateFolder);
        if (options.Detach)
        {
            config.AcquireLock().Dispose();
            (await AgentLeases.AcquireAsync(settings, context, cancellationToken)).Dispose();
            return await DetachAsync(options, config, context, cancellationToken);
        }

        using FileStream taken = config.AcquireLock();
        using AgentLeases leases = await AgentLeases.AcquireAsync(settings, context, cancellationToken);
        RememberedSettings.SaveOwnAddress(config);
        PidFile.OfThisProcess.Write(config.StateFolder);
        try
        {
            await HostAsync(config, new AgentProgram(options.Arguments), context, cancellationToken);
            return ExitCode.Done;
        }
        finally
        {
            PidFile.Remove(config.StateFolder);
        }
    }

    private static async Task<int> DetachAsync(
        Options options, ResolvedAgentConfig config, CommandContext context, CancellationToken cancellationToken)
    {
        AgentService service = new(config.Name, context);
        if (options.AsService)
        {
            RememberedSettings.Validate(config);
            await AgentService.PrepareAsync(cancellationToken);
            await service.InstallAsync(options.CommandLine, cancellationToken);
            return await StartRememberedAsync(config.Name, context, cancellationToken);
        }

        // A service would not get further settings.
        DetachedAgent agent = new(config, context) { ReadyTimeout = options.ReadyTimeout };
        return config.IsRemembered && service.IsInstalled && options.CommandLine.IsOnlyName
            ? await agent.StartAsync(service, cancellationToken)
            : await agent.StartAsync(options.Arguments, cancellationToken);
    }

    private static async Task HostAsync(
        ResolvedAgentConfig config, AgentProgram? program, CommandContext context, CancellationToken cancellationToken)
    {
        using CancellationTokenSource ended = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        Task greeting = AnnounceReadyAsync(config, context, ended.Token);
        try
        {
            await AgentHost.RunAsync(config.Settings.Configuration, context.Terminal, program, cancellationToken);
        }
        catch (SwarmException refused) when (refused.Code is ErrorCode.PluginRefused or ErrorCode.BrokerUnavailable)
        {
            throw new HostConfigurationException(refused.Message, refused);
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            // The agent stopped on request.
        }
        finally
        {
            await ended.CancelAsync();
            await Task.WhenAny(greeting);
        }
    }

    /// <summary>Prints a message once the agent is ready.</summary>
    private static async Task AnnounceReadyAsync(
        ResolvedAgentConfig config, CommandContext context, CancellationToken cancellationToken)
    {
        using SwarmClient client = SwarmClient.Connect([AgentAddress.OfSocket(config.Name, config.Socket)]);
        while (!cancellationToken.IsCancellationRequested)
        {
            try
            {
                // A failed connection makes the native program index all its methods, for the stack trace.
                if (File.Exists(config.Socket)
                    && await client.StatusAsync(cancellationToken) is { State: "ready" } status)
                {
                    context.Terminal.WriteMessage(
                        $"Agent '{config.Name}' is ready at {status.Endpoint}, broker {status.Broker.Durability}. "
                        + $"Stop it with Ctrl-C or 'swarm agent stop {config.Name}'.");
                    await StartNotices.WriteAsync(status, config, context, cancellationToken);
                    return;
                }
            }
            catch (SwarmException)
            {
                // The agent is not listening yet.
            }

            await Task.Delay(s_pollInterval, context.Time, cancellationToken);
        }
    }
}
