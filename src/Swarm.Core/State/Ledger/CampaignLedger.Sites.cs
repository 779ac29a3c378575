using Swarm.Core.Primitives;

namespace Swarm.Core.State.Ledger;

// The transitions in which a linked site takes the place of a member.
internal sealed partial class CampaignLedger
{
    /// <summary>The links to other sites.</summary>
    internal ILinkedSites Sites => _sites();

    /// <summary>Opens a ready attempt at a site, unless a concurrency limit forbids it.</summary>
    internal void Delegate(CampaignRecord campaign, int index, MemberKey site, ApplyResult applied)
    {
        if (Ready.Limits.Admits(campaign, index))
        {
            OpenAttempt(campaign, index, site);
            applied.Opened.Add((new ActivityId(campaign.Graph.Id, index), campaign.Activities[index].Attempt, site));
            RecordChange(campaign, index, ActivityState.Assigned, applied, ChangeReason.None);
            StartCampaign(campaign, applied);
        }
    }

    /// <summary>Whether an attempt that a site holds could run elsewhere.</summary>
    internal bool CanMoveFrom(string site, CampaignRecord campaign, int index) => CanMove(campaign, index)
        && !campaign.Spec(index).Inputs.Any(input => input.Ref is DataRef.At at && at.Place.Site == site);

    /// <summary>The lease of a delegated attempt whose site became unreachable at a broker time.</summary>
    internal long SiteLeaseMicros(ActivityId activity, long lostAtMicros, bool canMove)
    {
        (CampaignRecord campaign, int index) = (Find(activity.Campaign)!, activity.Index);
        if (!CanBeLeased(campaign, index))
        {
            return 0;
        }

        (ActivityRecord record, ActivitySpec spec) = (campaign.Activities[index], campaign.Spec(index));
        AttemptLease lease = _leases.GetValueOrDefault(activity) with
        {
            AbsentSinceMicros = record.BeganWorkMicros + (lostAtMicros - record.BeganMicros),
        };
        return LeaseRule.Micros(spec, LostMicros(campaign, index, lease), canMove);
    }

    /// <summary>
    /// Withdraws the results at a site that a waiting activity reads, and those that are needed to compute them again.
    /// </summary>
    internal void RecomputeAll(MemberKey site, ChangeReason why, ApplyResult applied)
    {
        foreach (CampaignRecord campaign in _campaigns.Values.Where(campaign => !campaign.IsFinal))
        {
            // While the campaign waits for the site anyway, only ready work is worth computing something twice.
            bool isAwaited = _protocol >= ProtocolVersion.Leases
                && campaign.Activities.ToArray().Any(one => one.State.IsOpen() && one.Holder == site);
            for (int i = 0; i < campaign.Activities.Length; i++)
            {
                if (campaign.Activities[i].State == ActivityState.Queued
                    || (campaign.Activities[i].State == ActivityState.Created && !isAwaited))
                {
                    RecomputeInputs(campaign, i, site, lost: -1, why, applied);
                }
            }
        }
    }

    // A result that was brought home is withdrawn only if it is the lost one.
    private void RecomputeInputs(
        CampaignRecord campaign, int reader, MemberKey site, int lost, ChangeReason why, ApplyResult applied)
    {
        Stack<int> readers = new([reader]);
        while (readers.TryPop(out int index))
        {
            foreach (int producer in campaign.ProducersOf(index))
            {
                if (campaign.Activities[producer] is { State: ActivityState.Completed } done && done.Holder == site
                    && (producer == lost || !campaign.IsBroughtHome(producer)))
                {
                    if (_protocol >= ProtocolVersion.ContinuedDelegations && campaign.IsReused(producer))
                    {
                        campaign.Reuse.MustRun(producer, why.Message);
                    }

                    campaign.MarkFailedAt(producer, site.Agent);
                    Reopen(campaign, producer, applied);
                    Requeue(campaign, producer, why with { Code = ErrorCode.InputMissing }, applied);
                    readers.Push(producer);
                }
            }
        }
    }

    // Its reader comes later in the campaign, so that one is not made ready here.
    private void Provide(CampaignRecord campaign, int index, string site, OutputManifest files, ApplyResult applied)
    {
        campaign.Activities[index].Holder = new MemberKey(AgentId.OfSite(site), default);
        campaign.Activities[index].Outputs = files;
        campaign.Set(index, ActivityState.Completed);
        RecordChange(campaign, index, ActivityState.Completed, applied, ChangeReason.None);
        foreach (int reader in campaign.Graph.Children(index))
        {
            campaign.Activities[reader].OpenParents--;
        }
    }
}
