using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.State.Ledger;

namespace Swarm.Core.Local.Runs;

// What becomes of the runs when this agent is removed from the view, and when it is a member again.
internal sealed partial class LocalRunQueue
{
    internal const string Removed = "this agent was removed from the view";

    /// <summary>Whether this process has an attempt's run or its result.</summary>
    internal bool Has(ActivityId activity, Attempt attempt) => Find(activity, attempt) is not null
        || (HasResults && _results.Concat(_sent.Values.SelectMany(results => results))
            .Any(result => result.Activity == activity && result.Attempt == attempt));

    /// <summary>Whether the log is about to give an activity back to a run, because its worker has returned.</summary>
    internal bool IsReturning(ActivityId activity) =>
        state.Ledger.LapsedRunOf(activity) is { } attempt && Has(activity, attempt)
        && (Find(activity, attempt)?.Worker is not { } worker || workers.Has(worker.Name));

    /// <summary>Leaves the results that are on their way to the next incarnation, since the log refuses them.</summary>
    internal void ResendResults()
    {
        _results.InsertRange(0, _sent.Values.SelectMany(results => results));
        _sent.Clear();
    }

    /// <summary>Reports an attempt of an earlier incarnation, and adopts it if that was another process.</summary>
    internal void OnReturned(ActivityId activity, Attempt attempt, Instant now, Outbox outbox)
    {
        Attempt current = state.Ledger.AttemptOf(activity, attempt);
        if (current != attempt)
        {
            // The log has refused them while the run had no attempt.
            ResendResults();
        }

        if (!Has(activity, attempt))
        {
            CampaignRecord campaign = state.Ledger.Find(activity.Campaign)!;
            Run run = Create(activity, attempt, now);

            // Its program is running already, so it does not wait for resources, and may have got all that it declares.
            run.Order = run.Order with { Sizer = null };
            JoinTurns(run);
            run.Worker = workers.Adopt(activity, attempt, run.Order.Spec.Resources);
            Start(run, run.Order with { IsAdopted = true }, now, outbox);
            run.Note = campaign.NoteOf(activity.Index);
            if (campaign.Activities[activity.Index] is { State: not ActivityState.Assigned } record)
            {
                run.Since = now.Plus(record.BeganMicros - state.BrokerMicros);
                run.Reported = record.State;

                // Beyond its time limit it is storing or was suspended, and reporting it as running would revoke it.
                bool isInOvertime = now.Since(run.Since) > run.Order.Spec.TimeLimit?.TotalMicroseconds;
                run.State = isInOvertime ? ActivityState.StagingIn : record.State;
            }
        }

        if (Find(activity, attempt) is { } kept)
        {
            (kept.Attempt, kept.IsReportDue) = (current, true);
        }
    }

    private RunResult ForLog(RunResult result) =>
        state.Ledger.AttemptOf(result.Activity, result.Attempt) is var attempt && attempt == result.Attempt
            ? result : result with { Attempt = attempt };

    private RunReport ForLog(RunReport report) =>
        report with { Attempt = state.Ledger.AttemptOf(report.Activity, report.Attempt) };

    /// <summary>Cancels all runs, for a new incarnation under a protocol without leases.</summary>
    internal void Clear(string reason, Outbox outbox)
    {
        foreach (Run run in _runs.Values.Where(run => run.State != ActivityState.Assigned))
        {
            outbox.Add(new Effect.Cancel(run.Order.Activity, run.Order.Attempt, reason) { LeavesJobs = true });
        }

        // A finished run keeps its outputs until the log accepts its result, which can no longer happen.
        foreach (RunResult result in _results.Concat(_sent.Values.SelectMany(results => results)))
        {
            outbox.Add(new Effect.Discard(result.Activity, result.Attempt));
        }

        foreach (Run run in _runs.Values.Where(run => run.Worker is not null).ToArray())
        {
            Remove(run);
        }

        _runs.Clear();
        _queue.Clear();
        _jobs.Clear();
        _results.Clear();
        _sent.Clear();
        _used = new Resources(0);
        _queued = default;
        _unconfirmed.Clear();
        _withheld = default;
        _reserved = new Resources(0);
    }
}
