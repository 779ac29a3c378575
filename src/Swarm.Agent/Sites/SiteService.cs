using Grpc.Core;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Swarm.Agent.Peers.Contracts;
using Swarm.Agent.Rpc;
using Swarm.Agent.Runtime;
using Swarm.Agent.Security.Certificates;
using Swarm.Agent.Security.Sites;
using Swarm.Agent.Security.Tls;
using Swarm.Agent.Sites.Context;
using Swarm.Agent.Sites.Transport;
using Swarm.Agent.Wire;
using Swarm.Core.Messages;
using Swarm.Core.State.Sites;
using Swarm.Protocol;
using V1 = Swarm.Protocol.V1;

namespace Swarm.Agent.Sites;

/// <summary>
/// The gRPC service for the gateways of other sites (proto/swarm/v1/site.proto). Their certificates are valid for
/// nothing else.
/// </summary>
internal sealed class SiteService(SiteContext agent, SiteSessions sessions) : V1.Site.SiteBase, IDisposable
{
    private static readonly TimeSpan s_farewell = TimeSpan.FromSeconds(2);

    private readonly CancellationTokenSource _stopping = new();

    /// <summary>Registers the routes. The service must be registered as a singleton.</summary>
    internal static void Map(IEndpointRouteBuilder endpoints) =>
        endpoints.MapGrpcService<SiteService>().RequireCaller(Admit);

    /// <summary>Ends the connections that it has accepted.</summary>
    internal Task StopAsync() => _stopping.CancelAsync();

    public override Task<V1.SiteIdentity> Identify(V1.SiteIdentifyRequest request, ServerCallContext context) =>
        HandleAsync(async () =>
        {
            await RequireInvitedAsync(context, ModelCodec.Decode(request.Pin));
            return new V1.SiteIdentity { Trust = agent.Identity.Credentials.Trust.Text };
        });

    public override Task<V1.SiteIdentity> Join(V1.SiteJoinRequest request, ServerCallContext context) =>
        HandleAsync(async () =>
        {
            Digest secret = ModelCodec.Decode(request.Secret);
            Digest pin = Digest.Of(secret.ToArray());
            if (await RequireInvitedAsync(context, pin))
            {
                return new V1.SiteIdentity();
            }

            SiteTrust trust =
                (request.Trust.Length <= SiteCodec.MaxSummaryBytes ? SiteAuthority.Describe(request.Trust) : null)
                ?? throw new FormatException("its trust list is invalid or too large");
            Require(agent.Authority.Authenticate(ConnectionOf(context), trust));
            WriteOutcome outcome = await agent.Log.AppendAsync(
                new LogEntry.SiteJoined(SiteOf(context), secret, trust), context.CancellationToken);
            if (!await RequireInvitedAsync(context, pin))
            {
                throw outcome is WriteOutcome.Ignored ignored
                    ? new SwarmException(ErrorCode.PeerRefused, $"its log has ignored the link: {ignored.Reason}")
                    : new SwarmException(ErrorCode.PeerUnreachable, "its log has not taken the link: try again");
            }

            return new V1.SiteIdentity();
        });

    public override Task Exchange(
        IAsyncStreamReader<V1.SiteMessage> requestStream,
        IServerStreamWriter<V1.SiteMessage> responseStream,
        ServerCallContext context) => HandleAsync(async () =>
        {
            using CancellationTokenSource either =
                CancellationTokenSource.CreateLinkedTokenSource(context.CancellationToken, _stopping.Token);
            if (await FindAsync(context) is not ({ Dials: false } link, _, _))
            {
                await SiteErrors.OnStreamAsync(
                    () => responseStream.WriteAsync(new() { Unlinked = true }, either.Token));
                await Task.Delay(s_farewell, agent.Time, either.Token);
                return true;
            }

            CertificateVerdict caller = Require(agent.Authority.Authenticate(ConnectionOf(context), link.Trust));
            ReceiveLimit.Lift(context.GetHttpContext());
            using SiteChannel channel = new(requestStream, responseStream, agent.Time);
            CalledTransport transport = new(channel, agent.Time, either.Token);
            using SiteSession session = new(agent, link, channel, transport, () => caller, either.Token);
            throw new SwarmException(ErrorCode.PeerUnreachable, SiteSession.Describe(await sessions.RunAsync(session)));
        });

