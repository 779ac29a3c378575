using Microsoft.Extensions.Logging.Abstractions;
using Swarm.Agent.Configuration;
using Swarm.Agent.Security.Ca;
using Swarm.Agent.Security.Certificates;
using Swarm.Agent.Security.Identity;
using Swarm.Agent.Security.Trust;

namespace Swarm.Agent.Peers.Enrolment;

/// <summary>
/// Enrols an agent or user with a token: generates a key locally, sends a signing request to the token's issuer and
/// stores the certificate.
/// </summary>
public static class HostEnrolment
{
    private const int MaxTries = 3;

    private static readonly TimeSpan s_firstLimit = TimeSpan.FromSeconds(20);
    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(200);

    /// <summary>Decodes a token's public fields.</summary>
    /// <exception cref="FormatException">It is malformed or truncated.</exception>
    public static TokenInfo Read(string token)
    {
        EnrolmentToken read = Invitation.Read(token)?.Token ?? EnrolmentToken.Parse(token);
        return new TokenInfo(read.Kind, read.Name, read.Place);
    }

    /// <summary>The user whose certificate a folder holds; null if there is none.</summary>
    public static string? UserIn(string folder)
    {
        IdentityFolder user = IdentityFolder.OfUser(folder);
        return user.Exists && user.Principal() is { Kind: PrincipalKind.User } who ? who.Name : null;
    }

    /// <summary>Whether a text is an invitation, and not a plain token.</summary>
    /// <exception cref="FormatException">It is one, but malformed or truncated.</exception>
    public static bool IsInvitation(string text) => Invitation.Read(text) is not null;

    /// <summary>Whether a text may be the first lines of an invitation that a terminal or a mail has wrapped.</summary>
    public static bool IsPartialInvitation(string text) => Invitation.IsPartial(text);

    /// <summary>Whether an agent has a certificate.</summary>
    public static bool IsEnrolled(string stateFolder) => IdentityFolder.OfAgent(stateFolder).Exists;

    /// <summary>Whether an agent would look for other members at its start, and not found a swarm.</summary>
    public static bool HasSeeds(string stateFolder) => new SeedFile(stateFolder).Read().Count > 0;

    /// <summary>Enrols with a token or an invitation.</summary>
    /// <exception cref="FormatException">The token is malformed.</exception>
    /// <exception cref="SwarmException">The token is invalid, or its issuer is unreachable.</exception>
    public static async Task<EnrolmentReport> JoinAsync(
        HostEnrolmentRequest request, TimeProvider time, CancellationToken cancellationToken)
    {
        Invitation? invitation = Invitation.Read(request.Token);
        EnrolmentToken token = invitation?.Token ?? EnrolmentToken.Parse(request.Token);
        string? member = request.Address is null ? null
            : !token.IsFolder ? HostPort.Parse(request.Address, "--address").ToString()
            : throw new FormatException("The token is redeemed in the CA's folder, on its host: omit --address.");
        IdentityFolder folder = token.Kind == PrincipalKind.User
            ? IdentityFolder.OfUser(request.Folder) : IdentityFolder.OfAgent(request.Folder);
        RequireSameSwarm(folder, token, time);
        if (token.Kind == PrincipalKind.User && UserIn(request.Folder) is { } present && present != request.Name)
        {
            throw new SwarmException(
                ErrorCode.PeerRefused,
                $"'{request.Folder}' belongs to user {present}: name another folder for {request.Name} (--state, or "
                + "--to with 'swarm ca user'), and point XDG_DATA_HOME at it to use it, or remove this one");
        }

        using EnrolmentKeys keys = new(folder, token.Kind == PrincipalKind.Issuer, NullLogger.Instance, time);
        EnrolmentResult enrolled =
            await RequestAsync(token, member, request.Peers, keys.Request(request.Name), time, cancellationToken);
        InvitationParcel? parcel = invitation?.Open(enrolled.Parcel);
        CertificateVerdict verdict =
            parcel is null ? keys.Save(enrolled, token.Authority) : keys.Save(enrolled, token, parcel);
        SaveSeed(token, member ?? token.Place, request.Folder);
        return new EnrolmentReport(
            token.Kind,
            request.Name,
            SignedTrust.Parse(enrolled.Trust).Bundle.Title,
            folder.Folder,
            verdict.Chain[0].NotAfter,
            token.Place)
        {
            Check = parcel?.Check,
        };
    }

