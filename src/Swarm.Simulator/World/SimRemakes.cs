using Swarm.Core.Authorisation;
using Swarm.Core.Messages;
using Swarm.Core.Primitives;

namespace Swarm.Simulation.World;

/// <summary>
/// Retries campaigns with reports of lost results, some stale or impossible, and changes the count of copies, also
/// with replayed and unauthorised requests.
/// </summary>
internal sealed class SimRemakes(SimWorld world, Rng rng)
{
    private const long StepMicros = 1_500_000;
    private const long EndMicros = 30_000_000;
    private const int MaxReported = 4;

    /// <summary>Acts now, and again after a while.</summary>
    internal void Step()
    {
        SimAgent[] up = [.. world.Agents.Where(agent => agent.IsUp && agent.Process!.Self != default)];
        if (up.Length > 0)
        {
            world.EventLog.Append(up[rng.Below(up.Length)], (LogEntry?)Retry() ?? Change(), _ => { });
        }

        if (world.Clock.Now < EndMicros)
        {
            world.Clock.After(StepMicros, Step);
        }
    }

    private LogEntry.CampaignRetried? Retry()
    {
        KeyValuePair<ActivityId, Attempt>[] results = [.. world.Monitor.Remakes.Results];
        if (results.Length == 0 || rng.Below(3) == 0)
        {
            return null;
        }

        CampaignId campaign = results[rng.Below(results.Length)].Key.Campaign;
        results = [.. results.Where(result => result.Key.Campaign == campaign)];
        LostOutput[] lost =
        [
            .. from _ in Enumerable.Range(0, 1 + (int)rng.Below(MaxReported))
               let result = results[rng.Below(results.Length)]
               select new LostOutput(
                   result.Key.Index + (rng.Below(8) == 0 ? 1 : 0),
                   rng.Below(4) == 0 ? result.Value.Next : result.Value,
                   IsDenied: false),
        ];

        // It names no activity that exists, so only the lost results are retried.
        return new LogEntry.CampaignRetried(campaign, [int.MaxValue]) { Lost = lost };
    }

    private LogEntry.CopiesChanged Change() => new((int)rng.Below(ActivitySpec.MaxCopies + 3))
    {
        Requester = new Requester(
            rng.Below(4) == 0 ? new CampaignOwner("user", []) : CampaignOwner.Local,
            1 + (rng.Below(4) == 0 ? rng.Below(1 + world.Clock.Now) : world.Clock.Now)),
    };
}
