using Swarm.Core.Authorisation;
using Swarm.Core.Primitives;
using Swarm.Core.Queries;

namespace Swarm.Agent.Control.Campaigns;

/// <summary>Checks that the swarm can honor what a campaign asks for, before the campaign is accepted.</summary>
internal static class CampaignPreconditions
{
    private const int MaxNamed = 10;

    /// <exception cref="SwarmException">It cannot; the message names the remedy.</exception>
    internal static void Require(CampaignGraph graph, CampaignOwner owner, CoreQueries reading)
    {
        if (FailureLimit.FindProblem(graph.Settings) is { } problem)
        {
            throw new CampaignInvalidException([problem]);
        }

        // An agent of the previous release would send such results to another site.
        if (reading.Protocol < ProtocolVersion.KeptResults && (graph.Settings.KeepsResults
            || graph.Latest.Any(activity => activity.WithBodies().Any(one => one.ReleasesOutputs))))
        {
            throw NeedsUpgrade(reading, "keeping results at the site");
        }

        if (reading.Protocol < ProtocolVersion.Instruments
            && graph.Latest.Any(activity => activity.WithBodies().Any(one => one.Instrument is not null)))
        {
            throw NeedsUpgrade(reading, "an instrument");
        }

        if (reading.Protocol < ProtocolVersion.Services && graph.Latest.Any(activity => activity.Service is not null))
        {
            throw NeedsUpgrade(reading, "a service");
        }

        if (reading.Protocol < ProtocolVersion.SeenResults
            && (graph.Settings.Continues is not null || graph.Latest.Any(activity => activity
                is not { Horizon: 0, Awaited.Count: 0, RunsEachTime: false, IsCleanUp: false })))
        {
            throw NeedsUpgrade(reading, "a program that has a set-up or continues after an edit");
        }

        RequireKeepers(graph, owner, reading);
        WatchedFolderCheck.Require(graph, owner, reading);
        if (graph.Settings.ResumeFrom is { } id)
        {
            RequireResumable(id, owner, reading);
        }
    }

    /// <exception cref="SwarmException">The campaign does not exist, or is another user's.</exception>
    internal static void RequireResumable(CampaignId id, CampaignOwner owner, CoreQueries reading)
    {
        CampaignQueries earlier = reading.Find(id) ?? throw new SwarmException(
            ErrorCode.UnknownCampaign, $"there is no campaign {id} to resume; 'swarm campaign list' shows the ids");
        if (earlier.Owner.Name != owner.Name)
        {
            throw new SwarmException(
                ErrorCode.NotAllowed,
                $"campaign {id} belongs to {earlier.Owner}, and only your own results can be reused: "
                + "resume one of your campaigns, or leave out --resume");
        }
    }

    private static SwarmException NeedsUpgrade(CoreQueries reading, string feature)
    {
        const int Needed = ProtocolVersion.Latest;
        AgentId[] older =
            [.. reading.View.Members.Select(member => member.Agent).Where(agent => reading.ProtocolOf(agent) < Needed)];
        return new SwarmException(
            older.Length == 0 ? ErrorCode.NotReady : ErrorCode.PeerRefused,
            $"the swarm uses protocol {reading.Protocol}, and protocol {Needed} is needed for {feature}: "
            + (older.Length == 0
                ? "it is activated once every joining agent supports it, so try again soon"
                : $"upgrade {string.Join(", ", older.Take(MaxNamed))}, or remove 'agreement.maxProtocol' there"));
    }

    private static void RequireKeepers(CampaignGraph graph, CampaignOwner owner, CoreQueries reading)
    {
        if (graph.Latest.SelectMany(activity => activity.WithBodies()).MaxBy(one => one.Copies)
            is not { Copies: > 0 and var copies } most)
        {
            return;
        }

        int keepers = reading.View.Members.Concat(Unplaceable.Absent(reading))
            .Count(member => member.Capabilities.Allow.Names(owner));
        if (copies > Math.Max(1, keepers))
        {
            throw new SwarmException(
                ErrorCode.CampaignInvalid,
                $"'{Printable.Of(most.Name, 60)}' asks for {copies} copies, but only "
                + $"{keepers} of the agents can keep results of {owner}: ask for fewer copies, "
                + "or start more agents (a --local run has only one)");
        }
    }
}