    private static async Task<EnrolmentResult> RequestAsync(
        EnrolmentToken token,
        string? member,
        PeerOptions? configured,
        EnrolmentRequest request,
        TimeProvider time,
        CancellationToken cancellationToken)
    {
        if (!token.IsFolder)
        {
            PeerOptions peers = configured ?? PeerOptions.FromVariables(Environment.GetEnvironmentVariable);

            // Either host may be overloaded. The same key may redeem a token again.
            for (int tries = 1; ; tries++)
            {
                try
                {
                    peers = peers with { IntroductionLimit = s_firstLimit * tries };
                    using EnrolmentClient caller = member is null ? new(token.Place, peers, time)
                        : await FindIssuerAsync(token, member, peers, time, cancellationToken);
                    return await caller.EnrolAsync(token, request, cancellationToken);
                }
                catch (SwarmException slow) when (slow.Code == ErrorCode.PeerUnreachable && tries < MaxTries)
                {
                    await Task.Delay(s_pause, time, cancellationToken);
                }
                catch (SwarmException down) when (down.Code == ErrorCode.PeerUnreachable && member is null)
                {
                    throw new SwarmException(
                        down.Code,
                        $"{down.Message}; correct its 'advertise', or name any member that this host reaches with "
                        + "--address",
                        down);
                }
            }
        }

        using AuthorityFolder authority = AuthorityFolder.Open(token.Place, NullLogger.Instance, time);
        using CertificateIssuer issuer = authority.OpenIssuer();
        return await issuer.EnrolAsync(token.Secret, request, cancellationToken);
    }

    // Asks the member itself, and then through it each member that advertises the token's address.
    private static async Task<EnrolmentClient> FindIssuerAsync(
        EnrolmentToken token, string member, PeerOptions peers, TimeProvider time, CancellationToken cancellationToken)
    {
        for (int index = -1; index <= byte.MaxValue; index++)
        {
            EnrolmentClient? client =
                index < 0 ? new(member, peers, time) : new(token.Place, peers, time, member, (byte)index);
            try
            {
                if (await client.IsIssuerAsync(token, cancellationToken))
                {
                    (EnrolmentClient issuer, client) = (client, null);
                    return issuer;
                }
            }
            finally
            {
                client?.Dispose();
            }
        }

        throw new SwarmException(
            ErrorCode.PeerRefused, $"the agent at {member} does not lead to the token's issuer: use another member");
    }

    // The agent that this host has reached is a member of the swarm, so save it as a seed.
    private static void SaveSeed(EnrolmentToken token, string member, string stateFolder)
    {
        SeedFile seeds = new(stateFolder);
        if (token is { IsFolder: false, Kind: not PrincipalKind.User })
        {
            seeds.Write([.. seeds.Read(), member]);
        }
    }

    private static void RequireSameSwarm(IdentityFolder folder, EnrolmentToken token, TimeProvider time)
    {
        if (!folder.Exists)
        {
            return;
        }

        TrustBundle present = TrustStore.Load(folder.TrustFile, NullLogger.Instance, time).Bundle;
        if (!present.Roots.Any(root => TrustBundle.FingerprintOf(root) == token.Authority))
        {
            throw new SwarmException(
                ErrorCode.PeerRefused,
                $"'{folder.Folder}' belongs to the swarm {Printable.Of(present.Title, 60)}, but the token is for "
                + "another swarm or a new authority: move that folder away, or keep both apart with --state for an "
                + "agent, and with XDG_DATA_HOME for a user");
        }
    }
}
