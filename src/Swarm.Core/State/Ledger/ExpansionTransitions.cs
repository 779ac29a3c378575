using Swarm.Core.Messages;
using Swarm.Core.Primitives;

namespace Swarm.Core.State.Ledger;

/// <summary>
/// Grows a campaign when the result of a generator is accepted. The result and the growth are one transition, so the
/// fencing of attempts also makes the growth happen once. All of its state is in the campaign's graph.
/// </summary>
internal static class ExpansionTransitions
{
    /// <summary>A submitted campaign as agents of the active protocol read it.</summary>
    internal static LogEntry.CampaignSubmitted AsKnownIn(int protocol, LogEntry.CampaignSubmitted submitted) =>
        protocol >= ProtocolVersion.DynamicCampaigns || submitted.Graph.Activities.All(IsStatic)
            ? submitted
            : submitted with
            {
                Graph = submitted.Graph.With([.. submitted.Graph.Activities.Select(AsStatic)]),
                HasOtherGraph = true,
            };

    /// <summary>Adds the activities of a generator whose open attempt has succeeded.</summary>
    /// <returns>The result, or a failure in its place if the activities are refused.</returns>
    internal static RunResult Commit(
        CampaignLedger ledger, CampaignRecord campaign, RunResult result, ApplyResult applied)
    {
        int index = result.Activity.Index;
        if (result.Outcome is not ActivityOutcome.Succeeded succeeded
            || campaign.Graph.Activities[index].Expansion is not { IsDone: false } expansion)
        {
            return result;
        }

        int first = campaign.Activities.Length;
        try
        {
            campaign.Grow(Expander.Grow(
                campaign.Graph,
                index,
                result.Expansion
                    ?? throw new SwarmException(ErrorCode.CampaignInvalid, "its agent reported no readable result"),
                hasKeys: ledger.Protocol >= ProtocolVersion.Pipelines));
        }
        catch (SwarmException refusal)
        {
            ActivityOutcome outcome = new ActivityOutcome.Failed(refusal.Code, refusal.Message, succeeded.Figures);
            return result with { Outcome = outcome };
        }

        applied.Grown.Add(campaign);
        ledger.RerankRemade(campaign);
        for (int added = first; added < campaign.Activities.Length; added++)
        {
            ledger.RecordChange(campaign, added, ActivityState.Created, applied, ChangeReason.None);
        }

        // All of them still wait for the generator, so this only counts their parents, or skips them.
        campaign.Graph.TryFind(expansion.Join, out int join);
        foreach (int waiting in Enumerable.Range(first, campaign.Activities.Length - first).Append(join))
        {
            if (campaign.Activities[waiting].State == ActivityState.Created)
            {
                ledger.AwaitParents(campaign, waiting, applied);
            }
        }

        return result;
    }

    private static ActivitySpec AsStatic(ActivitySpec spec) =>
        spec with { Expansion = null, GeneratedBy = null, Hook = null, NeedsApproval = false };

    private static bool IsStatic(ActivitySpec spec) =>
        spec is { Expansion: null, GeneratedBy: null, Hook: null, NeedsApproval: false };
}
