using System.CommandLine;
using System.CommandLine.Invocation;
using Swarm.Agent.Configuration;
using Swarm.Agent.Execution.Recreation;
using Swarm.Cli.Agent;
using Swarm.Cli.Debugging;
using Swarm.Cli.Local;
using Swarm.Cli.Output;
using Swarm.Model;
using Swarm.Sdk;

namespace Swarm.Cli.Activity;

/// <summary><c>swarm activity debug</c>: recreates an attempt in a folder, and opens a shell or runs it.</summary>
internal static class DebugCommand
{
    private const int MaxNamedInputs = 20;

    /// <summary>The command's options.</summary>
    /// <param name="Activity">The activity.</param>
    /// <param name="Folder">The folder to fill; null for a new one in the current folder.</param>
    /// <param name="Runs">Whether to run the program instead of opening a shell.</param>
    /// <param name="WaitsForDebugger">Whether a function waits for a debugger.</param>
    internal sealed record Options(ActivitySelector Activity, string? Folder, bool Runs, bool WaitsForDebugger)
    {
        /// <summary>The campaign file with a function's new code, and its arguments; null for the attempt's.</summary>
        internal string? Code { get; init; }
    }

    internal static Command Create(CommandBinder binder)
    {
        Argument<string[]> activity = ActivitySelector.CreateArgument();
        Option<string?> to = new("--to")
        {
            Description = "A new or empty folder; by default debug-ACTIVITY in the current one",
            HelpName = "DIR",
        };
        Option<bool> run = new("--run") { Description = "Run it instead of opening a shell, and exit with its code" };
        Option<bool> wait = new("--wait-for-debugger")
        {
            Description = "Make a C# function print its process id and wait until a debugger is attached",
        };
        Option<string?> code = new("--code")
        {
            Description = "Run a C# function as this campaign file has it now; quote it with the program's arguments",
            HelpName = "FILE",
        };
        string[]? next = null;
        Command command = binder.Bind(
            new Command("debug", "Recreate an activity's attempt on this machine, and open a shell there")
            {
                activity, to, run, wait, code,
            },
            parsed => new Options(
                ActivitySelector.Parse(parsed.GetRequiredValue(activity)),
                parsed.GetValue(to),
                parsed.GetValue(run),
                parsed.GetValue(wait))
            {
                Code = parsed.GetValue(code),
            },
            (options, context, token) => RunAsync(options, context, words => next = words, token));

        // The program starts after the handler, so that the agent of --local does not run for as long as the shell.
        AsynchronousCommandLineAction prepare = (AsynchronousCommandLineAction)command.Action!;
        command.SetAction(async (parsed, token) =>
        {
            int exitCode = await prepare.InvokeAsync(parsed, token);
            token.ThrowIfCancellationRequested();
            return next is null ? exitCode : throw Handover.ToUserProgram(next);
        });
        return command;
    }

