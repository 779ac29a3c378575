using Swarm.Agent.Control.Campaigns;
using Swarm.Agent.Execution.Attempts;
using Swarm.Agent.Execution.Context;
using Swarm.Agent.Platform;
using Swarm.Agent.Runtime;
using Swarm.Agent.Storage.Workspaces;
using Swarm.Core.Messages;
using Swarm.Core.Queries;

namespace Swarm.Agent.Hosting;

/// <summary>
/// Settles the attempts of an earlier process that the log closed before the snapshot that this one starts from. The
/// core handles those that it sees closed.
/// </summary>
internal sealed class LeftoverAttempts(
    AgentFolders folders, ICoreReader reader, CampaignWatch watch, ActivityRunner runner)
{
    private readonly List<(ActivityId Activity, Attempt Attempt)> _closed = [];

    /// <summary>
    /// Finds them, and cancels their batch jobs if those are obsolete. Called before any later entry is applied.
    /// </summary>
    internal async Task FindAsync(CancellationToken cancellationToken)
    {
        string[] workspaces = [.. folders.Workspaces];
        foreach (string folder in workspaces.Where(one => PublishItem.IsIn(one) || SavedJobHandle.IsIn(one)))
        {
            if (AgentFolders.AttemptOf(folder) is (ActivityId activity, Attempt attempt)
                && await reader.QueryAsync((core, _) => IsClosed(core.Queries, activity, attempt), cancellationToken))
            {
                _closed.Add((activity, attempt));
            }
        }
    }

    /// <summary>
    /// Publishes or discards their outputs. Called at the end of the replay, which may have reopened some.
    /// </summary>
    internal async Task SettleAsync(CancellationToken cancellationToken)
    {
        foreach ((ActivityId activity, Attempt attempt) in _closed)
        {
            await reader.QueryAsync(
                (core, _) =>
                {
                    bool isAccepted = Find(core.Queries, activity) is { State: ActivityState.Completed } found
                        && watch.RunOf(activity, found.Attempt) == attempt;
                    (isAccepted ? runner.Publish : (Action<ActivityId, Attempt>)runner.Discard)(activity, attempt);
                    return isAccepted;
                },
                cancellationToken);
        }

        _closed.Clear();
    }

    private static ActivitySnapshot? Find(CoreQueries queries, ActivityId activity) =>
        queries.Find(activity.Campaign) is { } campaign && activity.Index < campaign.Graph.Activities.Count
            ? campaign.Activity(activity.Index) : null;

    private bool IsClosed(CoreQueries queries, ActivityId activity, Attempt attempt)
    {
        if (Find(queries, activity) is not { } found)
        {
            return false;
        }

        foreach (CampaignChange change in watch.HistoryOf(activity))
        {
            runner.OnChange(change);
        }

        return (attempt < found.Attempt || found.State.IsFinal()) && !queries.MayGoOn(activity, attempt);
    }
}
