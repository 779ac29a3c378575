using Swarm.Core.Authorisation;
using Swarm.Core.Primitives;

namespace Swarm.Core.State.Ledger;

// The activities that start at most once (docs/design/programs.md). An agent starts one only after the log has granted
// that to its attempt.
internal sealed partial class CampaignLedger
{
    private bool StartsOnce(CampaignRecord campaign, int index) =>
        _protocol >= ProtocolVersion.StartControls && campaign.Graph.Activities[index].StartsOnce;

    private bool IsRepeatedRun(
        CampaignGraph graph, CampaignOwner owner, IEnumerable<ActivitySpec> steps, ApplyResult applied)
    {
        applied.IgnoreReason = _protocol < ProtocolVersion.RepeatedRuns ? null
            : RepeatedRuns.GetRefusalReason(this, graph, owner.Name, steps);
        return applied.IgnoreReason is not null;
    }

    private void UseStart(CampaignRecord campaign, int index)
    {
        if (StartsOnce(campaign, index))
        {
            campaign.Starts.Use(index, campaign.Activities[index].Attempt);
        }
    }

    /// <summary>Grants the start to an open attempt, or else fails its activity.</summary>
    private bool TryGrantStart(CampaignRecord campaign, int index, ApplyResult applied)
    {
        if (!campaign.Starts.IsGranted(index, campaign.Activities[index].Attempt)
            && GetStartRefusal(campaign, index) is { } why)
        {
            Close(campaign, index, false, applied);
            FailInsteadOfStart(campaign, index, new ChangeReason(ErrorCode.None, why), applied);
            return false;
        }

        UseStart(campaign, index);
        return true;
    }

    /// <summary>Fails an activity that would become ready, but may not start.</summary>
    private bool IsStartRefused(CampaignRecord campaign, int index, ApplyResult applied)
    {
        if (GetStartRefusal(campaign, index) is not { } why)
        {
            return false;
        }

        // The earlier campaign may be deleted before this one is resumed.
        if (SingleStarts.UsedIn(campaign, index, _finder.ResumedBy(campaign)) is not null)
        {
            UseStart(campaign, index);
        }

        campaign.Activities[index].Holder = default;
        FailInsteadOfStart(campaign, index, new ChangeReason(ErrorCode.None, why), applied);
        return true;
    }

    private string? GetStartRefusal(CampaignRecord campaign, int index)
    {
        if (!StartsOnce(campaign, index) || SingleStarts.IsRequested(campaign, index))
        {
            return null;
        }

        if (SingleStarts.UsedIn(campaign, index, _finder.ResumedBy(campaign)) is { } earlier)
        {
            return $"it has started in {earlier}"
                + (campaign.RerunReason(index) is { Length: > 0 } why ? $", and is not reused because {why}" : "");
        }

        return campaign.Starts.Rival is { } rival ? $"it is left to {rival}, which resumed this work first" : null;
    }

    private void FailInsteadOfStart(CampaignRecord campaign, int index, ChangeReason cause, ApplyResult applied)
    {
        // A program never sees the result of a retry.
        string remedy = "; it starts at most once, unless you run " + (campaign.Program is null
            ? $"'swarm campaign retry {campaign.Graph.Id} @{index}'"
            : $"the file with --resume {campaign.Graph.Id} --rerun "
                + Printable.Of(campaign.Graph.Activities[index].Name));
        if (_protocol >= ProtocolVersion.RepeatedRuns && campaign.Starts.Rival is { } rival)
        {
            remedy = $"; it starts at most once, so go on with --resume {rival}";
        }
        else if (_protocol >= ProtocolVersion.SafeStops && campaign.Program is not null)
        {
            string name = campaign.Graph.Activities[index].Name;
            CampaignRecord? done = _finder.ResumedBy(campaign).FirstOrDefault(
                one => one.Graph.TryFind(name, out int old) && one.Activities[old].State == ActivityState.Completed);
            remedy = done is null || done == _finder.PastOf(campaign)
                ? $"; it starts at most once, unless you run the file with --continue {campaign.Graph.Id} --rerun "
                    + Printable.Of(name)
                : "; to keep its result and use the new code from now on, run the file with "
                    + $"--continue {done.Graph.Id}";
        }

        ChangeReason reason = new(ErrorCode.AlreadyStarted, FailureMessage.AfterCause(cause.Message, remedy))
        {
            Facts = cause.Facts with { LastCode = cause.Code, IsRead = false },
        };
        FailPermanently(campaign, index, reason, applied);
    }

    // A campaign cannot see the starts of those that resume it, or resume the same. So only the first campaign that
    // resumes another goes on with its single starts.
    private void FindRival(CampaignRecord campaign)
    {
        if (_protocol < ProtocolVersion.StartControls || !(campaign.IsOpen
            || campaign.Graph.Activities.Any(activity => activity.WithBodies().Any(one => one.StartsOnce))))
        {
            return;
        }

        Dictionary<CampaignId, ulong> resumedAt = new() { [campaign.Graph.Id] = ulong.MaxValue };
        CampaignRecord oldest = campaign;
        foreach (CampaignRecord earlier in _finder.ResumedBy(campaign))
        {
            (resumedAt[earlier.Graph.Id], oldest) = (oldest.Accepted, earlier);
        }

        campaign.Starts.Rival ??= Archive.Headers.OwnedBy(campaign.Owner.Name).AcceptedAfter(oldest.Accepted)
            .Where(other => other.Accepted < resumedAt.GetValueOrDefault(other.ResumeFrom))
            .MinBy(other => other.Accepted)?.Id;
    }
}
