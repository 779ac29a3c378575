using Swarm.Core.Ledger;
using Swarm.Core.Membership;
using Swarm.Core.Scheduling;

namespace Swarm.Core.Runs;

/// <summary>
/// Passes an applied entry's changes to the local runs: opened attempts are queued and closed ones are stopped.
/// </summary>
internal sealed class RunNews(RunBook runs, EarlierRuns earlier, HeldOutputs held, Marketplace market)
{
    internal void Follow(FoldNews news, AgentId agent, MemberKey self, Instant now, Outbox outbox)
    {
        foreach ((ActivityId activity, Attempt attempt, MemberKey winner) in news.Opened)
        {
            market.OnOpened(activity, winner, self);
            earlier.OnOpened(activity);
            if (winner == self)
            {
                runs.Add(activity, attempt, now);
            }
        }

        foreach (CampaignChange change in news.Changes)
        {
            if (change.Agent == agent && change.State is ActivityState.Running or ActivityState.Completed
                && change.Figures is not { IsReused: true })
            {
                market.OnStaged(new ActivityId(change.Campaign, change.Activity));
            }
        }

        foreach ((ActivityId activity, Attempt attempt, MemberKey holder, bool accepted) in news.Closed)
        {
            if (!accepted)
            {
                held.Remove(activity);
            }

            if (holder == self)
            {
                runs.OnClosed(activity, attempt, accepted, outbox);
            }
            else if (holder.Agent == agent)
            {
                earlier.OnClosed(activity, attempt, accepted, outbox);
            }
        }
    }
}