    public override Task Read(
        V1.SiteRead request, IServerStreamWriter<V1.SiteChunk> responseStream, ServerCallContext context) =>
        HandleAsync(async () =>
        {
            SiteSession session = await SessionOfAsync(context);
            using CancellationTokenSource either =
                CancellationTokenSource.CreateLinkedTokenSource(context.CancellationToken, session.Closed);
            try
            {
                await session.Server.ServeAsync(
                    request,
                    chunk => SiteErrors.OnStreamAsync(() => responseStream.WriteAsync(chunk, either.Token)),
                    either.Token);
            }
            catch (Exception bug) when (SiteErrors.IsBug(bug) && !either.IsCancellationRequested)
            {
                sessions.Fail(bug);
                throw;
            }

            return true;
        });

    public override Task<V1.SiteChunk> Deliver(
        IAsyncStreamReader<V1.SiteChunk> requestStream, ServerCallContext context) =>
        HandleAsync(async () =>
        {
            await ((CalledTransport)(await SessionOfAsync(context)).Transport)
                .DeliverAsync(requestStream, context.CancellationToken);
            return new V1.SiteChunk();
        });

    public void Dispose() => _stopping.Dispose();

    private static Status? Admit(HttpContext context)
    {
        ConnectionAuthState? connection = ConnectionAuthState.In(context.ConnectionItems());
        connection?.HasRequests = true;
        return connection is { Presented.Count: > 0 }
            && SiteNames.IsValid(context.Request.Headers[SiteDialer.SiteHeader])
            ? null : CallerAuthenticator.Refuse("the caller presented no certificate, or named no site");
    }

    private static string SiteOf(ServerCallContext context) =>
        context.GetHttpContext().Request.Headers[SiteDialer.SiteHeader]!;

    private static ConnectionAuthState? ConnectionOf(ServerCallContext context) =>
        ConnectionAuthState.In(context.GetHttpContext().ConnectionItems());

    private static CertificateVerdict Require(CertificateVerdict caller) => caller.Reason is null ? caller
        : throw new SwarmException(
            ErrorCode.PeerRefused,
            $"the caller is not a valid agent of the site that it names; {SiteDialer.RotationRemedy}");

    private static async Task<T> HandleAsync<T>(Func<Task<T>> handle)
    {
        try
        {
            return await handle();
        }
        catch (SwarmException refusal)
        {
            throw PeerErrors.Refusal(StatusCode.FailedPrecondition, refusal.Code, refusal.Message);
        }
        catch (FormatException bad)
        {
            throw PeerErrors.Refusal(StatusCode.InvalidArgument, ErrorCode.PeerRefused, bad.Message);
        }
        catch (Exception broken) when (broken is not RpcException && SiteErrors.IsOfConnection(broken))
        {
            throw PeerErrors.Refusal(StatusCode.Aborted, ErrorCode.PeerUnreachable, "the connection has ended");
        }
    }

    private Task<(SiteLink? Link, SiteInvitation? Invitation, long Micros)> FindAsync(ServerCallContext context)
    {
        string site = SiteOf(context);
        return agent.Log.QueryAsync(
            core => core.IsWorking
                ? (core.Queries.Sites.Find(site),
                    core.Queries.Sites.Invitations.FirstOrDefault(one => one.Site == site),
                    Math.Max(core.Queries.BrokerMicros, agent.Time.GetUtcNow().ToUnixTimeMilliseconds() * 1000))
                : throw new SwarmException(ErrorCode.NotReady, "the agent is still starting"),
            context.CancellationToken);
    }

    // Returns whether the caller is linked already, as when its first attempt failed after it had used the secret.
    private async Task<bool> RequireInvitedAsync(ServerCallContext context, Digest pin)
    {
        (SiteLink? link, SiteInvitation? invitation, long micros) = await FindAsync(context);
        bool isLinked = link is { Dials: false }
            && agent.Authority.Authenticate(ConnectionOf(context), link.Trust).Reason is null;
        return isLinked || (invitation?.Pin == pin && micros < invitation.ExpiresMicros)
            ? isLinked : throw new SwarmException(
                ErrorCode.PeerRefused,
                "it has no such invitation. If that was used, has expired or was withdrawn, ask for a new token; if it "
                + "came from another site, give that site's address with --address");
    }

    private async Task<SiteSession> SessionOfAsync(ServerCallContext context)
    {
        if (sessions.Find(SiteOf(context)) is not { Transport: CalledTransport } session)
        {
            throw new SwarmException(ErrorCode.PeerUnreachable, "this agent is not the gateway of that site");
        }

        SiteTrust trust =
            await agent.Log.QueryAsync(session.Reader.Link, (_, link, _) => link.Trust, context.CancellationToken);
        Require(agent.Authority.Authenticate(ConnectionOf(context), trust));
        ReceiveLimit.Lift(context.GetHttpContext());
        return session;
    }
}
