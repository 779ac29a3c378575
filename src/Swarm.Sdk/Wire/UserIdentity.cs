using System.Globalization;
using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Google.Protobuf;
using Grpc.Core;
using Swarm.Protocol;
using Swarm.Protocol.Rpc;
using Swarm.Protocol.V1;

namespace Swarm.Sdk.Wire;

/// <summary>
/// The user's certificate and key. They authenticate the user by TLS over the network and by a per-call signature over
/// a socket, and they sign submissions.
/// </summary>
internal sealed class UserIdentity
{
    private const string CampaignPurpose = "swarm-campaign-1";
    private const string CallPurpose = "swarm-call-1";
    private const string RequestPurpose = "swarm-order-1";
    private const string CertificateName = "certificate.pem";
    private const string ServerAuthentication = "1.3.6.1.5.5.7.3.1";

    private readonly X509Certificate2 _certificate;
    private readonly X509Certificate2Collection _chain = [];
    private readonly X509Certificate2Collection _roots = [];

    private UserIdentity(string folder)
    {
        string certificateFile = Path.Combine(folder, CertificateName);
        _chain.ImportFromPemFile(certificateFile);
        _roots.ImportFromPemFile(Path.Combine(folder, "roots.pem"));
        _certificate = X509Certificate2.CreateFromPemFile(certificateFile, Path.Combine(folder, "user.key"));
    }

    // The user's certificate first, then the chain to the CA.
    private IEnumerable<ByteString> Certificates =>
        _chain.Select(one => UnsafeByteOperations.UnsafeWrap(one.RawDataMemory));

    /// <summary>Loads the user's identity; null if there is no certificate and none is needed.</summary>
    /// <exception cref="SwarmException">The certificate is unreadable, or is required and missing.</exception>
    internal static UserIdentity? Of(AgentAddress address)
    {
        if (address.UserFolder is not { } folder
            || (address.Socket is not null && !File.Exists(Path.Combine(folder, CertificateName))))
        {
            return null;
        }

        try
        {
            return new UserIdentity(folder);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or CryptographicException)
        {
            throw address.Socket is null ? Missing(address, folder, e) : new SwarmException(
                Model.ErrorCode.PeerRefused,
                $"The user's certificate in '{folder}' cannot be read: {e.Message.TrimEnd('.')}. Get another with "
                + "'swarm ca user', or remove that folder.",
                e);
        }
    }

    /// <summary>The name and validity of the certificate in a folder; null if none can be read.</summary>
    internal static (string Name, DateTimeOffset Start, DateTimeOffset End)? Describe(string? folder)
    {
        try
        {
            if (folder is null || !File.Exists(Path.Combine(folder, CertificateName)))
            {
                return null;
            }

            using X509Certificate2 own =
                X509Certificate2.CreateFromPem(File.ReadAllText(Path.Combine(folder, CertificateName)));
            return (own.GetNameInfo(X509NameType.SimpleName, forIssuer: false), own.NotBefore, own.NotAfter);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or CryptographicException)
        {
            return null;
        }
    }

    /// <summary>Adds the TLS settings for a network connection.</summary>
    internal static AgentChannelOptions Secure(
        UserIdentity? user, AgentAddress address, AgentChannelOptions options) =>
        user is null || address.Socket is not null ? options : options with
        {
            // Offline: building the chain must not look for issuers on the network.
            Certificate = SslStreamCertificateContext.Create(
                user._certificate, [.. user._chain.Skip(1)], offline: true),
            ValidateServer = user.IsIssuedByOwnCa,
            AdjustTls = tls => tls.CertificateChainPolicy = NewOfflinePolicy(),
        };

    /// <summary>Signs a campaign as its owner.</summary>
    internal OwnerProof Prove(Model.Digest campaign) => Prove(Sign(CampaignPurpose, campaign.ToString()));

    /// <summary>Signs a request so that every reader of the log can verify who made it.</summary>
    internal SignedOrder ProveRequest(string request, DateTimeOffset now)
    {
        long micros = MicrosOf(now);
        return new SignedOrder
        {
            Proof = Prove(Sign(RequestPurpose, request, micros.ToString(CultureInfo.InvariantCulture))),
            AtMicros = micros,
        };
    }

    /// <summary>Signs a call made over a Unix socket.</summary>
    internal Metadata ProveCall(string method, DateTimeOffset now)
    {
        long micros = MicrosOf(now);
        CallerProof proof = new()
        {
            AtMicros = micros,
            Signature = Sign(CallPurpose, method, micros.ToString(CultureInfo.InvariantCulture)),
        };
        proof.Certificates.AddRange(Certificates);
        Metadata metadata = [];
        metadata.Add(WireProtocol.CallerMetadata, proof.ToByteArray());
        return metadata;
    }

    private static long MicrosOf(DateTimeOffset now) =>
        (now - DateTimeOffset.UnixEpoch).Ticks / TimeSpan.TicksPerMicrosecond;

    private OwnerProof Prove(ByteString signature)
    {
        OwnerProof proof = new() { Signature = signature };
        proof.Certificates.AddRange(Certificates);
        return proof;
    }

    private ByteString Sign(params ReadOnlySpan<string> lines)
    {
        using ECDsa key = _certificate.GetECDsaPrivateKey()
            ?? throw new CryptographicException("the key of the certificate is not on an elliptic curve");
        return UnsafeByteOperations.UnsafeWrap(
            key.SignData(Encoding.UTF8.GetBytes(string.Join('\n', lines)), HashAlgorithmName.SHA256));
    }

    // The host name is not checked: the certificates of a swarm name agents, not hosts.
    private bool IsIssuedByOwnCa(object sender, X509Certificate? server, X509Chain? sent, SslPolicyErrors errors)
    {
        using X509Chain chain = new() { ChainPolicy = NewOfflinePolicy() };
        chain.ChainPolicy.ApplicationPolicy.Add(new Oid(ServerAuthentication));
        chain.ChainPolicy.CustomTrustStore.AddRange(_roots);
        if (sent is not null)
        {
            chain.ChainPolicy.ExtraStore.AddRange(sent.ChainPolicy.ExtraStore);
        }

        return server is X509Certificate2 certificate && chain.Build(certificate);
    }

    private static X509ChainPolicy NewOfflinePolicy() => new()
    {
        TrustMode = X509ChainTrustMode.CustomRootTrust,
        RevocationMode = X509RevocationMode.NoCheck,
        DisableCertificateDownloads = true,
    };

    private static SwarmException Missing(AgentAddress address, string folder, Exception e) => new(
        Model.ErrorCode.PeerRefused,
        $"'{address}' is reached over the network, which needs a user's certificate in '{folder}': "
        + $"{e.Message.TrimEnd('.')}. Get one with 'swarm ca join' and a token from the swarm's operator "
        + "('swarm ca token --user'), or run this on the agent's own host.",
        e);
}
