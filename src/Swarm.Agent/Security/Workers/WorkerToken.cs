using System.Buffers.Text;
using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Swarm.Agent.Platform;
using Swarm.Agent.Security.Certificates;

namespace Swarm.Agent.Security.Workers;

/// <summary>What a worker needs for mutual TLS with one agent: a private key, and the pin of the agent's key.</summary>
internal sealed class WorkerToken
{
    /// <summary>The name by which a worker asks for the agent's certificate for workers.</summary>
    internal const string ServerName = "swarm-workers.invalid";

    private const string Prefix = "swarm-worker-1";
    private const int MaxFileBytes = 16 << 10;

    private readonly Digest _pin;
    private readonly SslStreamCertificateContext _certificate;

    private WorkerToken(string address, Digest pin, ECDsa key) =>
        (Address, _pin, _certificate) = (address, pin, SelfSigned(key));

    /// <summary>The agent's address when the file was written.</summary>
    internal string Address { get; }

    /// <summary>Whether the last server had another key than the token names.</summary>
    internal bool HasMetStranger { get; private set; }

    internal static string Write(string address, Digest pin, ECDsa key) => string.Join(
        '.',
        Prefix,
        Base64Url.EncodeToString(Encoding.UTF8.GetBytes(address)),
        pin,
        Base64Url.EncodeToString(key.ExportPkcs8PrivateKey()));

    /// <summary>Gives a token file that the agent has written its present address.</summary>
    internal static void Readdress(string path, string address)
    {
        string encoded = Base64Url.EncodeToString(Encoding.UTF8.GetBytes(address));
        if (ProcFile.Read(path)?.Trim().Split('.') is [Prefix, var old, var pin, var key] && old != encoded)
        {
            DurableFile.Replace(path, $"{Prefix}.{encoded}.{pin}.{key}\n");
        }
    }

    /// <summary>The address in a file, if that holds any token of the same agent; otherwise null.</summary>
    internal string? ReadAddress(string path)
    {
        try
        {
            return Read(path) is var other && other._pin == _pin ? other.Address : null;
        }
        catch (Exception unusable) when (unusable is FormatException or SwarmException)
        {
            return null;
        }
    }

    /// <exception cref="SwarmException">The file is unreadable, or open to other users.</exception>
    /// <exception cref="FormatException">It holds no token.</exception>
    internal static WorkerToken Read(string path)
    {
        FormatException Bad(string problem) => new(
            $"The token file '{Printable.Of(path, 200)}' {problem}. Make one with 'swarm worker token --to FILE'.");
        if (FileCalls.Stat(path, follow: true) is not { IsFile: true, SizeBytes: <= MaxFileBytes })
        {
            throw Bad(Path.Exists(path) ? "holds no worker token" : "does not exist");
        }

        // An editor or a mail program may have added a byte order mark, or wrapped the line.
        using StreamReader text = new(new MemoryStream(new OwnerOnlyFile(path, "the token file").ReadBytes()));
        try
        {
            if (string.Concat(text.ReadToEnd().Split()).Split('.') is [Prefix, var address, var hex, var secret]
                && Digest.TryParse(hex, out Digest pin))
            {
                using ECDsa key = ECDsa.Create();
                key.ImportPkcs8PrivateKey(Base64Url.DecodeFromChars(secret), out _);
                return new WorkerToken(Encoding.UTF8.GetString(Base64Url.DecodeFromChars(address)), pin, key);
            }
        }
        catch (Exception damaged) when (damaged is FormatException or CryptographicException)
        {
            throw Bad("holds a damaged token");
        }

        throw Bad("holds no complete worker token");
    }

    /// <summary>A certificate that only carries a key. Both sides compare keys, so no clock has to be right.</summary>
    internal static SslStreamCertificateContext SelfSigned(ECDsa key)
    {
        X509Certificate2 certificate = new CertificateRequest($"CN={ServerName}", key, HashAlgorithmName.SHA256)
            .CreateSelfSigned(DateTimeOffset.UnixEpoch, DateTimeOffset.UnixEpoch.AddYears(1000));
        return SslStreamCertificateContext.Create(
            certificate, null, offline: true, SslCertificateTrust.CreateForX509Collection([certificate]));
    }

    internal SslClientAuthenticationOptions ClientOptions() => new()
    {
        ClientCertificateContext = _certificate,
        AllowTlsResume = false,
        CertificateChainPolicy = new X509ChainPolicy
        {
            TrustMode = X509ChainTrustMode.CustomRootTrust,
            RevocationMode = X509RevocationMode.NoCheck,
            DisableCertificateDownloads = true,
        },
        RemoteCertificateValidationCallback = (_, presented, _, _) =>
            !(HasMetStranger = presented is not X509Certificate2 server || CertificateKeys.DigestOf(server) != _pin),
    };
}
