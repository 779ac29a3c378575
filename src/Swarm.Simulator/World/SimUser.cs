using Swarm.Core.Messages;
using Swarm.Core.Primitives;

namespace Swarm.Simulation.World;

/// <summary>
/// The simulated user: submits campaigns until they are in the log, and sometimes cancels one or retries one that did
/// not complete.
/// </summary>
/// <param name="world">The swarm.</param>
/// <param name="rng">Decides on cancellations and retries.</param>
/// <param name="isSteady">Whether it never cancels or retries.</param>
internal sealed class SimUser(SimWorld world, Rng rng, bool isSteady)
{
    private const long RetryMicros = 500_000;

    private readonly Dictionary<CampaignId, ActivityState> _states = [];
    private readonly HashSet<CampaignId> _ended = [];
    private readonly HashSet<CampaignId> _retried = [];
    private readonly HashSet<CampaignId> _reopened = [];
    private int _pending;

    /// <summary>How many campaigns ended and stay ended.</summary>
    internal int Ended => _states.Values.Count(state => state.IsFinal());

    /// <summary>How many campaigns were accepted.</summary>
    internal int Accepted => _states.Count;

    /// <summary>How many campaigns ended with everything done.</summary>
    internal int Completed => _states.Values.Count(state => state == ActivityState.Completed);

    /// <summary>Whether it has no pending request.</summary>
    internal bool IsDone => _pending == 0;

    /// <summary>Plans a campaign.</summary>
    internal void Plan(LogEntry.CampaignSubmitted campaign, long atMicros)
    {
        CampaignId id = campaign.Graph.Id;
        Request(atMicros, campaign, () => _states.ContainsKey(id));
        if (world.Snapshots is not null)
        {
            // A client that never got its answer submits again much later.
            world.Clock.After(atMicros + 20_000_000, () => SendOnce(campaign));
        }

        if (rng.Below(8) == 0 && !isSteady)
        {
            Cancel(id, atMicros + 1_000_000 + rng.Below(5_000_000));
        }
    }

    /// <summary>Plans to cancel a campaign that has not ended by then.</summary>
    internal void Cancel(CampaignId id, long atMicros) =>
        Request(atMicros, new LogEntry.CampaignCanceled(id, "no longer wanted"), () => _ended.Contains(id));

    /// <summary>Records a campaign's new state.</summary>
    internal void OnChanged(CampaignId campaign, ActivityState state)
    {
        _states[campaign] = state;
        if (!state.IsFinal())
        {
            if (_ended.Contains(campaign))
            {
                _reopened.Add(campaign);
            }

            return;
        }

        _ended.Add(campaign);
        if (state == ActivityState.Completed && world.Snapshots?.DrawDeletion() == true)
        {
            world.Clock.After(rng.Below(10_000_000), () => SendOnce(new LogEntry.CampaignDeleted(campaign)));
        }

        // A campaign whose program has not completed cannot be retried.
        if (state != ActivityState.Completed && !isSteady && world.Runs.Steering is null
            && rng.Below(2) == 0 && _retried.Add(campaign))
        {
            Request(
                rng.Below(3_000_000),
                new LogEntry.CampaignRetried(campaign, []),
                () => _reopened.Contains(campaign) || world.Monitor.Retention.Expired.Contains(campaign));
        }
    }

    // Repeats a request until it takes effect: the append may be lost, or the agent may fail.
    private void Request(long inMicros, LogEntry request, Func<bool> isMet)
    {
        _pending++;
        world.Clock.After(inMicros, () => Send(request, isMet));
    }

    private void Send(LogEntry request, Func<bool> isMet)
    {
        if (isMet())
        {
            _pending--;
            return;
        }

        SendOnce(request);
        world.Clock.After(RetryMicros, () => Send(request, isMet));
    }

    private void SendOnce(LogEntry request)
    {
        SimAgent[] up = [.. world.Agents.Where(agent => agent.IsUp && agent.Process!.Self != default)];
        if (up.Length > 0)
        {
            world.EventLog.Append(up[rng.Below(up.Length)], request, _ => { });
        }
    }
}
