using Swarm.Model;
using Swarm.Plugins.Shell;

namespace Swarm.Plugins.Program;

/// <summary>
/// A plugin implemented by a site's program. The program is started for each request, reads it from standard input, and
/// responds in JSON lines. Its faults fail only the attempt concerned.
/// </summary>
internal sealed class ProgramPlugin(string path) : IActivityPlugin
{
    private const string CheckVerb = "check";
    private const string AttachVerb = "attach";

    private static readonly TimeSpan s_responseTimeout = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan s_cancelTimeout = TimeSpan.FromSeconds(30);

    private PluginSite? _site;
    private ProgramResponse? _described;
    private int _requestCount;

    /// <inheritdoc/>
    public string Name { get; } = Path.GetFileNameWithoutExtension(path).ToLowerInvariant();

    /// <inheritdoc/>
    public string Description => Described?.Description ?? $"the program {path}";

    private ProgramResponse? Described => Volatile.Read(ref _described);

    /// <inheritdoc/>
    public void Begin(PluginSite site) => _site = site;

    /// <inheritdoc/>
    public async ValueTask<PluginReport> ReportAsync(CancellationToken cancellationToken)
    {
        ProcessResult result = await InvokeAsync(
            "describe", ProgramRequest.Describe, s_responseTimeout, cancellationToken);
        ProgramResponse? answer = ProgramResponse.LastIn(result.OutputTail, line => line.Description is not null);
        if (answer is null || result is not { End: ProcessEnd.Exited, ExitCode: 0 })
        {
            return new PluginReport(false, "", [$"it does not describe itself: {DescribeExit(result)}"]);
        }

        Volatile.Write(ref _described, answer);
        return new PluginReport(answer.Usable ?? true, answer.Version ?? "", answer.Findings ?? [])
        {
            Offers = answer.Offers ?? [],
        };
    }

    /// <inheritdoc/>
    public IReadOnlyList<string> Check(ActivitySpec activity) => [];

    /// <inheritdoc/>
    public async ValueTask<PluginOutcome> PrepareAsync(ActivityContext context, CancellationToken cancellationToken)
    {
        if (!Supports(CheckVerb))
        {
            return PluginOutcome.Done;
        }

        ProcessResult result = await InvokeAsync(
            CheckVerb, ProgramRequest.ForAttempt(context), s_responseTimeout, cancellationToken);
        ProgramResponse? answer = ProgramResponse.LastIn(result.OutputTail, line => line.Refused is not null);
        return answer is null || result is not { End: ProcessEnd.Exited, ExitCode: 0 }
            ? new PluginOutcome(
                ErrorCode.PluginFailed,
                $"the plugin did not report whether it accepts the activity: {DescribeExit(result)}")
            : answer.Refused!.Count > 0 ? answer.Refusal : PluginOutcome.Done;
    }

    /// <inheritdoc/>
    public async ValueTask<PluginOutcome> ExecuteAsync(ActivityContext context, CancellationToken cancellationToken)
    {
        ProgramJob job = ProgramJob.Of(context);
        if (Supports(AttachVerb))
        {
            // Store a handle first, so that the work can be found even if the program never reports its own.
            await context.RememberAsync(job.Write(), cancellationToken);
        }

        ProgramRun run = new(path, context, job, Supports(AttachVerb));
        (ProcessResult result, ProgramResponse? end) = await FollowAsync(run, run.RunAsync, cancellationToken);
        return await SettleAsync(run, end, OutcomeOf(result, end, context.Spec.TimeLimit));
    }

    /// <inheritdoc/>
    public async ValueTask<PluginOutcome?> AttachAsync(
        ActivityContext context, string handle, CancellationToken cancellationToken)
    {
        if (!Supports(AttachVerb) || ProgramJob.Read(handle) is not { } job)
        {
            return null;
        }

        context.Progress.Report(new ActivityProgress("reattached"));
        ProgramRun run = new(path, context, job, isLasting: true);
        (ProcessResult result, ProgramResponse? end) = await FollowAsync(run, run.AttachAsync, cancellationToken);
        bool isLost = end is null ? result.End != ProcessEnd.TimedOut : end.Gone == true;
        return isLost ? null : await SettleAsync(run, end, OutcomeOf(result, end, context.Spec.TimeLimit));
    }

