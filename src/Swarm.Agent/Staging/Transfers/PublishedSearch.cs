using System.Threading.Channels;
using Swarm.Agent.Runtime;
using Swarm.Agent.Staging.Published;
using Swarm.Core;
using Swarm.Core.Primitives;
using Swarm.Core.Queries;
using Swarm.Core.Views;

namespace Swarm.Agent.Staging.Transfers;

/// <summary>
/// The last resort for content that nobody offers: has agents look for it among their published files. An ordinary
/// request does not, because most agents lack most content and the first look reads the archive.
/// </summary>
internal sealed class PublishedSearch(AgentId self, ICoreReader reader, IBlobSource peers, PublishedFiles own)
{
    /// <summary>Asks the agent that produced the content, or all agents if the producer is unknown.</summary>
    /// <returns>Whether an agent offers the content from now on.</returns>
    internal async Task<bool> FindAsync(Digest digest, ActivityId? producer, CancellationToken cancellationToken)
    {
        if (!reader.IsRunning)
        {
            return false;
        }

        Plan plan;
        try
        {
            plan = await reader.QueryAsync((core, now) => PlanOf(core, now, digest, producer), cancellationToken);
        }
        catch (Exception unknown) when (unknown is SwarmException or ChannelClosedException)
        {
            return false;
        }

        if (plan.LooksHere)
        {
            await own.UpdateAsync(cancellationToken);
            bool isHere = false;
            foreach (Digest one in plan.Digests)
            {
                isHere = await own.FindAsync(one, cancellationToken);
            }

            if (isHere)
            {
                return true;
            }
        }

        HolderSurvey survey = new(plan.Others, peers);
        await survey.FindAsync(plan.Digests, new HashSet<AgentId>(), _ => false, cancellationToken);
        return survey.IsHeld(digest);
    }

    private Plan PlanOf(AgentCore core, Instant now, Digest digest, ActivityId? producer)
    {
        ActivitySnapshot? made = producer is { } id ? core.Queries.Find(id.Campaign)?.Activity(id.Index) : null;
        Member[] others =
        [
            .. core.Queries.View.Members
                .Where(one => one.Agent != self && IsAsked(one.Agent) && !core.Queries.IsSuspected(one.Agent, now)),
        ];

        // A producer that has lost a long manifest must find that first.
        return new Plan(
            made?.Outputs is { Files: null } list ? [list.Digest, digest] : [digest], IsAsked(self), others);

        bool IsAsked(AgentId agent) => producer is null || made?.Agent == agent;
    }

    /// <summary>Whom to ask, and for what. The wanted digest is the last.</summary>
    private sealed record Plan(Digest[] Digests, bool LooksHere, Member[] Others);
}
