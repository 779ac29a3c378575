using Swarm.Core.Messages;
using Swarm.Core.Queries;

namespace Swarm.Simulation.Checkers;

/// <summary>
/// However a campaign ends, it keeps no result that was made from an outdated one: the last result of an activity that
/// did not complete again, although one of its inputs has changed or has stopped being missing. That holds for
/// campaigns that were accepted under protocol 14.
/// </summary>
internal sealed class UnreplacedChecker
{
    private readonly HashSet<CampaignId> _checked = [];

    // The inputs of an activity by their producers; null for a missing one.
    private readonly Dictionary<ActivityId, Dictionary<int, Digest?>> _ofAttempt = [];
    private readonly Dictionary<ActivityId, Dictionary<int, Digest?>> _ofResult = [];

    /// <summary>Checks the changes of one entry.</summary>
    internal string? Check(List<AgentEvent> events, CoreQueries queries)
    {
        string? wrong = null;
        foreach (AgentEvent seen in events)
        {
            if (seen is AgentEvent.CampaignAccepted accepted && queries.Protocol >= 14)
            {
                _checked.Add(accepted.Graph.Id);
            }
            else if (seen is AgentEvent.CampaignChanged { Change: var change } && _checked.Contains(change.Campaign))
            {
                wrong ??= Follow(queries.Find(change.Campaign)!, change);
            }
        }

        return wrong;
    }

    private string? Follow(CampaignQueries campaign, CampaignChange change)
    {
        if (change.Activity < 0)
        {
            return change.State.IsFinal() ? CheckEnd(campaign) : null;
        }

        ActivityId id = new(change.Campaign, change.Activity);
        if (change.State == ActivityState.Assigned
            && campaign.Graph.Activities[id.Index] is { Hook: null, NeedsApproval: false } reader)
        {
            _ofAttempt[id] = [];
            foreach (DataRef.Output input in reader.Inputs.Select(one => one.Ref).OfType<DataRef.Output>())
            {
                campaign.Graph.TryFind(input.Activity, out int producer);
                _ofAttempt[id][producer] = campaign.Activity(producer).Outputs?.Digest;
            }
        }
        else if (change.State == ActivityState.Completed && _ofAttempt.Remove(id, out Dictionary<int, Digest?>? read))
        {
            _ofResult[id] = read;
        }

        return null;
    }

    private string? CheckEnd(CampaignQueries campaign) => (
        from result in _ofResult
        where result.Key.Campaign == campaign.Graph.Id
            && campaign.Activity(result.Key.Index).State == ActivityState.Completed
        from input in result.Value
        where input.Value is not null && IsOutdated(campaign, input.Key)
        select $"{result.Key} keeps a result that was made from an outdated one of activity {input.Key}")
        .FirstOrDefault();

    private bool IsOutdated(CampaignQueries campaign, int index) =>
        campaign.Activity(index).State != ActivityState.Completed
        && _ofResult.GetValueOrDefault(new ActivityId(campaign.Graph.Id, index), []).Any(input =>
            campaign.Activity(input.Key).Outputs is { Digest: var present } && present != input.Value);
}
