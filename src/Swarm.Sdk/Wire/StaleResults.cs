using Swarm.Sdk.Views;

namespace Swarm.Sdk.Wire;

/// <summary>What a recorded file is to the current run, which has no result at its path.</summary>
internal enum ResultStanding
{
    /// <summary>It may be the result of other parameters or samples, so it stays and is named.</summary>
    Other,

    /// <summary>It is what this run made.</summary>
    Valid,

    /// <summary>It would pass for a result of this run.</summary>
    Outdated,
}

/// <summary>Judges the recorded files that the current run has not replaced.</summary>
/// <param name="client">The client.</param>
/// <param name="now">The current run.</param>
/// <param name="dispatch">Its record.</param>
internal sealed class StaleResults(SwarmClient client, RunResults now, DispatchRecord dispatch)
{
    private readonly Dictionary<(string Run, DateTimeOffset Submitted), RunComparison?> _comparisons = [];
    private readonly HashSet<string> _leftOut = [.. dispatch.LeftOut];
    private readonly PendingPlaces _pending = new(dispatch.PendingPlaces);
    private readonly bool _hasFailedBlock = now.Activities.Where(RunComparison.IsBlock).Any(RunComparison.HasFailed);

    private bool IsResume => now.Summary.ResumedFrom.Length > 0;

    internal async Task<ResultStanding> JudgeAsync(SavedResult file, CancellationToken cancellationToken)
    {
        ActivitySummary? maker = now.Find(file.Activity);
        if (file.IsOf(now.Summary))
        {
            // A retry withdraws the results of the activities that it reopens.
            return maker switch
            {
                { State: ActivityState.Completed or ActivityState.Failed } when maker.Attempt == file.Attempt =>
                    ResultStanding.Valid,
                { State: ActivityState.Completed } when file.Attempt == 0 => ResultStanding.Other,
                _ => maker?.State.IsFinal() == true ? ResultStanding.Outdated : ResultStanding.Other,
            };
        }

        if (file.Campaign != now.Summary.Name || file.Submitted > now.Summary.Submitted)
        {
            return ResultStanding.Other;
        }

        return maker is null ? await JudgeUnreachedAsync(file, cancellationToken).ConfigureAwait(false)
            : LeavesVacant(maker, file.Path) ? ResultStanding.Outdated : ResultStanding.Other;
    }

    // The outputs of the last step of --until were in its folder only because their readers were left out.
    private bool LeavesVacant(ActivitySummary maker, string path)
    {
        bool isInItsFolder = now.HasPlaces && RefPath.IsWithin(path, maker.Name);
        return RunComparison.HasFailed(maker)
            ? isInItsFolder || maker.Layout.Saved.Any(saved => RefPath.IsWithin(path, saved.Path))
            : isInItsFolder && IsResume && maker.State == ActivityState.Completed;
    }

    private async Task<ResultStanding> JudgeUnreachedAsync(SavedResult file, CancellationToken cancellationToken)
    {
        if ((_leftOut.Count == 0 && !_hasFailedBlock)
            || await CompareAsync(file, cancellationToken).ConfigureAwait(false) is not { } comparison
            || !comparison.IsPending(file.Activity))
        {
            return ResultStanding.Other;
        }

        // Equal inputs do not make it valid, because the step's own script may have changed.
        bool isAtOwnPlace = _pending.Contains(file.Path) || RefPath.IsWithin(file.Path, file.Activity);
        return IsResume && comparison.IsOfPipeline && isAtOwnPlace
            && await comparison.HasOtherInputsAsync(file.Activity, cancellationToken).ConfigureAwait(false)
                ? ResultStanding.Outdated : ResultStanding.Other;
    }

    private async Task<RunComparison?> CompareAsync(SavedResult file, CancellationToken cancellationToken)
    {
        if (!_comparisons.TryGetValue((file.Run, file.Submitted), out RunComparison? comparison))
        {
            _comparisons[(file.Run, file.Submitted)] = comparison =
                await EarlierRuns.FindAsync(client, file, cancellationToken).ConfigureAwait(false) is { } run
                && await RunResults.ReadAsync(client, run, cancellationToken).ConfigureAwait(false) is { } then
                    ? new RunComparison(now, then, _leftOut) : null;
        }

        return comparison;
    }
}
