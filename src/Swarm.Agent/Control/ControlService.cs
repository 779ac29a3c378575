using Grpc.Core;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Swarm.Agent.Control.Administration;
using Swarm.Agent.Control.Campaigns;
using Swarm.Agent.Control.Data;
using Swarm.Agent.Control.Health;
using Swarm.Agent.Control.History;
using Swarm.Agent.Control.Receipts;
using Swarm.Agent.Rpc;
using Swarm.Agent.Security.Trust;
using Swarm.Core.Authorisation;
using Swarm.Protocol.Rpc;
using V1 = Swarm.Protocol.V1;

namespace Swarm.Agent.Control;

/// <summary>
/// The control API (proto/swarm/v1/control.proto). Each method identifies the caller and delegates to a handler.
/// </summary>
internal sealed class ControlService(
    CampaignRequestHandler campaigns,
    ActivityRequestHandler activities,
    LeftoverRequestHandler leftovers,
    DataRequestHandler data,
    MissingResultHandler missing,
    AgentRequestHandler agents,
    SwarmHealth health,
    MemberRequestHandler members,
    PolicyRequestHandler policy,
    CopiesRequestHandler copies,
    InvitationRequestHandler invitations,
    RetirementHandler retirement,
    WorkerRequestHandler workers,
    WorkerGroupRequestHandler groups,
    TriggerRequestHandler triggers,
    SiteRequestHandler sites,
    OverlayRequestHandler overlay,
    ActivityListing listing,
    ApprovalRequestHandler approvals,
    ProgramRequestHandler programs,
    HistoryRequestHandler history,
    AttemptUsageReader usage,
    PoolRequestHandler pool,
    TrustRequestHandler trust,
    DeletionRequestHandler deletions,
    RetentionRequestHandler retention,
    LostRequestHandler lost,
    ReadBarrier barrier,
    ControlAuthenticator callers) : V1.Control.ControlBase
{
    /// <summary>Maps the control API, and reflection and health for the same callers.</summary>
    internal void Map(IEndpointRouteBuilder endpoints)
    {
        endpoints.MapGrpcService<ControlService>().RequireCaller(callers.Admit, agents.Count);
        endpoints.MapGrpcHealthChecksService().RequireCaller(callers.Admit);

        // A group, because reflection is two services (v1 and v1alpha) and the result covers only one of them.
        RouteGroupBuilder reflection = endpoints.MapGroup("");
        reflection.MapGrpcReflectionService();
        reflection.RequireCaller(callers.Admit);
    }

    /// <summary>Why the agent cannot accept campaigns now; null when it can.</summary>
    internal Task<string?> GetNotServingReasonAsync(CancellationToken cancellationToken) =>
        agents.GetNotServingReasonAsync(cancellationToken);

    public override Task<V1.PutReply> Put(IAsyncStreamReader<V1.PutChunk> requestStream, ServerCallContext context) =>
        HandleAsync(context, (caller, token) => data.PutAsync(requestStream.ReadAllAsync(token), caller, token));

    public override Task<V1.SubmitReply> Submit(V1.SubmitRequest request, ServerCallContext context) =>
        ReplayAsync(context, (caller, token) => campaigns.SubmitAsync(request, caller, token));

    public override Task<V1.PlanReply> Plan(V1.SubmitRequest request, ServerCallContext context) =>
        ReplayAsync(context, (caller, token) => campaigns.PlanAsync(request, caller, token));

    public override Task<V1.AppendReply> Append(V1.AppendRequest request, ServerCallContext context) =>
        ReplayAsync(
            context,
            (caller, token) => programs.AppendAsync(request, caller, context.GetHttpContext().Program(), token));

    public override Task ReadProgram(
        V1.ProgramRequest request, IServerStreamWriter<V1.ProgramPage> responseStream, ServerCallContext context) =>
        SelectAsync(context, new(request.Campaign, id => request.Campaign = id), async (caller, token) =>
        {
            await foreach (V1.ProgramPage page in programs.ReadAsync(request, caller, token))
            {
                await responseStream.WriteAsync(page, token);
            }

            return true;
        });

    public override Task<V1.ListCampaignsReply> ListCampaigns(
        V1.ListCampaignsRequest request, ServerCallContext context) =>
        CatchUpAsync(context, (caller, token) => campaigns.ListAsync(request, caller, token));

    public override Task<V1.ShowCampaignReply> ShowCampaign(
        V1.ShowCampaignRequest request, ServerCallContext context) =>
        SelectAsync(
            context,
            new(request.Campaign, id => request.Campaign = id),
            (caller, token) => campaigns.ShowAsync(request, caller, token));

    public override Task WatchCampaign(
        V1.WatchCampaignRequest request,
        IServerStreamWriter<V1.CampaignChange> responseStream,
        ServerCallContext context) =>
        SelectAsync(context, new(request.Campaign, id => request.Campaign = id), async (caller, token) =>
        {
            await responseStream.WriteInBurstsAsync(campaigns.WatchAsync(request, caller, token), token);
            return true;
        });

    public override Task<V1.CancelCampaignReply> CancelCampaign(
        V1.CancelCampaignRequest request, ServerCallContext context) =>
        SelectAsync(
            context,
            new(request.Campaign, id => request.Campaign = id) { IsChanged = true },
            (caller, token) => campaigns.CancelAsync(request, caller, token));

    public override Task<V1.CancelActivitiesReply> CancelActivities(
        V1.CancelActivitiesRequest request, ServerCallContext context) =>
        SelectAsync(
            context,
            new(request.Campaign, id => request.Campaign = id) { IsChanged = true },
            (caller, token) => campaigns.CancelActivitiesAsync(request, caller, token));

    public override Task<V1.DecideApprovalReply> DecideApproval(
        V1.DecideApprovalRequest request, ServerCallContext context) =>
        SelectAsync(
            context,
            new(request.Campaign, id => request.Campaign = id) { IsChanged = true },
            (caller, token) => approvals.DecideAsync(request, caller, token));

    public override Task<V1.RetryCampaignReply> RetryCampaign(
        V1.RetryCampaignRequest request, ServerCallContext context) =>
        SelectAsync(
            context,
            new(request.Campaign, id => request.Campaign = id) { IsChanged = true },
            (caller, token) => campaigns.RetryAsync(request, caller, context.GetHttpContext().Program(), token));

    public override Task<V1.ListActivitiesReply> ListActivities(
        V1.ListActivitiesRequest request, ServerCallContext context) =>
        SelectAsync(
            context,
            new(request.Campaign, id => request.Campaign = id),
            (caller, token) => listing.ListAsync(request, caller, token));

    public override Task<V1.ActivityReply> ShowActivity(V1.ActivityRequest request, ServerCallContext context) =>
        SelectAsync(
            context,
            new(request.Campaign, id => request.Campaign = id),
            (caller, token) => activities.ShowAsync(request, caller, token));

    public override Task<V1.ExplainReply> ExplainActivity(V1.ActivityRequest request, ServerCallContext context) =>
        SelectAsync(
            context,
            new(request.Campaign, id => request.Campaign = id),
            (caller, token) => activities.ExplainAsync(request, caller, token));

    public override Task ActivityLogs(
        V1.LogsRequest request, IServerStreamWriter<V1.LogChunk> responseStream, ServerCallContext context) =>
        StreamAsync(
            context,
            new(request.Campaign, id => request.Campaign = id),
            responseStream,
            (caller, token) => activities.LogsAsync(request, caller, token));

    public override Task Fetch(
        V1.FetchRequest request, IServerStreamWriter<V1.FetchChunk> responseStream, ServerCallContext context) =>
        StreamAsync(
            context,
            CampaignField.InReference(request.Reference, resolved => request.Reference = resolved),
            responseStream,
            (caller, token) =>
            {
                ProgramAccess.RequireData(context.GetHttpContext(), request.Reference, request.ListedBy);
                return data.FetchAsync(request, caller, token);
            });

    public override Task<V1.FetchBatchReply> FetchBatch(V1.FetchBatchRequest request, ServerCallContext context) =>
        ReplayAsync(context, (caller, token) => Task.FromResult(data.FetchBatch(request, caller, token)));

    public override Task<V1.LocateReply> Locate(V1.LocateRequest request, ServerCallContext context) =>
        SelectAsync(
            context,
            CampaignField.InReference(request.Reference, resolved => request.Reference = resolved),
            (caller, token) =>
            {
                ProgramAccess.RequireData(context.GetHttpContext(), request.Reference);
                return data.LocateAsync(request, caller, token);
            });

    public override Task<V1.MissingResultsReply> FindMissingResults(
        V1.MissingResultsRequest request, ServerCallContext context) =>
        SelectAsync(
            context,
            new(request.Campaign, id => request.Campaign = id),
            (caller, token) => missing.FindAsync(request, caller, token));

    public override Task<V1.TransfersReply> Transfers(V1.TransfersRequest request, ServerCallContext context) =>
        SelectAsync(
            context,
            request.Campaign.Length == 0 ? null : new(request.Campaign, id => request.Campaign = id),
            (_, token) => data.TransfersAsync(request, token));

    public override Task<V1.TraceReply> ReadTrace(V1.TraceRequest request, ServerCallContext context) =>
        SelectAsync(
            context,
            new(request.Campaign, id => request.Campaign = id),
            (caller, token) => history.ReadTraceAsync(request, caller, token));

    public override Task<V1.AssignmentReply> ShowAssignment(V1.AssignmentRequest request, ServerCallContext context) =>
        SelectAsync(
            context,
            new(request.Campaign, id => request.Campaign = id),
            (_, token) => history.ShowAssignmentAsync(request, token));

    public override Task<V1.AttemptUsageReply> ReadAttemptUsage(
        V1.AttemptUsageRequest request, ServerCallContext context) =>
        SelectAsync(
            context, new(request.Campaign, id => request.Campaign = id), (_, token) => usage.ReadAsync(request, token));

    public override Task<V1.SwarmHistoryReply> SwarmHistory(
        V1.SwarmHistoryRequest request, ServerCallContext context) =>
        ReplayAsync(context, (_, token) => history.ReadSwarmHistoryAsync(token));

    public override Task<V1.PredictionsReply> ReadPredictions(
        V1.PredictionsRequest request, ServerCallContext context) =>
        SelectAsync(
            context,
            new(request.Campaign, id => request.Campaign = id),
            (_, token) => activities.PredictAsync(request, token));

    public override Task ReadAttempt(
        V1.AttemptRequest request, IServerStreamWriter<V1.AttemptPage> responseStream, ServerCallContext context) =>
        StreamAsync(
            context,
            new(request.Campaign, id => request.Campaign = id),
            responseStream,
            (caller, token) => activities.ReadAttemptAsync(request, caller, token));

    public override Task ReadLeftovers(
        V1.LeftoversRequest request, IServerStreamWriter<V1.LeftoverChunk> responseStream, ServerCallContext context) =>
        StreamAsync(
            context,
            new(request.Campaign, id => request.Campaign = id),
            responseStream,
            (caller, token) => leftovers.ReadAsync(request, caller, token));

    public override Task ReadProvenance(
        V1.ProvenanceRequest request,
        IServerStreamWriter<V1.ProvenancePage> responseStream,
        ServerCallContext context) =>
        StreamAsync(
            context,
            request.Reference.Length == 0 && request.Campaign.Length > 0
                ? new(request.Campaign, id => request.Campaign = id)
                : CampaignField.InReference(request.Reference, resolved => request.Reference = resolved)
                    ?? CampaignField.None,
            responseStream,
            (caller, token) => activities.ReadProvenanceAsync(request, caller, token));

    public override Task<V1.AgentStatusReply> AgentStatus(V1.AgentStatusRequest request, ServerCallContext context) =>
        HandleAsync(context, (_, token) =>
            agents.StatusAsync(request.Brief || context.GetHttpContext().Program() is not null, token));

    public override Task<V1.SwarmHealthReply> SwarmHealth(V1.SwarmHealthRequest request, ServerCallContext context) =>
        HandleAsync(context, (caller, token) => health.AnswerAsync(request, caller, token));

    public override Task<V1.ListAgentsReply> ListAgents(V1.ListAgentsRequest request, ServerCallContext context) =>
        ReplayAsync(context, (_, token) => agents.ListAsync(request, token));

    public override Task<V1.ShowOverlayReply> ShowOverlay(V1.ShowOverlayRequest request, ServerCallContext context) =>
        HandleAsync(context, (_, token) => overlay.ShowAsync(request, token));

    public override Task<V1.DrainReply> Drain(V1.DrainRequest request, ServerCallContext context) =>
        ManageAsync(context, affectsSwarm: false, token => agents.DrainAsync(request, token));

    public override Task Retire(
        V1.RetireRequest request, IServerStreamWriter<V1.RetireProgress> responseStream, ServerCallContext context) =>
        OperateAsync(context, affectsSwarm: false, async token =>
        {
            await responseStream.WriteAllAsync(retirement.RetireAsync(token), token);
            return true;
        });

    public override Task<V1.CopiesReply> Copies(V1.CopiesRequest request, ServerCallContext context) =>
        request.Count == 0
            ? CatchUpAsync(context, (_, token) => copies.ShowAsync(token))
            : OperateAsync(context, affectsSwarm: true, token => copies.SetAsync(request, token));

    public override Task<V1.ListWorkersReply> ListWorkers(V1.ListWorkersRequest request, ServerCallContext context) =>
        HandleAsync(context, (caller, _) => Task.FromResult(
            workers.List(caller.IsInGroup(CampaignOwner.Operators) || context.GetHttpContext().IsLocal())));

    public override Task<V1.WorkerTokenReply> WorkerToken(V1.WorkerTokenRequest request, ServerCallContext context) =>
        ManageAsync(context, affectsSwarm: false, token => workers.TokenAsync(request, token));

    public override Task<V1.ChangeWorkerGroupReply> ChangeWorkerGroup(
        V1.ChangeWorkerGroupRequest request, ServerCallContext context) => ManageAsync(
        context, affectsSwarm: false, token => groups.ChangeAsync(request, context.GetHttpContext().IsLocal(), token));

    public override Task<V1.StopReply> Stop(V1.StopRequest request, ServerCallContext context) =>
        ManageAsync(context, affectsSwarm: false, token => agents.StopAsync(request, token));

    public override Task<V1.RestartReply> Restart(V1.RestartRequest request, ServerCallContext context) =>
        ManageAsync(context, affectsSwarm: false, agents.RestartAsync);

    public override Task<V1.PoolStatusReply> PoolStatus(V1.PoolStatusRequest request, ServerCallContext context) =>
        HandleAsync(context, (_, token) => pool.StatusAsync(token));

    public override Task<V1.ReplicaSet> ChangeReplicas(V1.ChangeReplicasRequest request, ServerCallContext context) =>
        ManageAsync(context, affectsSwarm: true, token => pool.ChangeAsync(request, token));

    public override Task<V1.KeepInvitationReply> KeepInvitation(
        V1.KeepInvitationRequest request, ServerCallContext context) =>
        ManageAsync(context, affectsSwarm: true, token => invitations.KeepAsync(request, token));

    public override Task<V1.GrantDelegationReply> GrantDelegation(
        V1.GrantDelegationRequest request, ServerCallContext context) =>
        ManageAsync(context, affectsSwarm: true, token => pool.GrantAsync(request, token));

    public override Task<V1.ExchangeTrustReply> ExchangeTrust(
        V1.ExchangeTrustRequest request, ServerCallContext context) =>
        HandleAsync(context, (_, token) => trust.ExchangeAsync(request, token));

    public override Task Backup(
        V1.BackupRequest request, IServerStreamWriter<V1.BackupChunk> responseStream, ServerCallContext context) =>
        ManageAsync(context, affectsSwarm: true, async token =>
        {
            await responseStream.WriteAllAsync(pool.BackupAsync(token), token);
            return true;
        });

    public override Task<V1.RestoreReply> Restore(
        IAsyncStreamReader<V1.BackupChunk> requestStream, ServerCallContext context) =>
        ManageAsync(context, affectsSwarm: true, token => pool.RestoreAsync(requestStream.ReadAllAsync(token), token));

    public override Task<V1.StableCheckpoint> TakeCheckpoint(
        V1.TakeCheckpointRequest request, ServerCallContext context) =>
        OperateAsync(context, affectsSwarm: true, pool.TakeSnapshotAsync);

    public override Task<V1.DeleteCampaignReply> DeleteCampaign(
        V1.DeleteCampaignRequest request, ServerCallContext context) =>
        SelectAsync(
            context,
            new(request.Campaign, id => request.Campaign = id) { IsChanged = true },
            (caller, token) => deletions.DeleteAsync(request, caller, token));

    public override Task<V1.ListFinishedReply> ListFinished(
        V1.ListFinishedRequest request, ServerCallContext context) =>
        CatchUpAsync(context, (caller, token) => retention.ListAsync(request, caller, token));

    public override Task<V1.CampaignSummary> PinCampaign(V1.PinCampaignRequest request, ServerCallContext context) =>
        SelectAsync(
            context,
            new(request.Campaign, id => request.Campaign = id) { IsChanged = true },
            (caller, token) => retention.PinAsync(request, caller, token));

    public override Task<V1.RetentionReply> Retention(V1.RetentionRequest request, ServerCallContext context) =>
        request.Limits is null
            ? CatchUpAsync(context, (_, token) => retention.ShowAsync(token))
            : OperateAsync(context, affectsSwarm: true, token => retention.SetAsync(request, token));

    public override Task<V1.CollectGarbageReply> CollectGarbage(
        V1.CollectGarbageRequest request, ServerCallContext context) =>
        ReplayAsync(context, (_, token) => deletions.CollectAsync(request, token));

    public override Task<V1.LostReply> LostSubmissions(V1.LostRequest request, ServerCallContext context) =>
        CatchUpAsync(context, (_, token) => lost.HandleAsync(request, token));

    public override Task<V1.EvictReply> Evict(V1.EvictRequest request, ServerCallContext context) =>
        OperateAsync(context, affectsSwarm: true, token => members.EvictAsync(request, token));

    public override Task<V1.PardonReply> Pardon(V1.PardonRequest request, ServerCallContext context) =>
        OperateAsync(context, affectsSwarm: true, token => members.PardonAsync(request, token));

    public override Task<V1.PolicyStatus> ShowPolicy(V1.ShowPolicyRequest request, ServerCallContext context) =>
        CatchUpAsync(context, (_, token) => policy.ShowAsync(token));

    public override Task<V1.PolicyStatus> SetPolicy(V1.SetPolicyRequest request, ServerCallContext context) =>
        OperateAsync(context, affectsSwarm: true, token => policy.SetAsync(request, token));

    public override Task<V1.AddTriggerReply> AddTrigger(V1.AddTriggerRequest request, ServerCallContext context) =>
        CatchUpAsync(context, (caller, token) => triggers.AddAsync(request, caller, token));

    public override Task<V1.ListTriggersReply> ListTriggers(
        V1.ListTriggersRequest request, ServerCallContext context) =>
        CatchUpAsync(context, (caller, token) => request.FailedOf.Length > 0
            ? triggers.ListFailedAsync(request, caller, token) : triggers.ListAsync(caller, token));

    public override Task<V1.TriggerEntry> OrderTrigger(V1.OrderTriggerRequest request, ServerCallContext context) =>
        CatchUpAsync(context, (caller, token) => triggers.ChangeAsync(request, caller, token));

    public override Task<V1.OrderSiteReply> OrderSite(V1.OrderSiteRequest request, ServerCallContext context) =>
        OperateAsync(context, affectsSwarm: true, token => sites.ChangeAsync(request, token));

    public override Task<V1.ListSitesReply> ListSites(V1.ListSitesRequest request, ServerCallContext context) =>
        CatchUpAsync(context, (_, token) => sites.ListAsync(token));

    public override Task<V1.ListPluginsReply> ListPlugins(V1.ListPluginsRequest request, ServerCallContext context) =>
        HandleAsync(context, (_, token) => agents.PluginsAsync(request, token));

    // For operators only, and only once the log is replayed.
    private Task<T> OperateAsync<T>(
        ServerCallContext context, bool affectsSwarm, Func<CancellationToken, Task<T>> handle) =>
        ManageAsync(context, affectsSwarm, async token =>
            await barrier.HasReplayedAsync(token) ? await handle(token) : throw ControlErrors.Starting());

    // For operators only: changes the agent's process, its files or the log's servers, also while the log is down.
    private Task<T> ManageAsync<T>(
        ServerCallContext context, bool affectsSwarm, Func<CancellationToken, Task<T>> handle) =>
        HandleAsync(context, (caller, token) =>
        {
            ControlAuthenticator.RequireOperator(context.GetHttpContext(), caller, affectsSwarm);
            return handle(token);
        });

    private Task<bool> StreamAsync<T>(
        ServerCallContext context,
        CampaignField? campaign,
        IServerStreamWriter<T> responses,
        Func<CampaignOwner, CancellationToken, IAsyncEnumerable<T>> handle) =>
        SelectAsync(context, campaign, async (caller, token) =>
        {
            await responses.WriteAllAsync(handle(caller, token), token);
            return true;
        });

    // For requests that are answered from the log, of which a starting agent may have read nothing.
    private Task<T> ReplayAsync<T>(ServerCallContext context, Func<CampaignOwner, CancellationToken, Task<T>> handle) =>
        HandleAsync(context, async (caller, token) =>
            await barrier.HasReplayedAsync(token) ? await handle(caller, token) : throw ControlErrors.Starting());

    // For requests about what another agent may have accepted a moment ago.
    private Task<T> CatchUpAsync<T>(
        ServerCallContext context, Func<CampaignOwner, CancellationToken, Task<T>> handle) =>
        SelectAsync(context, CampaignField.None, handle);

    // The same, and the handler gets the id of the campaign that this caller means by 'last' or by a name.
    private Task<T> SelectAsync<T>(
        ServerCallContext context, CampaignField? campaign, Func<CampaignOwner, CancellationToken, Task<T>> handle) =>
        ReplayAsync(context, async (caller, token) =>
        {
            if (campaign is not null)
            {
                ProgramAccess.RequireCampaign(context.GetHttpContext(), campaign.Selector);
            }

            bool isOutdated = campaign is not null && !await barrier.WaitAsync(campaign.Selector, token);
            if (isOutdated)
            {
                context.GetHttpContext().Response.Headers[Protocol.WireProtocol.OutdatedHeader] = "1";
            }

            if (campaign is not null && !ReferenceEquals(campaign, CampaignField.None))
            {
                (string selector, string? fallback) = await barrier.ResolveAsync(campaign.Selector, caller, token);
                campaign.Replace(selector);
                if (fallback is not null && campaign.IsChanged)
                {
                    throw CampaignFallback.RefusalOf(fallback);
                }

                if (fallback is not null)
                {
                    context.GetHttpContext().Response.Headers[CampaignFallback.Header] =
                        CampaignFallback.Encode(fallback);
                }
            }

            try
            {
                return await handle(caller, token);
            }
            catch (SwarmException unknown)
                when (unknown.Code == ErrorCode.UnknownCampaign && lost.ErrorFor(campaign?.Selector) is { } cause)
            {
                throw cause;
            }
            catch (SwarmException unknown) when (unknown.Code == ErrorCode.UnknownCampaign && isOutdated)
            {
                throw new SwarmException(
                    unknown.Code,
                    $"this agent does not reach the log or is behind it, so ask another too: {unknown.Message}",
                    unknown);
            }
        });

    private async Task<T> HandleAsync<T>(
        ServerCallContext context, Func<CampaignOwner, CancellationToken, Task<T>> handle)
    {
        HttpContext call = context.GetHttpContext();
        using CertificateMonitor.Registration? session = callers.Watch(call, context.CancellationToken);
        try
        {
            return await handle(callers.Identify(call), session?.Token ?? context.CancellationToken);
        }
        catch (OperationCanceledException) when (session?.Reason is { } revoked)
        {
            throw ControlErrors.ToGrpc(new SwarmException(ErrorCode.NotAllowed, revoked));
        }
        catch (SwarmException refusal)
        {
            callers.LogDenial(call, refusal);
            throw ControlErrors.ToGrpc(refusal);
        }
        catch (FormatException bad)
        {
            throw ControlErrors.ToGrpc(
                new SwarmException(ErrorCode.BadReference, $"the request is malformed: {bad.Message}", bad));
        }
    }
}
