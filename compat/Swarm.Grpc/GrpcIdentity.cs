using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Swarm.Grpc;

/// <summary>
/// A client's TLS identity: its certificate and key, and the CA that must have issued the server's certificate. The
/// host name is not checked, because such a CA's certificates name no hosts.
/// </summary>
[Obsolete("Use SslClientAuthenticationOptions with Grpc.Net.Client.", DiagnosticId = "SWARM0002")]
public sealed class GrpcIdentity
{
    private const string ServerUsage = "1.3.6.1.5.5.7.3.1";

    private readonly X509Certificate2Collection _roots;

    private readonly X509Certificate2 _own;

    private GrpcIdentity(X509Certificate2 own, X509Certificate2Collection others, X509Certificate2Collection roots)
    {
        _own = own;
        _roots = roots;
        Certificates = [own.RawDataMemory, .. others.Select(other => other.RawDataMemory)];
        Context = SslStreamCertificateContext.Create(own, others, offline: true);
    }

    /// <summary>The certificate and its chain, each in DER.</summary>
    public IReadOnlyList<ReadOnlyMemory<byte>> Certificates { get; }

    internal SslStreamCertificateContext Context { get; }

    /// <summary>Loads an identity from PEM files.</summary>
    /// <param name="certificateFile">The certificate and its chain.</param>
    /// <param name="keyFile">Its key, as PKCS#8.</param>
    /// <param name="rootsFile">The CA certificates.</param>
    /// <exception cref="IOException">A file cannot be read.</exception>
    /// <exception cref="CryptographicException">A file has invalid content.</exception>
    public static GrpcIdentity Load(string certificateFile, string keyFile, string rootsFile)
    {
        X509Certificate2Collection chain = [];
        chain.ImportFromPemFile(certificateFile);
        X509Certificate2Collection roots = [];
        roots.ImportFromPemFile(rootsFile);
        X509Certificate2 leaf = X509Certificate2.CreateFromPemFile(certificateFile, keyFile);
        return new GrpcIdentity(leaf, [.. chain.Skip(1)], roots);
    }

    /// <summary>
    /// Signs a message with the certificate's key, using ECDSA with SHA-256. A P-256 signature has 64 bytes.
    /// </summary>
    /// <exception cref="CryptographicException">The key is not an ECDSA key.</exception>
    public byte[] Sign(ReadOnlySpan<byte> message)
    {
        using ECDsa key = _own.GetECDsaPrivateKey()
            ?? throw new CryptographicException("the key of the certificate is not on an elliptic curve");
        return key.SignData(message, HashAlgorithmName.SHA256);
    }

    /// <summary>Returns channel options that present this certificate and trust this CA.</summary>
    public GrpcChannelOptions Secure(GrpcChannelOptions options) => options with
    {
        ClientCertificateContext = Context,
        ServerCertificateValidation = Accepts,
    };

    private bool Accepts(object sender, X509Certificate? shown, X509Chain? others, SslPolicyErrors errors)
    {
        using X509Chain chain = new();
        chain.ChainPolicy.TrustMode = X509ChainTrustMode.CustomRootTrust;
        chain.ChainPolicy.RevocationMode = X509RevocationMode.NoCheck;
        chain.ChainPolicy.DisableCertificateDownloads = true;
        chain.ChainPolicy.ApplicationPolicy.Add(new Oid(ServerUsage));
        chain.ChainPolicy.CustomTrustStore.AddRange(_roots);
        if (others is not null)
        {
            chain.ChainPolicy.ExtraStore.AddRange(others.ChainPolicy.ExtraStore);
        }

        return shown is X509Certificate2 certificate && chain.Build(certificate);
    }
}
