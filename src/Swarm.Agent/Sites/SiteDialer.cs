using Grpc.Core;
using Swarm.Agent.Configuration;
using Swarm.Agent.Peers.Contracts;
using Swarm.Agent.Peers.Enrolment;
using Swarm.Agent.Security.Sites;
using Swarm.Agent.Security.Tls;
using Swarm.Agent.Sites.Context;
using Swarm.Agent.Sites.Transport;
using Swarm.Core.Messages;
using Swarm.Core.State.Sites;
using Swarm.Protocol;
using Swarm.Protocol.Rpc;
using V1 = Swarm.Protocol.V1;

namespace Swarm.Agent.Sites;

/// <summary>Opens connections to the sites whose invitation this one used.</summary>
internal sealed class SiteDialer(SiteContext context, SiteSessions sessions, AgentOptions agent)
{
    /// <summary>The metadata in which a caller names its site.</summary>
    internal const string SiteHeader = "swarm-site";

    /// <summary>What to do if a site no longer knows the other's authority.</summary>
    internal const string RotationRemedy = "if its CA key was rotated while the link was down, run 'swarm site unlink' "
        + "at both sites and link them again";

    private static readonly TimeSpan s_connectTimeout = TimeSpan.FromSeconds(4);
    private static readonly TimeSpan s_joinTimeout = TimeSpan.FromSeconds(20);

    /// <summary>Uses an invitation at the first of its addresses that answers.</summary>
    /// <returns>The inviting site's trust list.</returns>
    /// <exception cref="SwarmException">No address answers as that site, or it refuses.</exception>
    internal async Task<SiteTrust> JoinAsync(SiteRequest link, Digest secret, CancellationToken cancellationToken)
    {
        try
        {
            return await SeedRound.AskAsync(
                link.Addresses, address => JoinAsync(address, link, secret, cancellationToken));
        }
        catch (SwarmException failure) when (SeedRound.IsTransient(failure))
        {
            throw new SwarmException(
                ErrorCode.PeerUnreachable,
                $"site {link.Site} cannot be reached: {failure.Message}. Give another address with --address, or let "
                + "that site use an invitation of this one if only it can open connections",
                failure);
        }
    }

    /// <summary>Runs one connection until it ends.</summary>
    /// <returns>Whether this agent became the gateway.</returns>
    internal async Task<bool> ConnectAsync(SiteLink link, string own, string address, CancellationToken stopping)
    {
        ServerCertificateValidator validator =
            ServerCertificateValidator.OfMember(context.Authority.StoreOf(link.Trust), null);

        // Data has its own TCP connection, so that it cannot hold up the heartbeats.
        using AgentChannel messages = Open(address, validator);
        using AgentChannel data = Open(address, validator);
        Metadata headers = new() { { SiteHeader, own } };
        using AsyncDuplexStreamingCall<V1.SiteMessage, V1.SiteMessage> call =
            new V1.Site.SiteClient(messages.Invoker).Exchange(headers, cancellationToken: stopping);
        using SiteChannel channel = new(call.ResponseStream, call.RequestStream, context.Time);
        CallingTransport transport = new(new V1.Site.SiteClient(data.Invoker), headers);
        using SiteSession session = new(context, link, channel, transport, () => validator.Result, stopping);
        Exception cause = await sessions.RunAsync(session);
        sessions.SetProblem(link.Site, $"{address}: {Reword(validator.Refusal) ?? SiteSession.Describe(cause)}");
        return session.HasConnected;
    }

    // The validator's remedy is meant for an agent of this site.
    private static string? Reword(string? refusal) => refusal?.Split("this swarm's authority") is [var start, _, ..]
        ? $"{start}an authority known for that site; check that the site's own agent runs at this address, and not "
            + $"another swarm's; or, {RotationRemedy}"
        : refusal;

    private async Task<SiteTrust> JoinAsync(
        string address, SiteRequest link, Digest secret, CancellationToken cancellationToken)
    {
        CallOptions options = new(
            new Metadata { { SiteHeader, link.OwnName } }, AgentChannel.DeadlineIn(s_joinTimeout), cancellationToken);
        try
        {
            // The secret is only sent to an agent of the authority that the token names.
            using AgentChannel unverified = Open(address, ServerCertificateValidator.PinFirst());
            V1.SiteIdentity identity = await new V1.Site.SiteClient(unverified.Invoker)
                .IdentifyAsync(new() { Pin = ModelCodec.Encode(Digest.Of(secret.ToArray())) }, options);
            SiteTrust trust = SiteAuthority.Describe(identity.Trust) is { } given && given.Authority == link.Pin
                ? given : throw new RejectedServerException(
                    $"the agent at {address} does not belong to the authority in the token: ask for a new token");
            using AgentChannel verified =
                Open(address, ServerCertificateValidator.OfMember(context.Authority.StoreOf(trust), null));
            await new V1.Site.SiteClient(verified.Invoker).JoinAsync(
                new() { Secret = ModelCodec.Encode(secret), Trust = context.Identity.Credentials.Trust.Text }, options);
            return trust;
        }
        catch (RpcException failure)
        {
            throw PeerErrors.Explain(address, failure);
        }
    }

    private AgentChannel Open(string address, ServerCertificateValidator validator) => new(
        PeerAddress.Of(address),
        new AgentChannelOptions
        {
            ConnectTimeout = s_connectTimeout,
            Connect = token => agent.Peers.Dialer.OpenAsync(PeerAddress.Of(address), token),
            Certificate = context.Identity.Credentials.Context,
            ValidateServer = validator.Accepts,
            AdjustTls = OfflineChain.Apply,
        });
}
