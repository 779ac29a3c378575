using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Microsoft.Extensions.Logging;
using Swarm.Agent.Platform;
using Swarm.Agent.Security.Ca;
using Swarm.Agent.Security.Certificates;
using Swarm.Agent.Security.Signing;

namespace Swarm.Agent.Security.Identity;

/// <summary>
/// The client side of an enrolment: holds the private keys, creates the signing requests and validates the reply.
/// </summary>
internal sealed class EnrolmentKeys : IDisposable
{
    private readonly IdentityFolder _folder;
    private readonly ECDsa _key;
    private readonly ECDsa? _issuerGrant;
    private readonly TimeProvider _time;

    /// <summary>Loads or generates the key, and generates an issuer grant key if requested.</summary>
    /// <exception cref="SwarmException">The key cannot be read or created.</exception>
    internal EnrolmentKeys(IdentityFolder folder, bool isIssuer, ILogger log, TimeProvider time)
    {
        using AgentKey own = AgentKey.LoadOrCreate(folder.KeyFile, log);
        _folder = folder;
        _time = time;
        _key = own.ExportForCertificate();
        _issuerGrant = isIssuer ? CertificateKeys.New() : null;
    }

    internal EnrolmentRequest Request(string name) => new(
        name,
        CertificateKeys.Request(_key),
        _issuerGrant is null ? null : CertificateKeys.Request(_issuerGrant));

    /// <summary>Stores the reply if the pinned CA signed it for this key.</summary>
    /// <exception cref="SwarmException">Validation failed, or the directory cannot be written.</exception>
    internal CertificateVerdict Save(EnrolmentResult enrolled, Digest authority)
    {
        CertificateVerdict verdict = EnrolmentValidator.Accept(enrolled, authority, _key, _time);
        _folder.Save(enrolled, _issuerGrant);
        return verdict;
    }

    /// <summary>Stores the identity that an invitation yields, after the same validation.</summary>
    /// <exception cref="SwarmException">Validation failed, or the directory cannot be written.</exception>
    internal CertificateVerdict Save(EnrolmentResult enrolled, EnrolmentToken token, InvitationParcel parcel)
    {
        if (parcel is not { Certificate: { } certificate, Key: { } pem })
        {
            CertificateVerdict ordinary = Save(enrolled, token.Authority);
            File.Delete(_folder.IssuerGrantFile);
            return ordinary;
        }

        using ECDsa given = ECDsa.Create();
        given.ImportFromPem(pem);
        bool isUser = token.Kind == PrincipalKind.User;
        enrolled = isUser ? new(certificate, null, enrolled.Trust)
            : new(IssueOwn(certificate, given), certificate, enrolled.Trust);
        CertificateVerdict verdict = EnrolmentValidator.Accept(enrolled, token.Authority, isUser ? given : _key, _time);
        if (isUser)
        {
            DurableFile.Replace(_folder.KeyFile, pem + "\n");
        }

        _folder.Save(enrolled, given);
        return verdict;
    }

    public void Dispose()
    {
        _key.Dispose();
        _issuerGrant?.Dispose();
    }

    // A trusted host certifies its own key, so that it depends on no other issuer.
    private string IssueOwn(string grant, ECDsa grantKey)
    {
        using X509Certificate2 bare = X509Certificate2.CreateFromPem(grant);
        Invariant.That(CertificateNames.TryRead(bare, out Principal? issuer), "an issuer grant names its agent");
        using CertificateAuthority authority =
            new(issuer!.Swarm, bare.CopyWithPrivateKey(grantKey), isRoot: false, _time);
        using X509Certificate2 own = authority.Issue(
            issuer with { Kind = PrincipalKind.Agent }, new PublicKey(_key), CertificateIssuer.DefaultValidity, []);
        return $"{own.ExportCertificatePem()}\n{grant}";
    }
}
