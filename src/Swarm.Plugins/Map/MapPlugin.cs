using System.Globalization;
using Swarm.Model;
using Swarm.Plugins.Shell;

namespace Swarm.Plugins.Map;

/// <summary>
/// Runs a command for every element of a grid, one at a time per core. Failed elements are retried individually.
/// Without a command, the elements are no-ops in the agent's process.
/// </summary>
internal sealed class MapPlugin : IActivityPlugin
{
    /// <summary>The options that every map engine accepts.</summary>
    internal static readonly string[] Options = [.. ElementTable.Options, "tries", MapResumeStore.Option];

    private const string AtOnce = "at-once";
    private const int MaxAtOnce = 1000;
    private const int MaxTries = 100;
    private const int MilliCoresPerCore = 1000;
    private const int MaxMessage = 500;
    private const int MaxLastLine = 200;

    private MapResumeStore? _earlier;

    /// <inheritdoc/>
    public string Name => "map";

    /// <inheritdoc/>
    public string Description =>
        "runs one command for each element of a grid; options: each=TABLE or count=N, tries=N, at-once=N, "
        + "continue=yes|no";

    /// <inheritdoc/>
    public void Begin(PluginSite site) => _earlier = new MapResumeStore(site);

    /// <inheritdoc/>
    public ValueTask<PluginReport> ReportAsync(CancellationToken cancellationToken) =>
        ValueTask.FromResult(new PluginReport(true, "built in", ["works everywhere"]));

    /// <inheritdoc/>
    public IReadOnlyList<string> Check(ActivitySpec activity) => [.. CheckMap(activity, AtOnce)];

    /// <inheritdoc/>
    public ValueTask<PluginOutcome> PrepareAsync(ActivityContext context, CancellationToken cancellationToken) =>
        ValueTask.FromResult(MapResumeStore.CheckInputs(context));

    /// <inheritdoc/>
    public StreamFeatures StreamsOf(ActivitySpec activity) => StreamFeatures.Input | StreamFeatures.FailurePatterns;

    /// <inheritdoc/>
    public bool SharesInputs(ActivitySpec activity) => true;

    /// <inheritdoc/>
    public int ThreadsPerProgram(ActivitySpec activity) =>
        Math.Max(1, (int)activity.Resources.Cores / Math.Max(1, AtOnceOf(activity)));

    /// <inheritdoc/>
    public async ValueTask<PluginOutcome> ExecuteAsync(ActivityContext context, CancellationToken cancellationToken)
    {
        ElementTable table = ElementTable.Read(context.Spec, []);
        using ElementJournal journal = _earlier!.Open(context, table.Count);
        using MapLog output = new(context.OutputLogPath, context.MaxLogBytes);
        using MapLog error = new(context.ErrorLogPath, context.MaxLogBytes);

        // The limit is for the whole map. Each element gets what is left, which holds also while the agent is away.
        TimeSpan? limit = context.Spec.TimeLimit;
        long start = context.Time.GetTimestamp();
        TimeSpan? Left() => limit + context.GetSuspended() is not { } whole ? null
            : new TimeSpan(Math.Max(0, (whole - context.Elapsed - context.Time.GetElapsedTime(start)).Ticks));
        ParallelOptions options = new()
        {
            MaxDegreeOfParallelism = AtOnceOf(context.Spec),
            CancellationToken = cancellationToken,
        };
        (int failures, bool hasStopped) = (0, false);
        IEnumerable<int> elements = MapResumeStore.Remaining(context, journal)
            .TakeWhile(_ => !(hasStopped = Volatile.Read(ref failures) >= context.MaxFailedElements));
        try
        {
            await Parallel.ForEachAsync(elements, options, async (index, token) =>
            {
                ElementResult end = context.Arguments.Count == 0
                    ? new ElementResult(index, 1, 0, 0, "")
                    : await RunAsync(context, table, index, (output, error), Left, token);
                journal.Add(end);
                Interlocked.Add(ref failures, end.IsDone ? 0 : 1);
                context.OnElementRecorded?.Invoke(index);
                context.Progress.Report(journal.Progress);
            });
        }
        catch (TimeoutException)
        {
            PluginOutcome late = ProcessOutcome.Describe(new ProcessResult(ProcessEnd.TimedOut, 0, "", ""), limit);
            return late with { Message = late.Message + journal.DescribeOpen(context.Spec) };
        }
        finally
        {
            // The last element may have ended on the thread that receives the results of all programs.
            await Task.Yield();
        }

        PluginOutcome outcome = _earlier.Close(context, journal.GetOutcome(context.Spec));
        return hasStopped ? outcome with { Message = $"{outcome.Message}; StopAfterFailures ended it" } : outcome;
    }

