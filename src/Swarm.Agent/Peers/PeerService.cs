using Google.Protobuf;
using Grpc.Core;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.Logging;
using Swarm.Agent.Peers.Blobs;
using Swarm.Agent.Peers.Contracts;
using Swarm.Agent.Peers.Enrolment;
using Swarm.Agent.Peers.Links;
using Swarm.Agent.Peers.Routing;
using Swarm.Agent.Rpc;
using Swarm.Agent.Security.Certificates;
using Swarm.Agent.Security.Tls;
using Swarm.Agent.Staging.Transfers;
using Swarm.Protocol;
using Swarm.Protocol.V1;
using CopySet = Swarm.Agent.Storage.Content.CopySet;
using Digest = Swarm.Model.Digest;
using ErrorCode = Swarm.Model.ErrorCode;

namespace Swarm.Agent.Peers;

/// <summary>
/// The gRPC service for other agents, which are identified by their certificates. Unauthenticated callers can only
/// enrol.
/// </summary>
internal sealed class PeerService : Peer.PeerBase
{
    private const int ChunkBytes = 256 * 1024;

    private readonly PeerIdentity _identity;
    private readonly PeerHandlers _handlers;
    private readonly CallerAuthenticator _callers;
    private readonly EnrolmentService _enrolment;
    private readonly PeerHandshakeHandler _handshake;
    private readonly LinkService _links;

    internal PeerService(
        PeerIdentity identity,
        PeerHandlers handlers,
        RouteTable routes,
        ILogger<PeerService> log,
        TimeProvider time)
    {
        _identity = identity;
        _handlers = handlers;
        _callers = new CallerAuthenticator(identity.Credentials, log);
        _enrolment = new EnrolmentService(identity, _callers, log, time);
        _handshake = new PeerHandshakeHandler(identity, handlers, log);
        _links = new LinkService(
            identity.Credentials.Callers, _callers, _handshake, new PeerInbox(handlers.Receive, log), routes, log);
    }

    /// <summary>How many messages of peers could not be read.</summary>
    internal long Malformed => _links.Malformed;

    /// <summary>Serves an incoming link.</summary>
    internal Task LinkAsync(ConnectionContext connection) => _links.ServeAsync(connection);

    /// <summary>Registers the routes. The service must be registered as a singleton.</summary>
    internal void Map(IEndpointRouteBuilder endpoints)
    {
        new BlobService(_handlers, _callers).Map(endpoints);
        endpoints.MapGrpcService<PeerService>().RequireCaller(Authorize);
    }

    public override Task<HelloReply> Hello(HelloRequest request, ServerCallContext context) =>
        _enrolment.HelloAsync(request, context);

    public override Task<TrustList> Trust(TrustList request, ServerCallContext context) =>
        _enrolment.TrustAsync(request, context);

    public override Task<EnrolReply> Enrol(EnrolRequest request, ServerCallContext context) =>
        _enrolment.EnrolAsync(request, context);

    public override Task<EnrolReply> Renew(RenewRequest request, ServerCallContext context) =>
        _enrolment.RenewAsync(request, context);

    public override Task<EnterReply> Enter(EnterRequest request, ServerCallContext context)
    {
        HttpContext call = context.GetHttpContext();
        return _handshake.EnterAsync(request, CallerOf(call), call.CallerAddress(), context.CancellationToken);
    }

    public override Task Small(
        SmallRequest request, IServerStreamWriter<SmallReply> responseStream, ServerCallContext context) =>
        responseStream.WriteAllAsync(SmallAsync(request, context), context.CancellationToken);

    public override Task<KeepReply> Keep(KeepRequest request, ServerCallContext context) => KeepAsync(request, context);

