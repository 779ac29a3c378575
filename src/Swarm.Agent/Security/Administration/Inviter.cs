using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Microsoft.Extensions.Logging.Abstractions;
using Swarm.Agent.Platform;
using Swarm.Agent.Security.Ca;
using Swarm.Agent.Security.Certificates;
using Swarm.Agent.Security.Identity;
using Swarm.Agent.Security.Trust;

namespace Swarm.Agent.Security.Administration;

/// <summary>Makes invitations, and signs in advance what only the CA can, so that no agent needs its key.</summary>
/// <param name="userFolder">The folder of the operator's certificate, which names the swarm.</param>
/// <param name="authorityFolder">The CA's folder. The invitation of an ordinary host does not need it.</param>
/// <param name="time">The clock.</param>
public sealed class Inviter(string userFolder, string authorityFolder, TimeProvider time)
{
    /// <summary>Makes an invitation for a name.</summary>
    /// <param name="request">Whom it invites, and at which issuer.</param>
    /// <param name="check">The signed campaign that tests a new host.</param>
    /// <param name="cancellationToken">Cancels the wait for the CA's records.</param>
    /// <returns>Its text, and what the issuer keeps: the digest of its token, and its parcel.</returns>
    /// <exception cref="SwarmException">It needs this swarm's CA, which is not here.</exception>
    public async Task<(string Text, Digest Hash, byte[] Parcel)> InviteAsync(
        TokenRequest request, byte[] check, CancellationToken cancellationToken)
    {
        TrustBundle trust =
            TrustStore.Load(IdentityFolder.OfUser(userFolder).TrustFile, NullLogger.Instance, time).Bundle;
        InvitationParcel parcel = new(null, null, check);
        if (request.Kind != PrincipalKind.Agent)
        {
            using AuthorityFolder? authority = !AuthorityFolder.Exists(authorityFolder) ? null
                : AuthorityFolder.Open(authorityFolder, NullLogger.Instance, time);
            if (authority?.Bundle.Swarm != trust.Swarm)
            {
                throw new SwarmException(
                    ErrorCode.PeerRefused,
                    $"only this swarm's authority invites users and trusted hosts, and it is not in '{authorityFolder}'"
                    + ": run this where it is, name its --folder, or get it back with 'swarm ca restore'");
            }

            using CertificateIssuer root = authority.OpenIssuer();
            using ECDsa key = CertificateKeys.New();
            string certificate = await root.IssueAsync(
                new Principal(trust.Swarm, request.Kind, request.Name!),
                new PublicKey(key),
                request.CertificateValid,
                request.Groups,
                cancellationToken);
            parcel = parcel with { Certificate = certificate, Key = key.ExportPkcs8PrivateKeyPem() };
        }

        Invitation invitation = new(new EnrolmentToken(
            request.Kind,
            request.Name,
            TrustBundle.FingerprintOf(trust.Roots[^1]),
            RandomBytes.New(EnrolmentToken.SecretBytes),
            request.Place));
        return (invitation.Text, Digest.Of(invitation.Token.Secret.Span), invitation.Seal(parcel));
    }
}
