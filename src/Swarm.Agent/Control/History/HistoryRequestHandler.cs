using Swarm.Agent.Control.Campaigns;
using Swarm.Agent.Peers;
using Swarm.Agent.Runtime;
using Swarm.Core.Authorisation;
using Swarm.Core.Messages;
using Swarm.Core.Queries;
using Swarm.Core.Views;
using V1 = Swarm.Protocol.V1;

namespace Swarm.Agent.Control.History;

/// <summary>Answers requests for the history of a campaign, of an assignment and of the swarm.</summary>
internal sealed class HistoryRequestHandler(
    LocalAgentInfo self, ICoreReader reader, CampaignWatch watch, SwarmJournal journal, GrpcPeerTransport peers)
{
    private const int MaxChanges = 32_768;

    /// <summary>Returns the next page of activities, or of changes once the caller has all activities.</summary>
    internal async Task<V1.TraceReply> ReadTraceAsync(
        V1.TraceRequest request, CampaignOwner caller, CancellationToken cancellationToken)
    {
        (CampaignGraph graph, V1.TraceReply reply) = await reader.QueryAsync(
            (core, now) =>
            {
                CampaignQueries campaign = CampaignSelector.Campaign(core.Queries, request.Campaign);
                bool isLastPage = request.FromActivity >= campaign.Graph.Activities.Count
                    && campaign.LastChange - request.AfterChange <= MaxChanges;
                return (campaign.Graph, new V1.TraceReply
                {
                    Summary = SummaryMapper.WithRemote(campaign.Header, core.Queries, now),
                    NowMicros = core.Queries.EstimateBrokerMicros(now),
                    HasMessages = CampaignAccess.Has(caller, campaign),
                    IsFromPegasus = PegasusTerms.ApplyTo(campaign.Graph),
                    CanceledFigures = watch.CanceledFiguresOf(campaign.Graph.Id),
                    Excused = { isLastPage ? campaign.Excused : [] },
                    ProgramFailure =
                        campaign.RootCause < 0 && CampaignAccess.Has(caller, campaign) ? campaign.RootCauseMessage : "",
                });
            },
            cancellationToken);
        reply.Definition = request.WithDefinition && reply.HasMessages ? DefinitionEncoder.Of(graph) : null;
        if (request.FromActivity < graph.Activities.Count)
        {
            reply.Activities = TraceEncoder.Activities(graph, Math.Max(0, request.FromActivity));
            return reply;
        }

        long after = Math.Max(0, request.AfterChange);
        IReadOnlyList<CampaignChange> changes =
            watch.Slice(graph.Id, after, (int)Math.Clamp(reply.Summary.LastChange - after, 0, MaxChanges));
        (long, long)[] sizeBytes = changes.Count == 0 ? [] : await reader.QueryAsync(
            (core, _) =>
            {
                CampaignQueries campaign = CampaignSelector.Campaign(core.Queries, graph.Id.Text);
                return changes.Select(change => change.Activity < 0 ? default : (
                    campaign.InputBytes(change.Activity),
                    change.State == ActivityState.Completed ? campaign.OutputBytes(change.Activity) : 0)).ToArray();
            },
            cancellationToken);
        reply.Changes = TraceEncoder.Changes(
            [.. changes.Select(change => TraceEncoder.WithoutSecrets(change, graph))], sizeBytes, reply.HasMessages);
        return reply;
    }

    internal async Task<V1.SwarmHistoryReply> ReadSwarmHistoryAsync(CancellationToken cancellationToken) =>
        journal.Read(await reader.QueryAsync((core, now) => core.Queries.EstimateBrokerMicros(now), cancellationToken));

    /// <summary>Returns the decision that assigned an attempt, with the bids that its proposer had.</summary>
    internal async Task<V1.AssignmentReply> ShowAssignmentAsync(
        V1.AssignmentRequest request, CancellationToken cancellationToken)
    {
        (ActivityId activity, MemberView view) = await reader.QueryAsync(
            (core, _) =>
            {
                CampaignQueries campaign = CampaignSelector.Campaign(core.Queries, request.Campaign);
                int index = CampaignSelector.Activity(campaign, request.Activity);
                return (new ActivityId(campaign.Graph.Id, index), core.Queries.View);
            },
            cancellationToken);
        V1.AssignmentReply reply = new();
        if (watch.HistoryOf(activity).LastOrDefault(change => change.State == ActivityState.Assigned
                && (request.Attempt == 0 || change.Attempt.Number == request.Attempt))
            is not { Agent: { } winner } assigned)
        {
            return reply;
        }

        reply.Attempt = assigned.Attempt.Number;
        reply.Agent = winner.Text;
        reply.Decision = journal.FindDecision(activity, assigned.Attempt, winner);
        if (reply.Decision is not null && view.Find(AgentId.Parse(reply.Decision.Author)) is { } proposer)
        {
            V1.BidsRequest bids =
                new() { CampaignId = activity.Campaign.Text, Activity = activity.Index, Attempt = reply.Attempt };
            try
            {
                reply.Bids.AddRange((proposer.Agent == self.Agent
                    ? await ReadBidsAsync(bids, cancellationToken)
                    : await peers.BidsAsync(proposer.Agent, proposer.Endpoint, bids, cancellationToken)).Bids);
            }
            catch (SwarmException)
            {
                // The proposer is unreachable or too old to keep bids; the certificate is still worth showing.
            }
        }

        return reply;
    }

    /// <summary>Returns the bids that this agent had as the proposer of an attempt.</summary>
    internal Task<V1.BidsReply> ReadBidsAsync(V1.BidsRequest request, CancellationToken cancellationToken) =>
        reader.QueryAsync(
            (core, _) => new V1.BidsReply
            {
                Bids =
                {
                    (CampaignId.TryParse(request.CampaignId, out CampaignId campaign)
                        ? core.Queries.BidsFor(new ActivityId(campaign, request.Activity), new Attempt(request.Attempt))
                        : []).Select(Encode),
                },
            },
            cancellationToken);

    private static V1.RecordedBid Encode(RecordedBid bid) => new()
    {
        Agent = bid.Bidder.Text,
        BudgetMilliCores = bid.BudgetMilliCores,
        MoveMicros = bid.Item.MoveMicros,
        RunMicros = bid.Item.RunMicros,
        ShipMicros = bid.Item.ShipMicros,
    };
}
