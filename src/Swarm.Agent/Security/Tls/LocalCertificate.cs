using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Swarm.Agent.Platform;
using Swarm.Agent.Security.Certificates;
using Swarm.Agent.Security.Identity;

namespace Swarm.Agent.Security.Tls;

/// <summary>
/// A self-signed client certificate that only this agent's own server trusts. The server maps each certificate to one
/// account, so the agent needs one for every account that it administers.
/// </summary>
internal sealed class LocalCertificate : IDisposable
{
    private const int NameBytes = 16;

    private readonly X509Certificate2 _certificate;

    private LocalCertificate(X509Certificate2 certificate)
    {
        _certificate = certificate;
        Context = SslStreamCertificateContext.Create(certificate, [], offline: true);
    }

    /// <summary>
    /// The server's name for its holder. It is random, so that no issuer grant can issue a certificate for it.
    /// </summary>
    internal string User => _certificate.GetNameInfo(X509NameType.EmailName, forIssuer: false);

    internal string Pem => _certificate.ExportCertificatePem() + "\n";

    internal SslStreamCertificateContext Context { get; }

    /// <summary>The value for nats-server's <c>pinned_certs</c> that matches an agent's key, across renewals.</summary>
    internal static string PinOf(AgentIdentity identity) =>
        Digest.Of(identity.Context.TargetCertificate.PublicKey.ExportSubjectPublicKeyInfo()).ToString();

    internal static LocalCertificate LoadOrCreate(string path, TimeProvider time)
    {
        if (!File.Exists(path))
        {
            using ECDsa key = CertificateKeys.New();
            string name = Convert.ToHexStringLower(RandomBytes.New(NameBytes));
            CertificateRequest request =
                new($"CN={Path.GetFileNameWithoutExtension(path)}", key, HashAlgorithmName.SHA256);
            SubjectAlternativeNameBuilder names = new();
            names.AddEmailAddress($"{name}@swarm.invalid");
            request.CertificateExtensions.Add(names.Build());
            using X509Certificate2 made =
                request.CreateSelfSigned(DateTimeOffset.UnixEpoch.AddYears(30), time.GetUtcNow().AddYears(50));
            DurableFile.Replace(path, $"{made.ExportCertificatePem()}\n{key.ExportPkcs8PrivateKeyPem()}\n");
        }

        try
        {
            return new LocalCertificate(X509Certificate2.CreateFromPemFile(path));
        }
        catch (CryptographicException e)
        {
            throw new SwarmException(ErrorCode.BrokerUnavailable, $"'{path}' is damaged: delete it", e);
        }
    }

    public void Dispose() => _certificate.Dispose();
}
