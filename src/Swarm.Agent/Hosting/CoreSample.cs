using Swarm.Core;
using Swarm.Core.Primitives;
using Swarm.Core.Queries;

namespace Swarm.Agent.Hosting;

/// <summary>The core's figures at one moment, for gauges that are read on other threads.</summary>
internal sealed record CoreSample
{
    internal bool IsMember { get; private init; }

    internal bool IsDraining { get; private init; }

    internal long AppliedSequence { get; private init; }

    internal int Members { get; private init; }

    internal int Suspected { get; private init; }

    internal int Running { get; private init; }

    internal int Waiting { get; private init; }

    internal int ActiveCampaigns { get; private init; }

    internal long Queued { get; private init; }

    internal long EarlyMessagesDropped { get; private init; }

    internal Resources Used { get; private init; } = new(0);

    internal static CoreSample Of(AgentCore core, Instant now)
    {
        CoreQueries queries = core.Queries;
        CampaignQueries[] active =
            [.. queries.Campaigns.Select(id => queries.Find(id)!).Where(one => !one.State.IsFinal())];
        return new CoreSample
        {
            IsMember = core.IsWorking,
            IsDraining = core.IsDraining,
            AppliedSequence = (long)queries.AppliedSequence,
            Members = queries.View.Members.Count,
            Suspected = queries.View.Members.Count(
                member => member.Agent != core.Self.Agent && queries.IsSuspected(member.Agent, now)),
            Running = queries.Running,
            Waiting = queries.Queued,
            ActiveCampaigns = active.Length,
            Queued = active.Sum(campaign => (long)campaign.Count(ActivityState.Queued)),
            EarlyMessagesDropped = core.EarlyMessagesDropped,
            Used = queries.Used,
        };
    }
}
