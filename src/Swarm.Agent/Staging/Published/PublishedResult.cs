using Swarm.Core.Queries;

namespace Swarm.Agent.Staging.Published;

/// <summary>The result of an activity whose outputs this agent has published.</summary>
internal sealed record PublishedResult(ActivityId Id, ActivitySpec Spec, OutputManifest Outputs)
{
    /// <summary>The result of an activity; null unless an agent published it. Runs on the event loop.</summary>
    internal static PublishedResult? Of(AgentId agent, CampaignQueries campaign, int index)
    {
        ActivitySpec spec = campaign.Graph.Activities[index];
        bool publishes = spec.IsIntermediate
            ? spec.Outputs.Any(output => output is DataRef.Uri) : spec.Outputs.Count + spec.OutputPatterns.Count > 0;
        return publishes
            && campaign.Activity(index) is { State: ActivityState.Completed, Outputs: { Count: > 0 } outputs } activity
            && activity.Agent == agent
                ? new PublishedResult(activity.Id, spec, outputs) : null;
    }

    /// <summary>Where a path of its manifest was published, below the agent's root.</summary>
    internal string PathOf(string path)
    {
        (DataRef declared, string below) = PublishedPaths.Split(Spec, path);
        return RefPath.Join(PublishedPaths.PlaceOf(Id.Campaign, Spec, declared), below);
    }
}
