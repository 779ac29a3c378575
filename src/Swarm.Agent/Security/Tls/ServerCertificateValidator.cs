using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using Swarm.Agent.Security.Certificates;
using Swarm.Agent.Security.Trust;

namespace Swarm.Agent.Security.Tls;

/// <summary>
/// Validates a peer's server certificate. The peer must be the expected agent; if none is expected, the first one is
/// pinned and later connections must reach the same one.
/// </summary>
internal sealed class ServerCertificateValidator
{
    private readonly TrustStore? _trust;
    private readonly Lock _gate = new();
    private AgentId? _expected;
    private Digest? _pinned;

    private ServerCertificateValidator(TrustStore? trust, AgentId? expected)
    {
        _trust = trust;
        _expected = expected;
    }

    /// <summary>The last accepted validation result; null before the first.</summary>
    internal CertificateVerdict? Result { get; private set; }

    /// <summary>Why the last server was rejected; null if it was accepted.</summary>
    internal string? Refusal { get; private set; }

    /// <summary>The last presented certificate and its intermediates.</summary>
    internal X509Certificate2Collection Presented { get; private set; } = [];

    /// <summary>The fingerprint of the last presented certificate.</summary>
    internal Digest Fingerprint => TrustBundle.FingerprintOf(Presented[0]);

    /// <summary>
    /// Accepts the expected agent of the swarm, or any of its agents if <paramref name="expected"/> is null.
    /// </summary>
    internal static ServerCertificateValidator OfMember(TrustStore trust, AgentId? expected) => new(trust, expected);

    /// <summary>Accepts and pins any certificate. The caller must authenticate the server by other means.</summary>
    internal static ServerCertificateValidator PinFirst() => new(null, null);

    /// <summary>Clears the last result but keeps the expected agent.</summary>
    internal void Reset()
    {
        lock (_gate)
        {
            Result = null;
        }
    }

    /// <summary>The TLS certificate validation callback.</summary>
    internal bool Accepts(object sender, X509Certificate? certificate, X509Chain? chain, SslPolicyErrors errors)
    {
        lock (_gate)
        {
            Presented = [.. CopyOf(certificate, chain)];
            Refusal = Presented.Count == 0 ? "it presented no certificate" : _trust is null ? Pin() : Validate(_trust);
            return Refusal is null;
        }
    }

    /// <summary>Copies the presented chain, because TLS disposes of it after the handshake.</summary>
    internal static IEnumerable<X509Certificate2> CopyOf(X509Certificate? certificate, X509Chain? chain) =>
        certificate is null
            ? []
            : chain?.ChainPolicy.ExtraStore.AsEnumerable()
                .Select(one => one.RawData)
                .Where(bytes => !bytes.AsSpan().SequenceEqual(certificate.GetRawCertData()))
                .Prepend(certificate.GetRawCertData())
                .Select(bytes => X509CertificateLoader.LoadCertificate(bytes)) ?? [];

    private string? Pin()
    {
        Digest presented = TrustBundle.FingerprintOf(Presented[0]);
        _pinned ??= presented;
        return _pinned == presented ? null : "the server's certificate changed between connections";
    }

    private string? Validate(TrustStore trust)
    {
        CertificateVerdict verdict = trust.Validate(Presented[0], [.. Presented.Skip(1)]);
        if (verdict.Reason is { } reason)
        {
            return reason;
        }

        if (verdict.Who is not { Kind: PrincipalKind.Agent } who)
        {
            return $"{verdict.Who} is not an agent";
        }

        AgentId agent = AgentId.Parse(who.Name);
        if (_expected is { } expected && expected != agent)
        {
            return $"agent {agent} answers, not {expected}";
        }

        _expected = agent;
        Result = verdict;
        return null;
    }
}
