using Swarm.Core.Authorisation;
using Swarm.Core.Messages;
using Swarm.Core.Primitives;

namespace Swarm.Core.State.Ledger;

/// <summary>Keeps an activity that needs approval out of the ready set until its owner has decided.</summary>
internal static class ApprovalTransitions
{
    /// <summary>Considers an activity whose parents are all completed and that has to run.</summary>
    /// <returns>Whether it waits for approval.</returns>
    internal static bool Intercept(CampaignRecord campaign, int index, ApplyResult applied)
    {
        bool isWaiting = campaign.Graph.Activities[index].NeedsApproval && !campaign.Gates.ContainsKey(index);
        if (isWaiting)
        {
            applied.AwaitingApproval.Add((campaign, index));
        }

        return isWaiting;
    }

    /// <summary>Whether the owner can approve or reject an activity now.</summary>
    internal static bool IsWaiting(CampaignRecord campaign, int index) =>
        campaign.Graph.Activities[index].NeedsApproval
        && campaign.Activities[index] is { State: ActivityState.Created, OpenParents: 0 }
        && !campaign.Gates.ContainsKey(index)
        && !campaign.IsReuseCheck(index);

    /// <summary>Whether an activity is an approval that was given, and that other inputs would make void.</summary>
    internal static bool IsGiven(CampaignLedger ledger, CampaignRecord campaign, int index) =>
        ledger.Protocol >= ProtocolVersion.ExactApprovals && campaign.Graph.Activities[index].NeedsApproval
        && (campaign.Gates.ContainsKey(index) || campaign.Activities[index].State == ActivityState.Completed);

    /// <summary>
    /// Withdraws the approvals of a result that was just made again with other content, if they still hold work back
    /// or it has outdated <paramref name="readers"/>, and the approvals of those.
    /// </summary>
    internal static int[] WithdrawOutdated(CampaignLedger ledger, CampaignRecord campaign, int producer, int[] readers)
    {
        if (campaign.Activities[producer].Attempt == Attempt.First)
        {
            return [];
        }

        OutputManifest outputs = campaign.Activities[producer].Outputs!;
        int[] outdated = [.. campaign.Graph.Children(producer).ToArray().Where(child => IsGiven(ledger, campaign, child)
            && campaign.Reuse.ReplacedInput(child, producer) is { } approved
            && Fingerprint.ProducedDigest(approved, "") != Fingerprint.ProducedDigest(outputs, "")
            && (readers.Length > 0
                || campaign.Graph.Children(child).ToArray().Any(next => RecomputePlan.NeedsInputs(campaign, next))))];
        outdated = [.. outdated.Union(readers.SelectMany(reader => campaign.Graph.Children(reader).ToArray())
            .Where(child => IsGiven(ledger, campaign, child)))];
        Array.ForEach(outdated, approval => campaign.Gates.Remove(approval));
        return outdated;
    }

    /// <summary>Makes withdrawn approvals wait for their owner again.</summary>
    internal static void AskAgain(
        CampaignLedger ledger, CampaignRecord campaign, int[] approvals, int producer, ApplyResult applied)
    {
        foreach (int approval in approvals)
        {
            ActivityState state = campaign.Activities[approval].State;
            if (state == ActivityState.Completed)
            {
                ledger.Reopen(campaign, approval, applied);
            }
            else if (state.IsOpen())
            {
                ledger.Close(campaign, approval, false, applied);
            }
            else
            {
                continue;
            }

            string why = OutdatedReaders.Explain(campaign, producer);
            campaign.Reuse.MustRun(approval, why);
            ledger.NextAttempt(campaign, approval, new ChangeReason(ErrorCode.None, why), applied);
            ledger.AwaitParents(campaign, approval, applied);
        }
    }

    /// <summary>Tells watchers which activities began to wait. It is their last change in the entry.</summary>
    internal static void Announce(CampaignLedger ledger, ApplyResult applied)
    {
        foreach ((CampaignRecord campaign, int index) in applied.AwaitingApproval)
        {
            if (IsWaiting(campaign, index))
            {
                ledger.StartCampaign(campaign, applied);
                ChangeReason reason = new(ErrorCode.AwaitsApproval, "run 'swarm activity approve' or 'reject'");
                campaign.Activities[index].Holder = default;
                ledger.RecordChange(campaign, index, ActivityState.Created, applied, reason);
            }
        }

        applied.AwaitingApproval.Clear();
    }

    /// <summary>Applies a decision. An approved activity becomes ready, and a rejected one is canceled.</summary>
    internal static void Decide(CampaignLedger ledger, LogEntry.ApprovalDecided decided, ApplyResult applied)
    {
        if (ledger.Find(decided.Campaign) is not { } campaign
            || !campaign.Graph.TryFind(decided.Activity, out int index)
            || !IsWaiting(campaign, index))
        {
            applied.IgnoreReason = "no such activity waits for approval";
            return;
        }

        if (!decided.IsApproved)
        {
            ledger.Cancel(
                new LogEntry.ActivitiesCanceled(decided.Campaign, [index], decided.Reason)
                {
                    Requester = decided.Requester,
                },
                applied);
            return;
        }

        // An operator may stop another user's work, but not continue it in that user's name.
        applied.IgnoreReason =
            decided.Requester != Requester.Local && decided.Requester.User.Name != campaign.Owner.Name
            ? "only the owner of a campaign may approve its activities"
            : campaign.AcceptRequest(decided.Requester, "approve its activities");
        if (applied.IgnoreReason is null)
        {
            ledger.RecordChange(
                campaign, index, ActivityState.Created, applied, new ChangeReason(ErrorCode.None, decided.Reason));
            campaign.Gates[index] = new OpenGate(campaign.LastChange);
            ledger.MakeReady(campaign, index, applied);
        }
    }
}
