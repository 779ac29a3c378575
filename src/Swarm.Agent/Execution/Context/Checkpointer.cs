using Microsoft.Extensions.Logging;
using Swarm.Agent.Configuration;
using Swarm.Agent.Staging.Reuse;
using Swarm.Core.Messages;
using Swarm.Plugins.Batch;

namespace Swarm.Agent.Execution.Context;

/// <summary>
/// Restores the checkpoint of one attempt, and saves new ones periodically and when it is interrupted.
/// </summary>
internal sealed class Checkpointer(
    RunOrder order, Digest inputs, CheckpointReplicator replicator, TimeProvider time, ILogger logger)
{
    // The pauses double, so the tries outlast a write of eight minutes.
    private const int MaxTries = 10;
    private const string NoFiles = "the program has not created the files";

    private static readonly TimeSpan s_defaultInterval = TimeSpan.FromMinutes(10);
    private static readonly TimeSpan s_pause = TimeSpan.FromSeconds(1);

    // Each file's copy has a limit by its size. This one is below the day for which the store keeps unreported files.
    private static readonly TimeSpan s_replicationTimeout = TimeSpan.FromHours(20);

    // The last copy delays the next attempt, which can fetch the checkpoint from this agent instead.
    private static readonly TimeSpan s_replicationTimeoutAtEnd = TimeSpan.FromMinutes(5);
    private static readonly TimeSpan s_replicationTimeoutAtStop = TimeSpan.FromSeconds(10);

    private Digest? _replicated;
    private bool _wasSkipped;
    private IReadOnlyList<OutputFile>? _spare;

    /// <summary>The checkpoint that this attempt saved last, or null.</summary>
    internal SavedCheckpoint? Latest { get; private set; }

    /// <summary>The timestamp at which it last found new state to save, or null.</summary>
    internal long? SavedAt { get; private set; }

    /// <summary>The time between SIGTERM and SIGKILL for an activity; null if it has no checkpoint policy.</summary>
    internal static TimeSpan? GraceOf(ActivitySpec spec, ExecutionOptions options) => spec.Checkpoint is not { } policy
        ? null
        : policy.Grace ?? (options.KillGrace > JobSignals.DefaultGrace ? options.KillGrace : JobSignals.DefaultGrace);

    /// <summary>Restores the order's checkpoint.</summary>
    /// <returns>A note on how the attempt starts; empty if there was no checkpoint.</returns>
    /// <exception cref="SwarmException">A transfer failed or the disk is full; another attempt may succeed.</exception>
    internal async Task<string> RestoreAsync(CheckpointFiles files, CancellationToken cancellationToken)
    {
        if (order.Checkpoint is not { } checkpoint || IsDeleted(checkpoint))
        {
            return "";
        }

        string problem = "its inputs changed";
        try
        {
            if (checkpoint.Inputs == inputs)
            {
                await files.RestoreAsync(checkpoint.Files, cancellationToken);
                return "continues from a checkpoint";
            }
        }
        catch (SwarmException missing) when (missing.Code == ErrorCode.InputMissing)
        {
            problem = "no agent holds the checkpoint";
        }

        _wasSkipped = true;
        Log.CheckpointNotRestored(logger, order.Activity, order.Attempt, problem);
        return $"starts from the beginning: {problem}";
    }

    /// <summary>Saves at the policy's interval until it is canceled, and reports each new checkpoint.</summary>
    /// <param name="fetch">Updates the workspace from another host, or returns false; null on this host.</param>
    /// <param name="report">Gets null for a new checkpoint, or else a new note on whether saving works.</param>
    /// <param name="runTime">How long the program has run; zero while it waits for its start.</param>
    internal async Task SavePeriodicallyAsync(
        CheckpointFiles files,
        Func<CancellationToken, Task<bool>>? fetch,
        Func<TimeSpan> runTime,
        Action<string?> report,
        CancellationToken cancellationToken)
    {
        for (bool hasFailed = false; ;)
        {
            Task due = Task.Delay(order.Spec.Checkpoint!.Interval ?? s_defaultInterval, time, cancellationToken);
            await KeepSpareAsync(files, fetch, runTime, due, cancellationToken);
            await due;
            SavedCheckpoint? before = Latest;
            string? problem = await SaveAsync(files, fetch, isLast: false, s_replicationTimeout, cancellationToken);
            if (problem is not (null or NoFiles) || hasFailed)
            {
                hasFailed = problem is not (null or NoFiles);
                report(hasFailed ? $"no checkpoint could be saved: {problem}" : "");
            }

            if (!ReferenceEquals(before, Latest))
            {
                report(null);
            }
        }
    }

    /// <summary>Whether the files that a program leaves with this outcome are a checkpoint.</summary>
    internal bool SavesAfter(ActivityOutcome outcome) => outcome switch
    {
        ActivityOutcome.Released { Code: ErrorCode.Draining or ErrorCode.JobLost } => true,
        ActivityOutcome.Failed { Code: ErrorCode.TimedOut or ErrorCode.JobLost or ErrorCode.Canceled } => true,

        // A Pegasus job asks to be continued by any failure. Another program may have failed while it wrote the files.
        ActivityOutcome.Failed { Code: ErrorCode.ExitCode or ErrorCode.Signal, Facts: var facts } =>
            facts.ExitCode == JobSignals.CheckpointExitCode || JobSignals.HasEnded(facts.Signal, facts.ExitCode)
            || PegasusTerms.ApplyTo(order.Graph),
        _ => false,
    };

    /// <summary>Saves the files that the ended program left.</summary>
    /// <returns>Whether they were saved, and what became of the checkpoint, as a clause.</returns>
    internal async Task<(bool IsSaved, string Text)> SaveLastAsync(
        CheckpointFiles files, ActivityOutcome outcome, bool isStopping)
    {
        TimeSpan limit = isStopping ? s_replicationTimeoutAtStop : s_replicationTimeoutAtEnd;
        string? problem = await SaveAsync(files, fetch: null, isLast: true, limit, CancellationToken.None);

        // A program that was killed may have been about to write the files again.
        if (problem == NoFiles && outcome is ActivityOutcome.Failed { Code: ErrorCode.ExitCode }
            && (Latest ?? order.Checkpoint) is { } last && !IsDeleted(last) && (Latest is not null || !_wasSkipped))
        {
            Latest = new SavedCheckpoint(OutputManifest.Empty, inputs);
            return (false, "it deleted its checkpoint, so the next attempt starts from the beginning");
        }

        return problem is null
            ? Describe(order, Latest!, _wasSkipped) : (false, $"no checkpoint was saved at its end: {problem}");
    }

    /// <summary>Whether the checkpoint at an attempt's end is a new one, and a clause that says so.</summary>
    internal static (bool IsSaved, string Text) Describe(RunOrder order, SavedCheckpoint last, bool wasSkipped)
    {
        if (!wasSkipped && order.Checkpoint is { } first && first.Inputs == last.Inputs
            && first.Files.Digest == last.Files.Digest)
        {
            return (false, "its checkpoint has not advanced since this attempt began");
        }

        return (true, "its checkpoint was saved");
    }

    private static bool IsDeleted(SavedCheckpoint checkpoint) => checkpoint.Files.Digest == OutputManifest.Empty.Digest;

    // The last write may be unfinished, and a program that writes often would then lose its work in each attempt.
    // The pauses grow, so that a spare lacks a tenth of the run, and a long run stores few of them.
    private async Task KeepSpareAsync(
        CheckpointFiles files,
        Func<CancellationToken, Task<bool>>? fetch,
        Func<TimeSpan> runTime,
        Task due,
        CancellationToken cancellationToken)
    {
        while (await Task.WhenAny(due, Task.Delay(s_pause + (runTime() / 10), time, cancellationToken)) != due
            && !cancellationToken.IsCancellationRequested)
        {
            try
            {
                if (runTime() > TimeSpan.Zero && files.AreSmall())
                {
                    _spare = await files.SnapshotAsync(fetch, cancellationToken) ?? _spare;
                }
            }
            catch (Exception failure) when (failure is SwarmException or IOException or UnauthorizedAccessException)
            {
                // The next save reports it.
            }
        }
    }

    private async Task<string?> SaveAsync(
        CheckpointFiles files,
        Func<CancellationToken, Task<bool>>? fetch,
        bool isLast,
        TimeSpan replicationTimeout,
        CancellationToken cancellationToken)
    {
        string problem = "";
        for (int i = 0; i < (isLast ? 1 : MaxTries); i++)
        {
            if (i > 0)
            {
                await Task.Delay(PauseBefore(i), time, cancellationToken);
            }

            try
            {
                if ((isLast ? await files.SnapshotAsync(isLast, cancellationToken) ?? _spare
                    : await files.SnapshotAsync(fetch, cancellationToken)) is not { } saved)
                {
                    problem = "the program was writing the files (write under another name, and rename)";
                    continue;
                }

                _spare = null;
                if (saved.All(file => file.IsDirectory))
                {
                    return NoFiles;
                }

                OutputManifest manifest = OutputManifest.Of(saved);
                long now = time.GetTimestamp();
                await ReplicateAsync(manifest, replicationTimeout, cancellationToken);
                SavedAt = (Latest ?? order.Checkpoint)?.Files.Digest == manifest.Digest ? SavedAt : now;
                Latest = Latest?.Files.Digest == manifest.Digest ? Latest : new SavedCheckpoint(manifest, inputs);
                return null;
            }
            catch (Exception failure) when (failure is SwarmException or IOException or UnauthorizedAccessException)
            {
                problem = Printable.Of(failure.Message, 300);
            }
        }

        Log.CheckpointNotSaved(logger, order.Activity, order.Attempt, problem);
        return problem;
    }

    private TimeSpan PauseBefore(int retry)
    {
        TimeSpan pause = s_pause * (1 << (retry - 1));
        return order.Spec.Checkpoint!.Interval is { } interval && interval < pause ? interval : pause;
    }

    private async Task ReplicateAsync(OutputManifest manifest, TimeSpan limit, CancellationToken cancellationToken)
    {
        if (_replicated == manifest.Digest)
        {
            return;
        }

        using CancellationTokenSource deadline = new(limit, time);
        using CancellationTokenSource either =
            CancellationTokenSource.CreateLinkedTokenSource(deadline.Token, cancellationToken);
        string? problem;
        try
        {
            problem = await replicator.ReplicateAsync(order, manifest, either.Token);
        }
        catch (Exception ended) when (!cancellationToken.IsCancellationRequested
            && ended is OperationCanceledException or System.Threading.Channels.ChannelClosedException)
        {
            problem = "the copy did not finish in time";
        }

        if (problem is null)
        {
            _replicated = manifest.Digest;
        }
        else
        {
            Log.CheckpointNotReplicated(logger, order.Activity, order.Attempt, problem);
        }
    }
}
