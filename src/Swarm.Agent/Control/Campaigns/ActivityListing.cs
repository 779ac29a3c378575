using System.IO.Enumeration;
using Swarm.Agent.Runtime;
using Swarm.Core.Authorisation;
using Swarm.Core.Queries;
using Swarm.Protocol;
using V1 = Swarm.Protocol.V1;

namespace Swarm.Agent.Control.Campaigns;

/// <summary>Lists the activities of a campaign that match a filter.</summary>
internal sealed class ActivityListing(ICoreReader reader, CampaignWatch watch)
{
    private const int PageSize = 1000;
    private const int MaxPatternLength = 256;

    // The event loop waits while a page is made, and a campaign can have a million activities.
    private const int MaxExamined = 20_000;

    /// <summary>Returns one page.</summary>
    internal Task<V1.ListActivitiesReply> ListAsync(
        V1.ListActivitiesRequest request, CampaignOwner caller, CancellationToken cancellationToken)
    {
        if (request.NamePattern.Length > MaxPatternLength)
        {
            throw new SwarmException(
                ErrorCode.BadReference, $"the name pattern is too long: use at most {MaxPatternLength} characters");
        }

        HashSet<ActivityState> states = [.. request.States.Select(ModelCodec.Decode)];
        return reader.QueryAsync(
            (core, _) => Page(CampaignSelector.Campaign(core.Queries, request.Campaign), request, states, caller),
            cancellationToken);
    }

    private V1.ListActivitiesReply Page(
        CampaignQueries campaign, V1.ListActivitiesRequest request, HashSet<ActivityState> states, CampaignOwner caller)
    {
        if (request.Outputs != V1.ListActivitiesRequest.Types.Outputs.Ignored)
        {
            CampaignAccess.Require(caller, campaign, "read its outputs");
        }

        if (request is { Step.Length: > 0, FromIndex: 0 })
        {
            CampaignSelector.RequireStep(campaign, request.Step);
        }

        V1.ListActivitiesReply reply = new() { CampaignId = campaign.Graph.Id.Text };
        bool mayReadMessages = CampaignAccess.Has(caller, campaign);
        if (request.Indexes.Count > 0)
        {
            Array.ForEach(Named(campaign.Graph, request), AddIfMatching);
            return reply;
        }

        int count = campaign.Graph.Activities.Count;
        int next = Math.Clamp(request.FromIndex, 0, count);
        for (int end = Math.Min(count, next + MaxExamined); next < end && reply.Activities.Count < PageSize; next++)
        {
            AddIfMatching(next);
        }

        reply.NextIndex = next < count ? next : 0;
        return reply;

        void AddIfMatching(int index)
        {
            ActivitySnapshot activity = campaign.Activity(index);
            if ((states.Count == 0 || states.Contains(activity.State))
                && (request.Agent.Length == 0 || activity.Agent?.Text == request.Agent)
                && (request.Step.Length == 0 || ActivityKinds.Of(campaign.Graph).NameOf(index) == request.Step)
                && (request.NamePattern.Length == 0 || FileSystemName.MatchesSimpleExpression(
                    request.NamePattern, campaign.Graph.Activities[index].Name, ignoreCase: false))
                && HasOutputs(campaign, index, activity, request))
            {
                V1.ActivitySummary summary = SummaryMapper.Of(campaign, index, watch);
                if (!mayReadMessages)
                {
                    SummaryMapper.HideMessages(summary);
                }

                if (request is { WithResults: true, Outputs: not V1.ListActivitiesRequest.Types.Outputs.Kept })
                {
                    ResultLayout layout =
                        IsHookOfReused(campaign, index) ? ResultLayout.Plain : LayoutOf(campaign, index);
                    summary.Saved.AddRange(layout.Saved.Select(ActivityWriter.Write));
                    summary.ReadOutputs.AddRange(layout.Read);
                    summary.Logs.AddRange(StepLogs.NamesOf(campaign.Graph.Activities[index]));
                }

                reply.Activities.Add(summary);
            }
        }
    }

    private static int[] Named(CampaignGraph graph, V1.ListActivitiesRequest request)
    {
        int[] named = [.. request.Indexes.Take(PageSize).Where(index => index >= 0 && index < graph.Activities.Count)];
        IEnumerable<int> sources = named
            .Where(index => request.Outputs == V1.ListActivitiesRequest.Types.Outputs.Final
                && graph.Activities[index].Expansion is not null)
            .SelectMany(index => graph.Parents(index).ToArray());
        return [.. named.Union(sources.Take(PageSize)).Order()];
    }

    /// <summary>Whether some of its outputs are saved, or are read by no other activity.</summary>
    internal static bool HasResults(CampaignQueries campaign, int index) =>
        LayoutOf(campaign, index).MayHaveResults(campaign.Graph.Activities[index], campaign.Activity(index).Outputs);

    private static bool HasOutputs(
        CampaignQueries campaign, int index, ActivitySnapshot activity, V1.ListActivitiesRequest request)
    {
        if (request.Outputs == V1.ListActivitiesRequest.Types.Outputs.Ignored)
        {
            return true;
        }

        if (activity is not { State: ActivityState.Completed, Outputs.Count: > 0 }
            || campaign.Graph.Activities[index].IsIntermediate)
        {
            return false;
        }

        return request.Outputs != V1.ListActivitiesRequest.Types.Outputs.Final
            || (request.WithResults ? HasResults(campaign, index) : LayoutOf(campaign, index).Read.Count == 0);
    }

    // It does not run, and what it saved when its activity did is not outdated.
    private static bool IsHookOfReused(CampaignQueries campaign, int index) =>
        campaign.Graph.Activities[index].Hook is { On: not HookEvent.Failure, Target: { } name }
        && campaign.Graph.TryFind(name, out int target) && campaign.Activity(target).IsReused;

    private static ResultLayout LayoutOf(CampaignQueries campaign, int index) =>
        ResultLayout.Of(campaign.Graph, index, campaign.State.IsFinal());
}