    public override async Task<HoldsReply> Holds(HoldsRequest request, ServerCallContext context)
    {
        Digest[] digests = ParseOrRefuse(() => request.Digests.Count <= HolderSurvey.MaxBatchSize
            ? request.Digests.Select(ModelCodec.Decode).ToArray()
            : throw new FormatException($"at most {HolderSurvey.MaxBatchSize} blobs may be named at once"));
        return new HoldsReply { IsHeld = { await _handlers.Holds(digests, context.CancellationToken) } };
    }

    public override async Task<KeepReply> KeepCopies(Protocol.V1.CopySet request, ServerCallContext context)
    {
        try
        {
            await _handlers.KeepCopies(ParseOrRefuse(() => CopySetCodec.Read(request)), context.CancellationToken);
            return new KeepReply();
        }
        catch (SwarmException refusal)
        {
            throw PeerErrors.Refusal(StatusCode.Aborted, refusal.Code, refusal.Message);
        }
    }

    public override Task<HoldsReply> HoldsCopies(HoldsCopiesRequest request, ServerCallContext context)
    {
        CopySet[] sets = ParseOrRefuse(() => request.Sets.Count <= HolderSurvey.MaxBatchSize
            ? request.Sets.Select(CopySetCodec.Read).ToArray()
            : throw new FormatException($"at most {HolderSurvey.MaxBatchSize} copy sets may be named at once"));
        return Task.FromResult(new HoldsReply { IsHeld = { sets.Select(_handlers.HoldsCopies) } });
    }

    public override Task Logs(
        PeerLogsRequest request, IServerStreamWriter<LogChunk> responseStream, ServerCallContext context) =>
        responseStream.WriteAllAsync(LogsAsync(request, context), context.CancellationToken);

    public override Task Leftovers(
        PeerLogsRequest request, IServerStreamWriter<LeftoverChunk> responseStream, ServerCallContext context) =>
        responseStream.WriteAllAsync(
            _handlers.OpenLeftovers(ParseOrRefuse(() => PeerLogs.Read(request)), context.CancellationToken),
            context.CancellationToken);

    public override Task<BidsReply> Bids(BidsRequest request, ServerCallContext context) =>
        _handlers.ReadBids(request, context.CancellationToken);

    public override Task<HostUsage> Usage(UsageRequest request, ServerCallContext context) =>
        _handlers.MeasureUsage(context.CancellationToken);

    public override Task<AttemptUsageReply> AttemptUsage(AttemptUsageRequest request, ServerCallContext context) =>
        _handlers.ReadAttemptUsage(request, context.CancellationToken);

    public override Task<SwarmHealthReply> HostHealth(SwarmHealthRequest request, ServerCallContext context) =>
        _handlers.CheckHealth(context.CancellationToken);

    public override Task<CollectGarbageReply.Types.Agent> Collect(
        CollectGarbageRequest request, ServerCallContext context) =>
        _handlers.Collect(request, context.CancellationToken);

    public override Task<LostReply> LostSubmissions(LostRequest request, ServerCallContext context) =>
        _handlers.ServeLost(request, context.CancellationToken);

    public override async Task<SiteImportReply> Import(SiteImportRequest request, ServerCallContext context)
    {
        try
        {
            return await _handlers.Import(request, context.CancellationToken);
        }
        catch (SwarmException refusal)
        {
            throw PeerErrors.Refusal(StatusCode.Aborted, refusal.Code, refusal.Message);
        }
        catch (FormatException bad)
        {
            throw PeerErrors.Refusal(StatusCode.InvalidArgument, ErrorCode.BadReference, bad.Message);
        }
    }

    public override Task<CandidacyReply> Candidacy(CandidacyRequest request, ServerCallContext context) =>
        _handlers.DescribeCandidacy(context.CancellationToken);

    public override async Task Backup(
        BackupRequest request, IServerStreamWriter<BackupChunk> responseStream, ServerCallContext context)
    {
        try
        {
            AgentId caller = CallerAuthenticator.AgentOf(CallerOf(context.GetHttpContext()));
            await responseStream.WriteAllAsync(
                _handlers.ServeBackup(caller, context.CancellationToken), context.CancellationToken);
        }
        catch (SwarmException refusal)
        {
            throw PeerErrors.Refusal(StatusCode.Aborted, refusal.Code, refusal.Message);
        }
    }

