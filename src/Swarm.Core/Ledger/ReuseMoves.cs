using Swarm.Core.Membership;

namespace Swarm.Core.Ledger;

/// <summary>The state changes of an activity that may reuse an earlier result instead of running.</summary>
internal sealed class ReuseMoves(LedgerMoves moves, ReuseFinder finder, Func<ReplayLimits> limits)
{
    private readonly ReuseQueue _checks = new();

    /// <summary>Considers an activity whose parents are all completed.</summary>
    /// <returns>Whether it stays out of the ready set, to wait for its own check or for that of a producer.</returns>
    internal bool Intercept(CampaignRecord campaign, int index, FoldNews news)
    {
        campaign.Reuse.ResetInputs(index);
        if (finder.Find(campaign, index, moves.View) is { } check)
        {
            _checks.Add(campaign, index, check);
            return true;
        }

        campaign.Reuse.SetCheck(index, null);
        return campaign.Reuse.HasUnverified && DemandInputs(campaign, index, news);
    }

    /// <summary>An agent answered a reuse check: the activity is completed, checked elsewhere, or has to run.</summary>
    internal void EndCheck(CampaignRecord campaign, int index, ActivityOutcome outcome, FoldNews news)
    {
        ReuseCheck check = campaign.Reuse.CheckOf(index)!;
        if (outcome is ActivityOutcome.Succeeded reused && reused.Outputs.Digest == check.Candidate.Outputs.Digest)
        {
            moves.Close(campaign, index, true, news);
            campaign.Reuse.Adopt(index, check);
            RunFigures figures = reused.Figures with { IsReused = true };
            moves.Complete(campaign, index, new ActivityOutcome.Succeeded(check.Candidate.Outputs, figures), news);
            return;
        }

        moves.Close(campaign, index, false, news);
        string reason = outcome switch
        {
            ActivityOutcome.Released released => released.Message,
            ActivityOutcome.Failed failed => failed.Message,
            _ => "",
        };
        reason = reason.Length > 0 ? Printable.Of(reason, 500) : "its earlier result was not confirmed";
        if (outcome is not ActivityOutcome.Released { Code: ErrorCode.Draining or ErrorCode.NotAllowed })
        {
            campaign.Reuse.MustRun(index, reason);
        }

        moves.NextAttempt(campaign, index, new Reason(ErrorCode.None, $"not reused: {reason}"), news);
        moves.Wait(campaign, index, news);
    }

    /// <summary>Assigns the reuse checks that wait, as far as their campaigns have room for them.</summary>
    internal void AssignChecks(long brokerMicros, FoldNews news)
    {
        while (!_checks.IsEmpty && _checks.Take() is (CampaignRecord campaign, int index))
        {
            if (ReuseQueue.CheckerOf(campaign, index, moves.View, moves.Silent) is not { } checker)
            {
                campaign.Reuse.MustRun(index, "no agent could check its earlier result");
                moves.Open(campaign, index, news);
                continue;
            }

            ref ActivityRecord record = ref campaign.Activities[index];
            record.ReadyMicros = brokerMicros;
            record.WasReady = true;
            record.Holder = default;
            moves.Tell(campaign, index, ActivityState.Queued, news, Reason.None);
            campaign.Reuse.CheckOf(index)!.Tried.Add(checker.Agent);
            campaign.Reuse.OpenChecks++;
            campaign.Set(index, ActivityState.Assigned);
            record.Holder = checker.Key;
            moves.Expect(campaign, index, limits().StartWaitMicros);
            news.Opened.Add((new ActivityId(campaign.Graph.Id, index), record.Attempt, checker.Key));
            moves.Tell(campaign, index, ActivityState.Assigned, news, Reason.None);
            moves.Begin(campaign, news);
        }
    }

    // Intermediate outputs are deleted once they are read, so they are only looked for when a reader has to run.
    private bool DemandInputs(CampaignRecord campaign, int index, FoldNews news)
    {
        bool isWaiting = false;
        foreach (ActivityInput input in campaign.Graph.Activities[index].Inputs)
        {
            if (input.Ref is DataRef.Output output && campaign.Graph.TryFind(output.Activity, out int producer)
                && campaign.Reuse.Demand(producer))
            {
                string why = $"'{campaign.Graph.Activities[index].Name}' has to run and needs its outputs";
                moves.Reopen(campaign, producer, news);
                moves.NextAttempt(campaign, producer, new Reason(ErrorCode.None, why), news);
                moves.Wait(campaign, producer, news);
                isWaiting = true;
            }
        }

        return isWaiting;
    }
}
