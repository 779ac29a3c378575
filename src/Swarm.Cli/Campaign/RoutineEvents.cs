using Swarm.Model;
using Swarm.Sdk;

namespace Swarm.Cli.Campaign;

/// <summary>Recognizes the events of short calls that go well. Their lines would bury what a program prints.</summary>
internal sealed class RoutineEvents
{
    private readonly HashSet<string> _running = new(StringComparer.Ordinal);

    /// <summary>Takes the next event, and returns whether it is one of them.</summary>
    internal bool Has(CampaignEvent change)
    {
        if (change.Activity is not { } activity)
        {
            return false;
        }

        if (change.State == ActivityState.Running)
        {
            _running.Add(activity);
            return false;
        }

        return !_running.Remove(activity) && change is { Message: "", Attempt: <= 1 }
            && (change.State == ActivityState.Completed || !change.State.IsFinal());
    }
}
