using System.CommandLine;
using System.CommandLine.Parsing;
using System.Runtime.InteropServices;
using System.Text.Json;
using System.Text.RegularExpressions;
using Swarm.Cli.Output;
using Swarm.Model;
using Swarm.Sdk;

namespace Swarm.Cli;

/// <summary>Runs one command line: parses it, cancels it on a signal, and returns its exit code.</summary>
internal sealed partial class CommandHost : IDisposable
{
    /// <summary>Disables response files, because an argument that starts with '@' selects by index.</summary>
    private static readonly ParserConfiguration s_noResponseFiles = new() { ResponseFileTokenReplacer = null };

    private readonly CancellationTokenSource _interrupted = new();
    private readonly Func<string, string?> _variable;
    private readonly PosixSignalRegistration[] _signals;

    internal CommandHost(Terminal terminal, Func<string, string?> variable)
    {
        Terminal = terminal;
        _variable = variable;
        _signals =
        [
            PosixSignalRegistration.Create(PosixSignal.SIGINT, OnSignal),
            PosixSignalRegistration.Create(PosixSignal.SIGTERM, OnSignal),
            PosixSignalRegistration.Create(PosixSignal.SIGHUP, OnSignal),
        ];
    }

    internal Terminal Terminal { get; }

    /// <summary>Whether <c>SWARM_DEBUG</c> asks for stack traces.</summary>
    internal bool WantsTraces => _variable("SWARM_DEBUG") == "1";

    /// <summary>Whether a line is a valid call of a command in this program's tree, and not of its help.</summary>
    internal static bool HasCommandFor(string[] args)
    {
        Terminal unused = new(TextWriter.Null, TextWriter.Null, isInteractive: false, hasColors: false);
        CommandBinder binder = new(unused, Environment.GetEnvironmentVariable, TimeProvider.System)
        {
            Pipeline = new Campaign.PipelineFlags(args),
        };
        return Completion.Completer.LineOf(args) is null && Parse(binder) is { Errors: [] } parsed
            && parsed.Action == parsed.CommandResult.Command.Action;
    }

    /// <summary>Runs a command line of this process.</summary>
    internal Task<int> RunAsync(string[] args) => RunAsync(args, TimeProvider.System, _interrupted.Token);

    /// <summary>Runs a command line.</summary>
    internal async Task<int> RunAsync(string[] args, TimeProvider time, CancellationToken cancellationToken)
    {
        CommandBinder binder = new(Terminal, _variable, time) { Pipeline = new Campaign.PipelineFlags(args) };
        if (Completion.Completer.LineOf(args) is { } line)
        {
            return await new Completion.Completer(binder, SwarmCommands.Create(binder))
                .RunAsync(line, cancellationToken);
        }

        ParseResult parsed = Parse(binder);
        if (parsed.Errors.Count > 0)
        {
            return ReportUsageError(parsed);
        }

        InvocationConfiguration configuration = new()
        {
            EnableDefaultExceptionHandler = false,
            ProcessTerminationTimeout = null,
            Output = Terminal.Output,
            Error = Terminal.Error,
        };
        return await parsed.InvokeAsync(configuration, cancellationToken);
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        foreach (PosixSignalRegistration signal in _signals)
        {
            signal.Dispose();
        }

        _interrupted.Dispose();
    }

    private static ParseResult Parse(CommandBinder binder)
    {
        string[] args = binder.Pipeline.ForParser;
        return Pegasus.PegasusFlags.LeaveToProgram(SwarmCommands.Create(binder), args).Parse(
            args.Length == 0 ? ["--help"] : Campaign.ResumeOption.Disambiguate(args), s_noResponseFiles);
    }

    private int ReportUsageError(ParseResult parsed)
    {
        Command command = parsed.CommandResult.Command;
        IEnumerable<string> messages = command.Subcommands.Count > 0 && parsed.UnmatchedTokens is [{ } word, ..]
            ? [$"'{PathOf(parsed.CommandResult)}' has no command '{Printable.Of(word)}'{Hint(word, command)}"]
            : parsed.Errors.Select(MessageOf).Distinct();
        foreach (string message in messages)
        {
            Terminal.WriteMessage(message);
        }

        if (parsed.Errors.Any(error => error.SymbolResult is ArgumentResult { Parent: OptionResult } or OptionResult)
            && parsed.Tokens.Any(token => ProgramFile.Is(token.Value)))
        {
            Terminal.WriteMessage("A parameter that is named like an option of this command goes after '--'.");
        }

        Terminal.WriteMessage($"See '{PathOf(parsed.CommandResult)} --help'.");
        return ExitCode.Usage;
    }

    // The parser would name the value's type.
    private static string MessageOf(ParseError error) =>
        ((error.SymbolResult as ArgumentResult)?.Parent ?? error.SymbolResult)
            is OptionResult { Option: { ValueType.IsEnum: true } option, Tokens: [{ } token] }
        && !Enum.TryParse(option.ValueType, token.Value, ignoreCase: true, out _)
            ? $"'{Printable.Of(token.Value)}' is not a value of {option.Name}; use one of "
                + string.Join(", ", Enum.GetNames(option.ValueType).Select(JsonNamingPolicy.CamelCase.ConvertName))
            : NumberType().Replace(error.Message, type => type.Groups[1].Success ? "a whole number" : "a number");

    [GeneratedRegex(@"expected type '(?:System\.Nullable`1\[)?System\.(?:(U?Int\d+)|Double)\]?'")]
    private static partial Regex NumberType();

    private static string Hint(string word, Command command) =>
        Help.CommandHints.Meant(word, command) is not { } meant ? "."
        : $"; did you mean '{(meant.Contains(' ', StringComparison.Ordinal) ? "swarm " : "")}{meant}'?";

    private static string PathOf(CommandResult command) =>
        command.Parent is CommandResult parent ? $"{PathOf(parent)} {command.Command.Name}" : "swarm";

    /// <summary>The first signal requests cancellation; a second one terminates the process at once.</summary>
    private void OnSignal(PosixSignalContext context)
    {
        if (!_interrupted.IsCancellationRequested)
        {
            context.Cancel = true;
            Agent.AgentProgram.StopSignal = context.Signal;
            _interrupted.Cancel();
        }
    }
}