    /// <inheritdoc/>
    public async ValueTask AbandonAsync(string handle, CancellationToken cancellationToken)
    {
        // A program whose describe call failed this time may still have issued the handle.
        if (ProgramJob.Read(handle) is { } job && (Described is null || Supports(AttachVerb)))
        {
            ProcessResult result = await InvokeAsync(
                "cancel", ProgramRequest.Cancel(job), s_cancelTimeout, cancellationToken);
            if (result is not { End: ProcessEnd.Exited, ExitCode: 0 })
            {
                throw new SwarmException(
                    ErrorCode.PluginFailed, $"it did not cancel its work for '{job.Activity}': {DescribeExit(result)}");
            }
        }
    }

    private bool Supports(string request) => Described?.Answers?.Contains(request) == true;

    // Sends a request that is not part of an attempt's run.
    private async ValueTask<ProcessResult> InvokeAsync(
        string verb, string request, TimeSpan limit, CancellationToken cancellationToken)
    {
        PluginSite site = _site ?? throw new InvalidOperationException("the plugin was used before Begin was called");
        string file = Path.Combine(site.Folder, $"{Name}.{verb}.{Interlocked.Increment(ref _requestCount)}");
        await File.WriteAllTextAsync(file, request, cancellationToken);
        try
        {
            return await site.Processes.RunAsync(
                new ProcessSpec
                {
                    FileName = path,
                    Arguments = [verb],
                    WorkingDirectory = site.Folder,
                    Environment = site.Environment,
                    InputPath = file,
                    TimeLimit = limit,
                },
                cancellationToken);
        }
        finally
        {
            File.Delete(file);
        }
    }

    // A program that was stopped, or died without a result, may have left work running.
    private async ValueTask<(ProcessResult Result, ProgramResponse? End)> FollowAsync(
        ProgramRun run,
        Func<CancellationToken, ValueTask<ProcessResult>> invokeAsync,
        CancellationToken cancellationToken)
    {
        ProgramResponse? end = null;
        try
        {
            ProcessResult result = await invokeAsync(cancellationToken);
            end = result.End == ProcessEnd.TimedOut
                ? null : ProgramResponse.LastIn(result.OutputTail, line => line.IsEnd);
            return (result, end);
        }
        finally
        {
            if (end is null && Supports(AttachVerb))
            {
                await CancelAsync(run);
            }
        }
    }

    // A failure that the program reported itself is final, so nothing needs canceling before the next attempt.
    private static async ValueTask<PluginOutcome> SettleAsync(
        ProgramRun run, ProgramResponse? end, PluginOutcome outcome)
    {
        if (end is not null && !outcome.IsDone)
        {
            await run.ForgetAsync();
        }

        return outcome;
    }

    private async ValueTask CancelAsync(ProgramRun run)
    {
        try
        {
            await AbandonAsync(run.Job.Write(), CancellationToken.None);
            await run.ForgetAsync();
        }
        catch (Exception failure) when (failure is SwarmException or IOException)
        {
            // The attempt still ends, with its original reason.
        }
    }

    private static PluginOutcome OutcomeOf(ProcessResult result, ProgramResponse? end, TimeSpan? limit)
    {
        if (result.End == ProcessEnd.TimedOut)
        {
            return new PluginOutcome(ErrorCode.TimedOut, $"ran longer than its limit of {limit?.TotalSeconds} s");
        }

        if (result.End == ProcessEnd.OutOfMemory)
        {
            return ProcessOutcome.Describe(result, limit);
        }

        if (end?.Refused is not null)
        {
            return end.Refusal;
        }

        if (end?.Failed is { } why)
        {
            return new PluginOutcome(end.ErrorCode, Printable.Of(why, 500)).AsRead();
        }

        if (end?.Gone == true)
        {
            return new PluginOutcome(ErrorCode.JobLost, "the plugin reports that its work was lost");
        }

        return end is not null && result is { End: ProcessEnd.Exited, ExitCode: 0 }
            ? PluginOutcome.Done
            : new PluginOutcome(ErrorCode.PluginFailed, $"the plugin did not report a result: {DescribeExit(result)}");
    }

    /// <summary>Describes how a program ended that gave no valid response.</summary>
    internal static string DescribeExit(ProcessResult result)
    {
        string how = result.End switch
        {
            ProcessEnd.Exited => $"exit code {result.ExitCode}",
            ProcessEnd.Signaled => $"signal {result.ExitCode}",
            ProcessEnd.TimedOut => "timed out",
            ProcessEnd.OutOfMemory => "killed for exceeding its memory limit",
            _ => "it did not start",
        };
        string line = string.IsNullOrWhiteSpace(result.ErrorTail) ? result.OutputTail : result.ErrorTail;
        string last = line.TrimEnd().Split('\n')[^1];
        return last.Length > 0 ? $"{how}; last output: {Printable.Of(last, 200)}" : how;
    }
}