    /// <summary>Prepares the folder, and passes the command line that takes over, if any, to a callback.</summary>
    internal static async Task<int> RunAsync(
        Options options, CommandContext context, Action<string[]> continueWith, CancellationToken cancellationToken)
    {
        string root = ChooseFolder(options);
        using SwarmClient client = context.Connect();
        AttemptSetup attempt = await new AttemptClient(client)
            .ReadAsync(options.Activity.Campaign, options.Activity.Activity, root, cancellationToken);
        NewCode? code = options.Code is null
            ? null : await NewCode.ReadAsync(options.Code, attempt.Spec, context, cancellationToken);
        attempt = code?.ApplyTo(attempt) ?? attempt;
        DebugProgram program = DebugProgram.Of(attempt.Spec, options.WaitsForDebugger);
        string settingsFile = LocalSettings.FileOf(context.Variable);
        AgentOptions settings = AgentHost.OptionsOf(
            LocalSettings.Read(new LocalFolder(root), "", settingsFile, ResolvedAgentConfig.Variables()).Configuration);
        context.Terminal.WriteMessage($"Recreating '{Printable.Of(attempt.Spec.Name, 60)}' in {root}");

        DebugFolder folder = new(root, attempt, program);
        folder.Create();
        using RecreationHost host = new(settings, root, context.Time);
        IReadOnlyList<string> missing =
            await new DebugInputs(client, host, root, attempt.WorkingDir).FetchAsync(attempt.Inputs, cancellationToken);
        missing = [.. missing, .. code?.Provide(attempt) ?? []];
        DebugLinks.Provide(attempt, cancellationToken);
        RecreatedSoftware software = await host.ProvideAsync(
            SpecOf(attempt, program), attempt.Software, context.Terminal.WriteMessage, cancellationToken);
        folder.WriteScripts(software);

        string[] omissions = [.. software.Warnings, .. program.Omissions];
        string[] secrets = [.. attempt.SecretVariables.Where(name => context.Variable(name) is null)];
        context.Terminal.Warn(missing.Take(MaxNamedInputs));
        context.Terminal.Warn(
            missing.Count > MaxNamedInputs ? [$"{missing.Count - MaxNamedInputs} more inputs are missing"] : []);
        context.Terminal.Warn(secrets.Select(name => $"the secret {name} is not copied; export it before the run"));
        context.Terminal.Warn(omissions);
        if (!software.IsComplete)
        {
            context.Terminal.WriteMessage(
                $"The program gets your shell's software instead. This machine's settings are in {settingsFile}");
        }

        string line = ShellWords.Quote(folder.RunPath);
        bool opensShell = !options.Runs && context.Terminal.CanAsk && context.Form == OutputForm.Table;
        if (options.Runs && missing.Count == 0)
        {
            continueWith([DebugFolder.Bash, folder.RunPath]);
            return ExitCode.Done;
        }

        context.Output.Write(new Report()
            .Field("folder", "", new Cell(root, ""))
            .Field("workingDirectory", "inputs", attempt.WorkingDir)
            .Field("environment", "variables", folder.EnvironmentPath)
            .Field("script", "script", folder.ScriptPath ?? "")
            .Field("run", "to run it", new Cell(folder.RunPath, line))
            .Field("missingInputs", "", Cell.Of(missing) with { Text = "" })
            .Field("missingSecrets", "", Cell.Of(secrets) with { Text = "" })
            .Field("notReproduced", "", Cell.Of(omissions) with { Text = "" })
            .WithQuiet(root));
        if (opensShell)
        {
            context.Terminal.WriteMessage("This is a new shell in its working directory; 'exit' leaves it.");
            string shell = context.Variable("SHELL") is [_, ..] own ? own : DebugFolder.Bash;
            continueWith(folder.ShellCommand(shell, software));
        }
        else if (missing.Count > 0)
        {
            context.Terminal.WriteMessage($"Add the missing inputs, and then run {line}");
        }

        return missing.Count == 0 ? ExitCode.Done : ExitCode.NotFound;
    }

    private static ActivitySpec SpecOf(AttemptSetup attempt, DebugProgram program) => attempt.Spec with
    {
        Options = program.Options,
        Environment = program.Variables,
        WorkingDirectory =
            new DataRef.Folder(NamedFolder.AgentDir, attempt.WorkingDir[attempt.AgentDir.Length..].TrimStart('/')),
        Inputs =
        [
            .. attempt.Inputs.Select(
                input => input.Files is [var only] ? input.Declared with { Name = only.Path } : input.Declared),
        ],
    };

    private static string ChooseFolder(Options options)
    {
        if (options.Folder is not { } given)
        {
            string name = Path.GetFullPath($"debug-{Slug.Of(options.Activity.Activity)}");
            return Enumerable.Range(1, int.MaxValue).Select(number => number == 1 ? name : $"{name}-{number}")
                .First(path => !Path.Exists(path));
        }

        return given.Length == 0 || File.Exists(given)
            || (Directory.Exists(given) && Directory.EnumerateFileSystemEntries(given).Any())
            ? throw new FormatException(
                $"--to needs a new or empty folder, and '{Printable.Of(given)}' is not one. Name another.")
            : Path.TrimEndingDirectorySeparator(Path.GetFullPath(given));
    }
}
