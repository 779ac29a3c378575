using Swarm.Model;
using Swarm.Sdk;

namespace Swarm.Cli.Campaign;

/// <summary>Recognizes the events of short calls that go well. Their lines would bury what a program prints.</summary>
internal sealed class RoutineEvents
{
    private readonly HashSet<string> _running = new(StringComparer.Ordinal);
    private readonly Dictionary<string, int> _givenBack = new(StringComparer.Ordinal);
    private string _warning = "";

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

        if (change is { Facts.Cause: StatusCause.GivenBack, Code: ErrorCode.None })
        {
            _givenBack[activity] = _givenBack.GetValueOrDefault(activity) + 1;
            return true;
        }

        // The summary lists all calls that have a warning.
        bool isNews = change.Message != "" && (change.State != ActivityState.Completed || change.Message != _warning);
        _warning = isNews && change.State == ActivityState.Completed ? change.Message : _warning;
        return !_running.Remove(activity) && !isNews && change.Attempt <= 1 + _givenBack.GetValueOrDefault(activity)
            && (change.State == ActivityState.Completed || !change.State.IsFinal());
    }
}
