using Swarm.Core.Primitives;

namespace Swarm.Core.State.Ledger;

// The attempts that their holders give back before the start, from protocol 24 (docs/design/scheduling.md).
internal sealed partial class CampaignLedger
{
    /// <summary>
    /// The last attempt that can be given back. Otherwise a faulty agent could win and give back an activity for ever.
    /// </summary>
    internal const int MaxGivenBackAttempt = 32;

    /// <summary>Whether the holder can give an open attempt back at no cost to the activity or to itself.</summary>
    internal bool MayGiveBack(CampaignRecord campaign, int index) => _protocol >= ProtocolVersion.GivenBackRuns
        && campaign.Activities[index]
            is { State: ActivityState.Assigned, Attempt.Number: <= MaxGivenBackAttempt, Holder.Agent.IsSite: false }
        && !campaign.IsReuseCheck(index) && !campaign.Starts.IsUsed(index);

    private void OnGivenBack(CampaignRecord campaign, int index, ApplyResult applied)
    {
        ChangeReason reason = ChangeReason.Of(ErrorCode.None, StatusCause.GivenBack, "other work holds its cores");
        NextAttempt(campaign, index, reason, applied);
        AwaitParents(campaign, index, applied);
    }
}
