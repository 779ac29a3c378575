using Swarm.Agent.Control.Campaigns;
using Swarm.Agent.Execution.Attempts;
using Swarm.Agent.Peers;
using Swarm.Agent.Runtime;
using Swarm.Agent.Wire;
using Swarm.Core.Queries;
using Swarm.Core.Views;
using V1 = Swarm.Protocol.V1;

namespace Swarm.Agent.Control.History;

/// <summary>
/// Reads a running attempt's CPU and memory over time from the agent that holds it. Every user may read them, like the
/// figures of an attempt that has ended.
/// </summary>
internal sealed class AttemptUsageReader(
    LocalAgentInfo self, ICoreReader reader, ActivityRunner runner, GrpcPeerTransport peers, TimeProvider time)
{
    // The holder or its keeper may be frozen.
    private static readonly TimeSpan s_timeout = TimeSpan.FromSeconds(3);

    internal async Task<V1.AttemptUsageReply> ReadAsync(
        V1.AttemptUsageRequest request, CancellationToken cancellationToken)
    {
        Member? holder = await reader.QueryAsync(
            (core, _) =>
            {
                CampaignQueries campaign = CampaignSelector.Campaign(core.Queries, request.Campaign);
                int index = CampaignSelector.Activity(campaign, $"@{request.Activity}");
                request.Campaign = campaign.Graph.Id.Text;
                return campaign.Activity(index).Agent is { } agent ? core.Queries.View.Find(agent) : null;
            },
            cancellationToken);
        if (holder is null)
        {
            return new V1.AttemptUsageReply();
        }

        using CancellationTokenSource late = new(s_timeout, time);
        using CancellationTokenSource limit =
            CancellationTokenSource.CreateLinkedTokenSource(late.Token, cancellationToken);
        try
        {
            return holder.Agent == self.Agent
                ? await ReadHereAsync(request, limit.Token)
                : await peers.AttemptUsageAsync(holder.Agent, holder.Endpoint, request, limit.Token);
        }
        catch (Exception) when (late.IsCancellationRequested)
        {
            throw new SwarmException(
                ErrorCode.PeerUnreachable,
                $"agent {holder.Agent} sent no samples within {s_timeout.TotalSeconds} s; see 'swarm status'");
        }
    }

    /// <summary>The samples of an attempt on this agent's host, for clients and peers.</summary>
    internal async Task<V1.AttemptUsageReply> ReadHereAsync(
        V1.AttemptUsageRequest request, CancellationToken cancellationToken)
    {
        V1.AttemptUsageReply reply = new();
        if (CampaignId.TryParse(request.Campaign, out CampaignId campaign) && request.Attempt > 0)
        {
            (ActivityId activity, Attempt attempt) = (new(campaign, request.Activity), new(request.Attempt));
            reply.GrantedMemoryBytes = runner.GrantedTo(activity, attempt).MemoryBytes;
            reply.Samples.AddRange(
                UsageCodec.Encode(await runner.ReadSamplesAsync(activity, attempt).WaitAsync(cancellationToken)));
        }

        return reply;
    }
}
