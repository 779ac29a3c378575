using Swarm.Model;

namespace Swarm.Plugins.Program;

/// <summary>One run of a plugin program for an attempt: forwards its progress and stores its handle.</summary>
/// <param name="path">The program.</param>
/// <param name="context">The attempt.</param>
/// <param name="job">The initial handle.</param>
/// <param name="isLasting">Whether the program's work may outlive the agent.</param>
internal sealed class ProgramRun(string path, ActivityContext context, ProgramJob job, bool isLasting)
{
    private static readonly TimeSpan s_look = TimeSpan.FromSeconds(0.5);

    private ProgramJob _kept = job;

    /// <summary>The attempt's handle, with the latest value that the program reported.</summary>
    internal ProgramJob Job { get; private set; } = job;

    /// <summary>Runs the attempt.</summary>
    /// <exception cref="OperationCanceledException">The run was canceled and the program has exited.</exception>
    internal ValueTask<ProcessResult> RunAsync(CancellationToken cancellationToken) =>
        AskAsync("run", cancellationToken);

    /// <summary>Reattaches to work that an earlier process of the program started.</summary>
    /// <exception cref="OperationCanceledException">The run was canceled and the program has exited.</exception>
    internal ValueTask<ProcessResult> AttachAsync(CancellationToken cancellationToken)
    {
        // The last handle that it printed may not have been stored before the restart.
        Heed(new ProgramLines(context.OutputLogPath).Next());
        return AskAsync("attach", cancellationToken);
    }

    private async ValueTask<ProcessResult> AskAsync(string asked, CancellationToken cancellationToken)
    {
        // Earlier output must not be mistaken for a response to this request.
        if (File.Exists(context.OutputLogPath))
        {
            await File.WriteAllTextAsync(context.OutputLogPath, "", cancellationToken);
        }

        ProgramLines lines = new(context.OutputLogPath);
        string question = Path.Combine(context.Folder, "question.json");
        await File.WriteAllTextAsync(question, ProgramQuestion.About(context, Job.Handle), cancellationToken);
        Task<ProcessResult> run = context.Processes.RunAsync(
            new ProcessSpec
            {
                FileName = path,
                Arguments = [asked],
                WorkingDirectory = context.WorkingDirectory,
                Environment = context.Environment,
                InputPath = question,
                TimeLimit = context.Spec.TimeLimit,
                OutputPath = context.OutputLogPath,
                ErrorPath = context.ErrorLogPath,
            },
            cancellationToken).AsTask();
        while (!run.IsCompleted)
        {
            await Task.WhenAny(run, Task.Delay(s_look, context.Time, CancellationToken.None));
            Heed(lines.Next());
            await KeepAsync();
        }

        Heed(lines.Next());
        await KeepAsync();
        return await run;
    }

    /// <summary>Clears the stored handle.</summary>
    internal ValueTask ForgetAsync() => context.RememberAsync("", CancellationToken.None);

    private void Heed(IReadOnlyList<ProgramAnswer> answers)
    {
        if (answers.LastOrDefault(said => said.Progress is not null) is { } far)
        {
            context.Progress.Report(new ActivityProgress(far.Progress!, far.Fraction));
        }

        if (isLasting && answers.LastOrDefault(said => said.Handle is not null) is { } found)
        {
            Job = Job with { Handle = found.Handle };
        }
    }

    private async ValueTask KeepAsync()
    {
        if (Job == _kept)
        {
            return;
        }

        try
        {
            await context.RememberAsync(Job.Write(), CancellationToken.None);
            _kept = Job;
        }
        catch (SwarmException)
        {
            // The disk is full. The program keeps running, and the next poll retries.
        }
    }
}
