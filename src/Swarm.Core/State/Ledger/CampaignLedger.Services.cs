using Swarm.Core.Primitives;

namespace Swarm.Core.State.Ledger;

// The transitions that the ServiceTable asks for (docs/design/services.md).
internal sealed partial class CampaignLedger
{
    private static readonly ChangeReason s_outOfTurn =
        ChangeReason.Of(ErrorCode.None, StatusCause.GivenBack, "an earlier call of its service has not completed");

    /// <summary>Stops a service that has no further calls.</summary>
    internal void EndService(CampaignRecord campaign, int host, ApplyResult applied)
    {
        Close(campaign, host, false, applied);
        campaign.SetOutputs(host, OutputManifest.Empty);
        _losses.Forget(campaign, host);
        Finish(campaign, host, ActivityState.Completed, ChangeReason.None, applied);
    }

    /// <summary>Fails a call whose service has ended. A program then has only that failure to handle.</summary>
    internal void FailWithoutService(CampaignRecord campaign, int call, int host, ApplyResult applied)
    {
        string? cause = campaign.RootCause == host ? campaign.RootCauseMessage : null;
        if (campaign.Program is { IsOpen: true } program && program.Failures.Remove(host, out string? own))
        {
            cause = own;
            program.Excused.Add(host);
        }

        string message = $"its service '{campaign.Graph.Activities[host].Name}' "
            + $"{Describe(campaign.Activities[host].State)}, and its state is lost"
            + (cause is null ? "" : $": {cause}");
        campaign.Activities[call].Holder = default;
        FailPermanently(campaign, call, new ChangeReason(ErrorCode.ServiceLost, message), applied);
    }

    /// <summary>Ends the attempt of a call that has lost its turn, at no cost to the call.</summary>
    internal void TakeBack(CampaignRecord campaign, int call, ApplyResult applied)
    {
        Close(campaign, call, false, applied);
        NextAttempt(campaign, call, s_outOfTurn, applied);
    }

    // The place of a service is agreed, so its calls need no auction.
    private void AssignIfCall(CampaignRecord campaign, int index, ApplyResult applied)
    {
        if (_protocol < ProtocolVersion.Services || campaign.Graph.Activities[index].Service is not { IsCall: true }
            || ServiceTable.HostOf(campaign.Graph, index) is not (>= 0 and var host))
        {
            return;
        }

        MemberKey holder = campaign.Activities[host].Holder;
        OpenAttempt(campaign, index, holder);
        Services.OnAssigned(campaign, index);
        applied.Opened.Add((IdOf(campaign, index), campaign.Activities[index].Attempt, holder));
        RecordChange(campaign, index, ActivityState.Assigned, applied, ChangeReason.None);
    }

    // A service that gets on with its calls may be lost any number of times.
    private void CreditService(CampaignRecord campaign, int call)
    {
        if (ServiceTable.HostOf(campaign.Graph, call) is >= 0 and var host && host != call)
        {
            (campaign.Activities[host].Tries, campaign.Activities[host].Releases) = (0, 0);
            _losses.Forget(campaign, host);
        }
    }

    /// <summary>The number by which its agent knows the open attempt of an activity; null if it has none.</summary>
    internal Attempt? OpenRunOf(CampaignRecord campaign, int index) =>
        campaign.Activities[index].State.IsOpen() ? RunOf(campaign, index) : null;
}
