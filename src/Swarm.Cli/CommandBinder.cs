using System.CommandLine;
using Swarm.Cli.Campaign;
using Swarm.Cli.Local;
using Swarm.Cli.Output;
using Swarm.Sdk;

namespace Swarm.Cli;

/// <summary>
/// Binds commands to their handlers: reads the global options and builds the <see cref="CommandContext"/>.
/// </summary>
internal sealed class CommandBinder(Terminal terminal, Func<string, string?> variable, TimeProvider time)
{
    private readonly AgentLocator _locator = new(variable);
    private readonly Dictionary<Command, (Option<bool> Flag, LocalUse Use)> _local = [];

    /// <summary>The command line, with its options for pipelines.</summary>
    internal PipelineFlags Pipeline { get; init; } = PipelineFlags.None;

    /// <summary>The output format.</summary>
    internal Option<OutputForm> Output { get; } = new("--output", "-o")
    {
        Description = "Output format: table, json (one object per line for streams) or quiet (ids only)",
        HelpName = "table|json|quiet",
        Recursive = true,
    };

    /// <summary>The agent to connect to.</summary>
    internal Option<string?> Agent { get; } = new("--agent", "-a")
    {
        Description = "Agent to connect to: a name, socket path or host:port; a comma-separated list fails over",
        HelpName = "AGENT",
        Recursive = true,
    };

    /// <summary>Completes the names of the agents of this machine.</summary>
    internal void CompleteAgents() =>
        Agent.CompletionSources.Add(_ => _locator.Local().Select(agent => agent.Text));

    /// <summary>Adds <c>--local</c> to a command.</summary>
    internal Command WithLocal(Command command, LocalUse use = LocalUse.Read)
    {
        _local[command] = (LocalOption.Create(use), use);
        command.Add(_local[command].Flag);
        return command;
    }

    /// <summary>Sets a command's handler.</summary>
    /// <param name="command">The command.</param>
    /// <param name="read">Reads the command's options.</param>
    /// <param name="run">The handler, which returns the exit code.</param>
    /// <param name="campaignFile">Names a file to compile while the local agent starts.</param>
    /// <param name="launch">Describes a program to start meanwhile, or returns null.</param>
    internal Command Bind<TOptions>(
        Command command,
        Func<ParseResult, TOptions> read,
        Func<TOptions, CommandContext, CancellationToken, Task<int>> run,
        Func<TOptions, FileInfo>? campaignFile = null,
        Func<TOptions, CampaignLaunch?>? launch = null)
    {
        command.SetAction(async (parsed, cancellationToken) =>
        {
            CommandContext context = ContextOf(parsed.GetValue(Output), parsed.GetValue(Agent)) with { Notices = [] };
            try
            {
                TOptions options = read(parsed);
                return await (campaignFile?.Invoke(options) is { } file
                    ? context.Compiler.CompileDuringAsync(file, WorkAsync, cancellationToken) : WorkAsync());

                Task<int> WorkAsync() => _local.TryGetValue(command, out var local) && parsed.GetValue(local.Flag)
                    ? RunLocallyAsync(local.Use) : RunAtSwarmAsync();

                async Task<int> RunLocallyAsync(LocalUse use)
                {
                    await using EarlyProgram? early = launch?.Invoke(options) is { } next ? new(next, context) : null;
                    return await LocalOption.RunAsync(
                        use, context with { Early = early }, (inner, token) => run(options, inner, token),
                        cancellationToken);
                }

                async Task<int> RunAtSwarmAsync()
                {
                    if (_local.TryGetValue(command, out var known) && known.Use != LocalUse.Manage)
                    {
                        await MemberMemory.KeepCurrentAsync(context, cancellationToken);
                    }

                    return await run(options, context, cancellationToken);
                }
            }
            catch (Exception failure) when (variable("SWARM_DEBUG") != "1")
            {
                return FailureReporter.Report(failure, terminal);
            }
        });
        return command;
    }

    /// <summary>The context of a command with the default output format.</summary>
    internal CommandContext ContextOf(string? agent) => ContextOf(OutputForm.Table, agent);

    private CommandContext ContextOf(OutputForm form, string? agent)
    {
        return new CommandContext
        {
            Terminal = terminal,
            Form = form,
            Output = form switch
            {
                OutputForm.Json => new JsonOutput(terminal.Output),
                OutputForm.Quiet => new QuietOutput(terminal.Output),
                _ => new TableOutput(terminal),
            },
            Agent = agent,
            Locator = _locator,
            Variable = variable,
            Time = time,
            Compiler = new CampaignCompiler(DotnetFolders.CreateData, variable, time),
            Pipeline = Pipeline,
        };
    }
}