    private Status? Authorize(HttpContext call)
    {
        ConnectionAuthState.In(call.ConnectionItems())?.HasRequests = true;
        return EnrolmentService.AllowsAnonymous(call.MethodPath())
            || _callers.TryAuthenticate(call, PrincipalKind.Agent, out _, out string? refusal)
            ? null
            : CallerAuthenticator.Refuse(refusal);
    }

    private CertificateVerdict CallerOf(HttpContext call) =>
        _callers.TryAuthenticate(call, PrincipalKind.Agent, out CertificateVerdict? caller, out string? refusal)
            ? caller
            : throw new RpcException(CallerAuthenticator.Refuse(refusal));

    // Reads synchronously: for files this small, switching threads costs more than the read.
    private async IAsyncEnumerable<SmallReply> SmallAsync(SmallRequest request, ServerCallContext call)
    {
        Digest[] digests = ParseOrRefuse(() => request.Digests.Count <= SmallBlobFetcher.MaxBatchSize
            ? request.Digests.Select(ModelCodec.Decode).ToArray()
            : throw new FormatException($"at most {SmallBlobFetcher.MaxBatchSize} blobs may be requested at once"));
        SmallReply reply = new();
        long sizeBytes = 0;
        foreach (Stream content in _handlers.OpenSmall(digests))
        {
            using (content)
            {
                if (content.Length > SmallBlobFetcher.MaxBatchedBytes)
                {
                    continue;
                }

                byte[] bytes = new byte[content.Length];
                content.ReadExactly(bytes);
                reply.Contents.Add(UnsafeByteOperations.UnsafeWrap(bytes));
                reply.ModeMasks.Add((content as ServedStream)?.ModeMask ?? 0);
                sizeBytes += bytes.Length;
            }

            call.CancellationToken.ThrowIfCancellationRequested();
            if (sizeBytes > ChunkBytes - SmallBlobFetcher.MaxBytes)
            {
                yield return reply;
                (reply, sizeBytes) = (new SmallReply(), 0);
            }
        }

        yield return reply;
    }

    private async Task<KeepReply> KeepAsync(KeepRequest request, ServerCallContext call)
    {
        Digest digest = ParseOrRefuse(() => request.SizeBytes >= 0
            ? ModelCodec.Decode(request.Digest)
            : throw new FormatException("the length must not be negative"));
        try
        {
            await _handlers.StoreReplica(digest, request.SizeBytes, call.CancellationToken);
            return new KeepReply();
        }
        catch (SwarmException refusal)
        {
            StatusCode status = refusal.Code == ErrorCode.DiskFull
                ? StatusCode.ResourceExhausted : StatusCode.Aborted;
            throw PeerErrors.Refusal(status, refusal.Code, refusal.Message);
        }
    }

    private async IAsyncEnumerable<LogChunk> LogsAsync(PeerLogsRequest request, ServerCallContext call)
    {
        PeerLogQuery query = ParseOrRefuse(() => PeerLogs.Read(request));
        IAsyncEnumerable<TaskOutputChunk> pieces = _handlers.OpenLogs(query, call.CancellationToken)
            ?? throw PeerErrors.Refusal(
                StatusCode.NotFound,
                ErrorCode.UnknownActivity,
                $"activity {query.Activity} did not run on {_identity.Self}, or its output is no longer stored");
        await foreach (TaskOutputChunk piece in pieces.WithCancellation(call.CancellationToken))
        {
            yield return PeerLogs.Write(piece);
        }
    }

    private static T ParseOrRefuse<T>(Func<T> read)
    {
        try
        {
            return read();
        }
        catch (FormatException e)
        {
            throw PeerErrors.Refusal(StatusCode.InvalidArgument, ErrorCode.BadReference, e.Message);
        }
    }
}
