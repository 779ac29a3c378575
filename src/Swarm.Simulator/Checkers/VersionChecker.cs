using Swarm.Core.Messages;
using Swarm.Core.Queries;

namespace Swarm.Simulation.Checkers;

/// <summary>
/// When a campaign completes, each activity has read the present outputs of its producers, and not a version that was
/// lost and made again. That holds for campaigns that were accepted under protocol 10. An activity that starts at most
/// once keeps its result, so the new version must come with a warning.
/// </summary>
internal sealed class VersionChecker
{
    private readonly Dictionary<CampaignId, Dictionary<(int Reader, int Producer), Digest>> _read = [];

    /// <summary>How often an activity was assigned again with another version of an input.</summary>
    internal int Reread { get; private set; }

    /// <summary>Checks the changes of one entry.</summary>
    internal string? Check(List<AgentEvent> events, CoreQueries queries)
    {
        string? wrong = null;
        foreach (AgentEvent seen in events)
        {
            if (seen is AgentEvent.CampaignAccepted accepted && queries.Protocol >= 10)
            {
                _read[accepted.Graph.Id] = [];
            }
            else if (seen is AgentEvent.CampaignChanged { Change: var change } && _read.ContainsKey(change.Campaign))
            {
                wrong ??= Follow(queries.Find(change.Campaign)!, change);
            }
        }

        return wrong;
    }

    private string? Follow(CampaignQueries campaign, CampaignChange change)
    {
        Dictionary<(int Reader, int Producer), Digest> read = _read[change.Campaign];
        if (change is { Activity: < 0, State: ActivityState.Completed })
        {
            return read.Where(one => campaign.Activity(one.Key.Producer).Outputs!.Digest != one.Value)
                .Select(one => $"{change.Campaign} is completed, although activity {one.Key.Reader} has read an "
                    + $"earlier result of activity {one.Key.Producer}").FirstOrDefault();
        }

        if (change is { Activity: >= 0, State: ActivityState.Completed, Message.Length: > 0 })
        {
            foreach (int child in campaign.Graph.Children(change.Activity))
            {
                _ = campaign.Graph.Activities[child].StartsOnce && read.Remove((child, change.Activity));
            }
        }

        if (change is { Activity: >= 0, State: ActivityState.Assigned }
            && campaign.Graph.Activities[change.Activity] is { Hook: null, NeedsApproval: false } reader)
        {
            foreach (DataRef.Output input in reader.Inputs.Select(one => one.Ref).OfType<DataRef.Output>())
            {
                if (campaign.Graph.TryFind(input.Activity, out int producer)
                    && campaign.Activity(producer).Outputs is { Digest: var present })
                {
                    Reread += read.GetValueOrDefault((change.Activity, producer), present) == present ? 0 : 1;
                    read[(change.Activity, producer)] = present;
                }
            }
        }

        return null;
    }
}
