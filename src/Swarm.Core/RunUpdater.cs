using Swarm.Core.Local.Runs;
using Swarm.Core.Local.Scheduling;
using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.State.Ledger;

namespace Swarm.Core;

/// <summary>
/// Passes an applied entry's changes to the local runs: opened attempts are queued and closed ones are stopped.
/// </summary>
internal sealed class RunUpdater(LocalRunQueue runs, OrphanedRuns orphans, HeldOutputs held, AuctionScheduler scheduler)
{
    internal void OnApplied(ApplyResult applied, AgentId agent, MemberKey self, Instant now, Outbox outbox)
    {
        // First, because the next attempt may be this agent's too.
        foreach ((ActivityId activity, Attempt attempt, MemberKey holder) in applied.Abandoned)
        {
            if (holder.Agent == agent)
            {
                EndAfterAbsence(activity, attempt, accepted: false, outbox);
            }
        }

        HashSet<ActivityId>? returned =
            applied.Returned.Count == 0 ? null : [.. applied.Returned.Select(run => run.Activity)];
        foreach ((ActivityId activity, Attempt attempt, MemberKey winner) in applied.Opened)
        {
            scheduler.OnOpened(activity, winner, self);
            orphans.OnOpened(activity);
            if (winner == self && returned?.Contains(activity) != true)
            {
                runs.Add(activity, attempt, now, outbox);
            }
        }

        foreach ((ActivityId activity, Attempt attempt, MemberKey holder) in applied.Returned)
        {
            if (holder == self)
            {
                runs.OnReturned(activity, attempt, now, outbox);
            }
        }

        foreach (CampaignChange change in applied.Changes)
        {
            if (change.Agent == agent && change.State is ActivityState.Running or ActivityState.Completed
                && change.Figures is not { IsReused: true })
            {
                scheduler.OnStaged(new ActivityId(change.Campaign, change.Activity));
            }
            else if (change.Agent == agent && change.State == ActivityState.Canceled)
            {
                runs.OnCanceled(new ActivityId(change.Campaign, change.Activity), change.Attempt);
            }
        }

        foreach ((ActivityId activity, Attempt attempt, MemberKey holder, bool accepted) in applied.Closed)
        {
            if (!accepted)
            {
                held.Remove(activity);
            }

            if (holder.Agent != agent || applied.Lapsed.Contains(activity))
            {
                continue;
            }

            if (holder == self)
            {
                runs.OnClosed(activity, attempt, accepted, outbox);
            }
            else
            {
                EndAfterAbsence(activity, attempt, accepted, outbox);
            }
        }
    }

    private void EndAfterAbsence(ActivityId activity, Attempt attempt, bool accepted, Outbox outbox)
    {
        if (runs.Has(activity, attempt))
        {
            runs.OnClosed(activity, attempt, accepted, outbox, wasAbsent: true);
        }
        else
        {
            orphans.OnClosed(activity, attempt, accepted, outbox);
        }
    }
}
