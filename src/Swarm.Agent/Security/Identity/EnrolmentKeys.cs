using System.Security.Cryptography;
using Microsoft.Extensions.Logging;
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

    public void Dispose()
    {
        _key.Dispose();
        _issuerGrant?.Dispose();
    }
}
