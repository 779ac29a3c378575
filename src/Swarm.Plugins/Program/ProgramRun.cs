using Swarm.Model;

namespace Swarm.Plugins.Program;

/// <summary>One run of a plugin program for an attempt: forwards its progress and stores its handle.</summary>
/// <param name="path">The program.</param>
/// <param name="context">The attempt.</param>
/// <param name="job">The initial handle.</param>
/// <param name="isLasting">Whether the program's work may outlive the agent.</param>
internal sealed class ProgramRun(string path, ActivityContext context, ProgramJob job, bool isLasting)
{
    private static readonly TimeSpan s_pollInterval = TimeSpan.FromSeconds(0.5);

    private ProgramJob _stored = job;

    /// <summary>The attempt's handle, with the latest value that the program reported.</summary>
    internal ProgramJob Job { get; private set; } = job;

    /// <summary>Runs the attempt.</summary>
    /// <exception cref="OperationCanceledException">The run was canceled and the program has exited.</exception>
    internal ValueTask<ProcessResult> RunAsync(CancellationToken cancellationToken) =>
        InvokeAsync("run", cancellationToken);

    /// <summary>Reattaches to work that an earlier process of the program started.</summary>
    /// <exception cref="OperationCanceledException">The run was canceled and the program has exited.</exception>
    internal ValueTask<ProcessResult> AttachAsync(CancellationToken cancellationToken)
    {
        // The last handle that it printed may not have been stored before the restart.
        Apply(new ProgramResponseReader(context.OutputLogPath).Next());
        return InvokeAsync("attach", cancellationToken);
    }

    private async ValueTask<ProcessResult> InvokeAsync(string verb, CancellationToken cancellationToken)
    {
        // Earlier output must not be mistaken for a response to this request.
        if (!context.IsAdopted && File.Exists(context.OutputLogPath))
        {
            await File.WriteAllTextAsync(context.OutputLogPath, "", cancellationToken);
        }

        ProgramResponseReader lines = new(context.OutputLogPath);
        string question = Path.Combine(context.Folder, "question.json");
        if (!context.HasKept(question))
        {
            await File.WriteAllTextAsync(question, ProgramRequest.ForAttempt(context, Job.Handle), cancellationToken);
        }

        Task<ProcessResult> run = context.Processes.RunAsync(
            new ProcessSpec
            {
                FileName = path,
                Arguments = [verb],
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
            await Task.WhenAny(run, Task.Delay(s_pollInterval, context.Time, CancellationToken.None));
            Apply(lines.Next());
            await StoreHandleAsync();
        }

        Apply(lines.Next());
        await StoreHandleAsync();
        return await run;
    }

    /// <summary>Clears the stored handle.</summary>
    internal ValueTask ForgetAsync() => context.RememberAsync("", CancellationToken.None);

    private void Apply(IReadOnlyList<ProgramResponse> responses)
    {
        if (responses.LastOrDefault(response => response.Progress is not null) is { } progress)
        {
            context.Progress.Report(new ActivityProgress(progress.Progress!, progress.Fraction));
        }

        if (isLasting && responses.LastOrDefault(response => response.Handle is not null) is { } found)
        {
            Job = Job with { Handle = found.Handle };
        }
    }

    private async ValueTask StoreHandleAsync()
    {
        if (Job == _stored)
        {
            return;
        }

        try
        {
            await context.RememberAsync(Job.Write(), CancellationToken.None);
            _stored = Job;
        }
        catch (SwarmException)
        {
            // The disk is full. The program keeps running, and the next poll retries.
        }
    }
}
