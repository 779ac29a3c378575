using System.Net.Security;
using System.Security.Cryptography;
using Swarm.Agent.Platform;
using Swarm.Agent.Security.Certificates;
using Swarm.Agent.Security.Tls;

namespace Swarm.Agent.Security.Workers;

/// <summary>
/// An agent's key for its workers. It is apart from the swarm's authority, so a worker's credential opens nothing else.
/// </summary>
internal sealed class WorkerAuthority(string stateFolder)
{
    private readonly OwnerOnlyFile _file = new(Path.Combine(stateFolder, "workers.key"), "the key for workers");
    private SslStreamCertificateContext? _certificate;

    /// <summary>The digest of the key that a caller has proved to hold; null if there is none.</summary>
    internal static Digest? KeyOf(IDictionary<object, object?> connection)
    {
        ConnectionAuthState? state = ConnectionAuthState.In(connection);
        state?.HasRequests = true;
        return state is { Presented: [var first, ..] } ? state.PresentedKey ??= CertificateKeys.DigestOf(first) : null;
    }

    /// <summary>The certificate for a TLS server name; null unless a worker asks, and a token has been made.</summary>
    internal SslStreamCertificateContext? CertificateFor(string serverName)
    {
        if (serverName == WorkerToken.ServerName && _certificate is null && File.Exists(_file.Path))
        {
            using ECDsa key = CertificateKeys.Load(_file);
            _certificate = WorkerToken.SelfSigned(key);
        }

        return serverName == WorkerToken.ServerName ? _certificate : null;
    }

    /// <summary>Makes a token. The agent keeps only the digest of its key.</summary>
    /// <exception cref="SwarmException">The agent's key cannot be written or read.</exception>
    internal (string Token, Digest Key) NewToken(string address)
    {
        if (!File.Exists(_file.Path))
        {
            using ECDsa first = CertificateKeys.New();
            _file.CreatePem(first.ExportPkcs8PrivateKeyPem());
        }

        using ECDsa own = CertificateKeys.Load(_file);
        using ECDsa key = CertificateKeys.New();
        return (WorkerToken.Write(address, CertificateKeys.DigestOf(own), key), CertificateKeys.DigestOf(key));
    }
}
