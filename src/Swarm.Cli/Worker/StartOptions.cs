using System.CommandLine;
using System.Globalization;
using Swarm.Agent.Workers.Node;
using Swarm.Model;

namespace Swarm.Cli.Worker;

/// <summary>The arguments of <c>swarm worker start</c>, which the native <c>swarm-worker</c> shares.</summary>
internal sealed class StartOptions
{
    internal const string Description = "Lend this node to an agent until it is idle. It only dials out";

    private readonly Argument<string?> _address = new("ADDRESS")
    {
        Description = "The agent's HOST:PORT (default: the one in the token)",
        Arity = ArgumentArity.ZeroOrOne,
    };

    private readonly Option<string?> _token = Text("--token-file", "FILE", "The file from 'swarm worker token'");
    private readonly Option<string?> _cores = Text("--cores", "N", "Cores to lend (default: the job's, or all)");
    private readonly Option<string?> _memory = Text("--memory-mib", "N", "Memory to lend (default: the job's, or all)");
    private readonly Option<string?> _gpus = Text("--gpus", "N", "GPUs to lend (default: the job's, or all)");
    private readonly Option<string?> _walltime =
        Text("--walltime", "DURATION", "When it must have ended (default: with its job, or never)");
    private readonly Option<string?> _idle =
        Text("--idle", "DURATION", "How long it stays without work (default: its group's setting, 5m)");
    private readonly Option<string?> _reconnect =
        Text("--reconnect", "DURATION", "How long it tries to reach the agent while idle (default: 5m)");
    private readonly Option<string?> _scratch =
        Text("--scratch", "DIR", "Where it keeps copies of files (default: TMPDIR, or /tmp)");
    private readonly Option<string?> _cache =
        Text("--cache-mib", "N", "The size of its cache of inputs (default: a quarter of the free space)");
    private readonly Option<bool> _copy =
        new("--copy") { Description = "Work on copies even if it shares the agent's file system" };

    internal Command AddTo(Command command)
    {
        _token.Required = true;
        command.Add(_address);
        Array.ForEach<Option>(
            [_token, _cores, _memory, _gpus, _walltime, _idle, _reconnect, _scratch, _cache, _copy], command.Add);
        return command;
    }

    /// <exception cref="FormatException">A value is unusable.</exception>
    internal WorkerSettings Read(ParseResult parsed)
    {
        WorkerSettings settings = new(parsed.GetValue(_token)!);
        return settings with
        {
            Address = parsed.GetValue(_address),
            Cores = Number(_cores, 1, 10_000),
            MemoryMib = Number(_memory, 0, 1 << 26),
            Gpus = Number(_gpus, 0, 64),
            Walltime = Duration(_walltime),
            Idle = Duration(_idle),
            Reconnect = Duration(_reconnect) ?? settings.Reconnect,
            Scratch = parsed.GetValue(_scratch),
            CacheMib = Number(_cache, 0, int.MaxValue),
            Copies = parsed.GetValue(_copy),
        };

        int? Number(Option<string?> option, int min, int max) => NumberIn(parsed, option, min, max);
        TimeSpan? Duration(Option<string?> option) => DurationIn(parsed, option);
    }

    internal static int? NumberIn(ParseResult parsed, Option<string?> option, int min, int max) =>
        parsed.GetValue(option) is not { } text ? null
        : int.TryParse(text, CultureInfo.InvariantCulture, out int number) && number >= min && number <= max
            ? number : throw new FormatException($"{option.Name} must be a whole number from {min} to {max}.");

    internal static TimeSpan? DurationIn(ParseResult parsed, Option<string?> option) =>
        parsed.GetValue(option) is not { } text ? null
        : DurationParser.Read(text) is { TotalSeconds: >= 1 } span ? span
        : throw new FormatException($"{option.Name} must be 1s or more, such as {DurationParser.Forms}.");

    /// <summary>Runs a worker to its end.</summary>
    internal static async Task<int> RunAsync(
        WorkerSettings settings, Action<string> say, TimeProvider time, CancellationToken cancellationToken)
    {
        using WorkerProcess worker = new(settings, say, time);
        say($"The worker has ended: {await worker.RunAsync(cancellationToken)}.");
        return 0;
    }

    internal static Option<string?> Text(string name, string value, string description) =>
        new(name) { Description = description, HelpName = value };
}
