using Swarm.Model;
using Swarm.Sdk;

namespace Swarm.Cli.Campaign;

/// <summary>Recognizes the events of a waiting activity's further tries, until one runs or ends differently.</summary>
internal sealed class RepeatedTries
{
    private readonly Dictionary<string, string> _awaited = new(StringComparer.Ordinal);

    /// <summary>Takes the next event, and returns whether it is worth a line.</summary>
    internal bool IsNews(CampaignEvent change)
    {
        if (change.Activity is not { } activity)
        {
            return true;
        }

        if (change.State is ActivityState.Queued or ActivityState.Assigned or ActivityState.StagingIn)
        {
            return !_awaited.ContainsKey(activity);
        }

        _awaited.Remove(activity, out string? before);
        if (change.State != ActivityState.Created || change.Facts.Wait?.Awaited is not { } subject)
        {
            return true;
        }

        _awaited[activity] = subject;
        return subject != before;
    }
}
