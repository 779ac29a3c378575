using Swarm.Model;
using Swarm.Plugins.Shell;

namespace Swarm.Plugins.Program;

/// <summary>
/// A plugin implemented by a site's program. The program is started for each request, reads it from standard input, and
/// responds in JSON lines. Its faults fail only the attempt concerned.
/// </summary>
internal sealed class ProgramPlugin(string path) : IActivityPlugin
{
    private const string CheckWord = "check";
    private const string AttachWord = "attach";

    private static readonly TimeSpan s_answerLimit = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan s_cancelLimit = TimeSpan.FromSeconds(30);

    private PluginSite? _site;
    private ProgramAnswer? _described;
    private int _asked;

    /// <inheritdoc/>
    public string Name { get; } = Path.GetFileNameWithoutExtension(path).ToLowerInvariant();

    /// <inheritdoc/>
    public string Description => Described?.Description ?? $"the program {path}";

    private ProgramAnswer? Described => Volatile.Read(ref _described);

    /// <inheritdoc/>
    public void Begin(PluginSite site) => _site = site;

    /// <inheritdoc/>
    public async ValueTask<PluginReport> ReportAsync(CancellationToken cancellationToken)
    {
        ProcessResult result = await AskAsync(
            "describe", ProgramQuestion.Describe, s_answerLimit, cancellationToken);
        ProgramAnswer? answer = ProgramAnswer.LastIn(result.OutputTail, said => said.Description is not null);
        if (answer is null || result is not { End: ProcessEnd.Exited, ExitCode: 0 })
        {
            return new PluginReport(false, "", [$"it does not describe itself: {WhatItDid(result)}"]);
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
        if (!Answers(CheckWord))
        {
            return PluginOutcome.Done;
        }

        ProcessResult result = await AskAsync(
            CheckWord, ProgramQuestion.About(context), s_answerLimit, cancellationToken);
        ProgramAnswer? answer = ProgramAnswer.LastIn(result.OutputTail, said => said.Refused is not null);
        return answer is null || result is not { End: ProcessEnd.Exited, ExitCode: 0 }
            ? new PluginOutcome(
                ErrorCode.PluginFailed, $"the plugin did not report whether it accepts the activity: {WhatItDid(result)}")
            : answer.Refused!.Count > 0 ? answer.Refusal : PluginOutcome.Done;
    }

    /// <inheritdoc/>
    public async ValueTask<PluginOutcome> ExecuteAsync(ActivityContext context, CancellationToken cancellationToken)
    {
        ProgramJob job = ProgramJob.Of(context);
        if (Answers(AttachWord))
        {
            // Store a handle first, so that the work can be found even if the program never reports its own.
            await context.RememberAsync(job.Write(), cancellationToken);
        }

        ProgramRun run = new(path, context, job, Answers(AttachWord));
        (ProcessResult result, ProgramAnswer? end) = await FollowAsync(run, run.RunAsync, cancellationToken);
        return await SettleAsync(run, end, Judge(result, end, context.Spec.TimeLimit));
    }

    /// <inheritdoc/>
    public async ValueTask<PluginOutcome?> AttachAsync(
        ActivityContext context, string handle, CancellationToken cancellationToken)
    {
        if (!Answers(AttachWord) || ProgramJob.Read(handle) is not { } job)
        {
            return null;
        }

        context.Progress.Report(new ActivityProgress("reattached"));
        ProgramRun run = new(path, context, job, isLasting: true);
        (ProcessResult result, ProgramAnswer? end) = await FollowAsync(run, run.AttachAsync, cancellationToken);
        bool isLost = end is null ? result.End != ProcessEnd.TimedOut : end.Gone == true;
        return isLost ? null : await SettleAsync(run, end, Judge(result, end, context.Spec.TimeLimit));
    }

    /// <inheritdoc/>
    public async ValueTask AbandonAsync(string handle, CancellationToken cancellationToken)
    {
        // A program whose describe call failed this time may still have issued the handle.
        if (ProgramJob.Read(handle) is { } job && (Described is null || Answers(AttachWord)))
        {
            ProcessResult result = await AskAsync(
                "cancel", ProgramQuestion.Cancel(job), s_cancelLimit, cancellationToken);
            if (result is not { End: ProcessEnd.Exited, ExitCode: 0 })
            {
                throw new SwarmException(
                    ErrorCode.PluginFailed, $"it did not cancel its work for '{job.Activity}': {WhatItDid(result)}");
            }
        }
    }

    private bool Answers(string question) => Described?.Answers?.Contains(question) == true;

    // Sends a request that is not part of an attempt's run.
    private async ValueTask<ProcessResult> AskAsync(
        string asked, string question, TimeSpan limit, CancellationToken cancellationToken)
    {
        PluginSite site = _site ?? throw new InvalidOperationException("the plugin was used before Begin was called");
        string file = Path.Combine(site.Folder, $"{Name}.{asked}.{Interlocked.Increment(ref _asked)}");
        await File.WriteAllTextAsync(file, question, cancellationToken);
        try
        {
            return await site.Processes.RunAsync(
                new ProcessSpec
                {
                    FileName = path,
                    Arguments = [asked],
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
    private async ValueTask<(ProcessResult Result, ProgramAnswer? End)> FollowAsync(
        ProgramRun run,
        Func<CancellationToken, ValueTask<ProcessResult>> askAsync,
        CancellationToken cancellationToken)
    {
        ProgramAnswer? end = null;
        try
        {
            ProcessResult result = await askAsync(cancellationToken);
            end = result.End == ProcessEnd.TimedOut
                ? null : ProgramAnswer.LastIn(result.OutputTail, said => said.IsEnd);
            return (result, end);
        }
        finally
        {
            if (end is null && Answers(AttachWord))
            {
                await EndAsync(run);
            }
        }
    }

    // A failure that the program reported itself is final, so nothing needs canceling before the next attempt.
    private static async ValueTask<PluginOutcome> SettleAsync(
        ProgramRun run, ProgramAnswer? end, PluginOutcome outcome)
    {
        if (end is not null && !outcome.IsDone)
        {
            await run.ForgetAsync();
        }

        return outcome;
    }

    private async ValueTask EndAsync(ProgramRun run)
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

    private static PluginOutcome Judge(ProcessResult result, ProgramAnswer? end, TimeSpan? limit)
    {
        if (result.End == ProcessEnd.TimedOut)
        {
            return new PluginOutcome(ErrorCode.TimedOut, $"ran longer than its limit of {limit?.TotalSeconds} s");
        }

        if (result.End == ProcessEnd.OutOfMemory)
        {
            return ProgramEnd.Describe(result, limit);
        }

        if (end?.Refused is not null)
        {
            return end.Refusal;
        }

        if (end?.Failed is { } why)
        {
            return new PluginOutcome(end.ErrorCode, Printable.Of(why, 500));
        }

        if (end?.Gone == true)
        {
            return new PluginOutcome(ErrorCode.JobLost, "the plugin reports that its work was lost");
        }

        return end is not null && result is { End: ProcessEnd.Exited, ExitCode: 0 }
            ? PluginOutcome.Done
            : new PluginOutcome(ErrorCode.PluginFailed, $"the plugin did not report a result: {WhatItDid(result)}");
    }

    /// <summary>Describes how a program ended that gave no valid response.</summary>
    internal static string WhatItDid(ProcessResult result)
    {
        string how = result.End switch
        {
            ProcessEnd.Exited => $"exit code {result.ExitCode}",
            ProcessEnd.Signaled => $"signal {result.ExitCode}",
            ProcessEnd.TimedOut => "timed out",
            ProcessEnd.OutOfMemory => "killed for exceeding its memory limit",
            _ => "it did not start",
        };
        string said = string.IsNullOrWhiteSpace(result.ErrorTail) ? result.OutputTail : result.ErrorTail;
        string last = said.TrimEnd().Split('\n')[^1];
        return last.Length > 0 ? $"{how}; last output: {Printable.Of(last, 200)}" : how;
    }
}