    /// <summary>Validates an activity as a map.</summary>
    internal static List<string> CheckMap(ActivitySpec activity, params string[] others)
    {
        List<string> problems = [];
        problems.AddRange(UnknownOptions.In(activity, [.. Options, .. others]));
        if (NumberOf(activity, "tries", 1) is < 1 or > MaxTries || NumberOf(activity, AtOnce, 1) is < 1 or > MaxAtOnce)
        {
            problems.Add($"tries must be a number from 1 to {MaxTries}, and {AtOnce} from 1 to {MaxAtOnce}");
        }

        problems.AddRange(MapResumeStore.Check(activity, isMap: true));
        ElementTable.Read(activity, problems);
        return problems;
    }

    /// <summary>Parses a numeric option; -1 if it is invalid.</summary>
    internal static int NumberOf(ActivitySpec activity, string option, int otherwise) =>
        !activity.Options.TryGetValue(option, out string? text) ? otherwise
        : int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out int number) ? number : -1;

    private static int AtOnceOf(ActivitySpec activity) =>
        NumberOf(activity, AtOnce, Math.Max(1, activity.Resources.MilliCores / MilliCoresPerCore));

    private static async ValueTask<ElementResult> RunAsync(
        ActivityContext context,
        ElementTable table,
        int index,
        (MapLog Output, MapLog Error) logs,
        Func<TimeSpan?> timeLeft,
        CancellationToken cancellationToken)
    {
        string[] command = table.Fill(context.Arguments, index);
        ProcessSpec process = new()
        {
            Element = index,
            FileName = command[0],
            Arguments = command[1..],
            WorkingDirectory = context.WorkingDirectory,
            Environment = new Dictionary<string, string>(context.Environment)
            {
                ["SWARM_ELEMENT"] = index.ToString(CultureInfo.InvariantCulture),
            },
        };
        int tries = NumberOf(context.Spec, "tries", 1);
        long start = context.Time.GetTimestamp();
        TimeSpan ran = TimeSpan.Zero;
        for (int attempt = 1; ; attempt++)
        {
            ProcessResult result = await context.Processes.RunAsync(
                context.WithStreams(process) with { TimeLimit = timeLeft() }, cancellationToken);
            logs.Output.Append(index, result.OutputTail);
            logs.Error.Append(index, result.ErrorTail);
            if (result.End == ProcessEnd.TimedOut)
            {
                throw new TimeoutException();
            }

            ran += result.RunTime;
            PluginOutcome outcome = ProcessOutcome.Describe(result, null);
            if (outcome.IsDone || attempt >= tries)
            {
                long micros = (long)(ran > TimeSpan.Zero ? ran : context.Time.GetElapsedTime(start)).TotalMicroseconds;
                int code = outcome.IsDone ? 0 : CodeOf(result);
                string message = outcome.IsDone
                    ? LastLineOf(result) : Printable.Of(ProcessOutcome.OneLine(DetailOf(outcome)), MaxMessage);
                return new ElementResult(index, attempt, code, micros, message)
                {
                    IsOutOfMemory = outcome.Code == ErrorCode.OutOfMemory,
                };
            }
        }
    }

    // As for a failure, standard error comes first.
    private static string LastLineOf(ProcessResult result)
    {
        string tail = string.IsNullOrWhiteSpace(result.ErrorTail) ? result.OutputTail : result.ErrorTail;
        ReadOnlySpan<char> text = tail.AsSpan().TrimEnd();
        return Printable.Of(text[(text.LastIndexOfAny('\n', '\r') + 1)..].ToString().Replace('\t', ' '), MaxLastLine);
    }

    // The journal has the exit code or the signal already.
    private static string DetailOf(PluginOutcome outcome) => outcome switch
    {
        { Code: not (ErrorCode.ExitCode or ErrorCode.Signal) } or { Facts.Cause: not StatusCause.None }
            or { Facts.Exception.Length: > 0 } => outcome.Message,
        { Facts: { Location: [_, ..] place, Output: var output } } => $"{output} (in {place})".TrimStart(),
        _ => outcome.Facts.Output,
    };

    // As in shells, 127 means that the program could not start. An element that matched a failure pattern counts as 1.
    private static int CodeOf(ProcessResult result) => result.End switch
    {
        ProcessEnd.Exited => Math.Max(1, result.ExitCode),
        ProcessEnd.NotStarted => 127,
        _ => -Math.Max(1, result.ExitCode),
    };
}
