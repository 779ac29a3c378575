using System.Security.Cryptography.X509Certificates;
using Microsoft.Extensions.Logging.Abstractions;
using Swarm.Agent.Security.Ca;
using Swarm.Agent.Security.Certificates;
using Swarm.Agent.Security.Identity;
using Swarm.Agent.Security.Trust;

namespace Swarm.Agent.Security.Administration;

/// <summary>
/// Creates enrolment tokens and lists issued tokens and certificates, for a CA or a local agent's issuer grant.
/// It signs nothing itself.
/// </summary>
public sealed class EnrolmentAdmin
{
    private readonly string _folder;
    private readonly SignedTrust _trust;
    private readonly IssuanceStore _issuances;
    private readonly TimeProvider _time;

    private EnrolmentAdmin(string folder, SignedTrust trust, TimeProvider time)
    {
        _folder = folder;
        _trust = trust;
        _issuances = new IssuanceStore(folder, time);
        _time = time;
    }

    /// <summary>The maximum certificate validity, which is that of the root.</summary>
    public static TimeSpan LongestValidity => CertificateAuthority.RootValidity;

    /// <summary>Public information about the CA or issuer grant.</summary>
    public AuthorityReport Report => new(
        _folder,
        _trust.Bundle.Title,
        _trust.Bundle.Swarm,
        TrustBundle.FingerprintOf(_trust.Bundle.Roots[^1]).ToString(),
        IsAuthority,
        _trust.Bundle.Roots.Count > 1,
        _trust.Bundle.Version,
        NotAfter());

    /// <summary>The unexpired tokens.</summary>
    public IReadOnlyList<TokenReport> Tokens =>
    [
        .. _issuances.ReadTokens().Select(token => new TokenReport(
            token.Hash[..8], token.Kind, token.Name ?? "", token.Until,
            string.Join(", ", token.Bearers.Select(bearer => bearer.Name)))),
    ];

    /// <summary>The unexpired certificates.</summary>
    public IReadOnlyList<CertificateReport> Certificates =>
        [.. _issuances.ReadCertificates().OrderBy(one => one.Name, StringComparer.Ordinal).Select(Describe)];

    private bool IsAuthority => AuthorityFolder.Exists(_folder);

    private IdentityFolder Agent => new(_folder, KeyFile: "");

    /// <summary>Opens a CA directory.</summary>
    /// <exception cref="SwarmException">There is no CA.</exception>
    public static EnrolmentAdmin OfAuthority(string folder, TimeProvider time)
    {
        using AuthorityFolder opened = AuthorityFolder.Open(folder, NullLogger.Instance, time);
        return new EnrolmentAdmin(folder, SignedTrust.Parse(opened.TrustText), time);
    }

    /// <summary>Opens the issuer grant in an agent's state folder; null if there is none.</summary>
    /// <exception cref="SwarmException">It cannot be read.</exception>
    public static EnrolmentAdmin? OfAgent(string stateFolder, TimeProvider time)
    {
        IdentityFolder identity = IdentityFolder.OfAgent(stateFolder);
        return identity is { Exists: true, HasIssuerGrant: true }
            ? new EnrolmentAdmin(
                identity.Folder,
                SignedTrust.Parse(TrustStore.Load(identity.TrustFile, NullLogger.Instance, time).Text),
                time)
            : null;
    }

    /// <summary>Opens an agent's issuer grant, or else its throwaway CA; null if it has neither.</summary>
    /// <exception cref="SwarmException">It cannot be read.</exception>
    public static EnrolmentAdmin? OfIssuer(string stateFolder, TimeProvider time) =>
        OfAgent(stateFolder, time)
        ?? (AuthorityFolder.OfAgent(stateFolder) is var own && AuthorityFolder.Exists(own)
            ? OfAuthority(own, time) : null);

    /// <summary>Creates a token.</summary>
    /// <returns>The token text, which is not stored and cannot be shown again.</returns>
    /// <exception cref="SwarmException">This issuer may not create such a token, or has expired.</exception>
    public async Task<string> NewTokenAsync(TokenRequest request, CancellationToken cancellationToken)
    {
        if ((request.Kind == PrincipalKind.Issuer || request.Groups.Count > 0) && !IsAuthority)
        {
            throw new SwarmException(
                ErrorCode.PeerRefused,
                "only the authority gives issuer grants and user groups: run this where its folder is, and name it "
                + "with --folder");
        }

        if (NotAfter() is var end && end <= _time.GetUtcNow())
        {
            throw new SwarmException(
                ErrorCode.PeerRefused,
                $"this issuer grant expired at {end:u}: renew it with 'swarm ca token --issuer' by the operator and "
                + "'swarm ca join' here");
        }

        EnrolmentToken token = new(
            request.Kind,
            request.Name,
            TrustBundle.FingerprintOf(_trust.Bundle.Roots[^1]),
            EnrolmentToken.NewSecret(),
            request.Place);
        await _issuances.AddAsync(
            new IssuedToken(
                Digest.Of(token.Secret.Span).ToString(),
                request.Kind,
                request.Name,
                _time.GetUtcNow() + request.Valid,
                request.CertificateValid)
            {
                MadeAt = _time.GetUtcNow(),
                Groups = request.Groups,
                Uses = request.Uses,
            },
            cancellationToken);
        return token.Text;
    }

    /// <summary>Lets this issuer renew the expired certificate of an agent, for a time.</summary>
    /// <returns>Why the name was revoked, which its certificates of before remain; null if it was not.</returns>
    public async Task<string?> ReadmitAsync(string agent, TimeSpan valid, CancellationToken cancellationToken)
    {
        await _issuances.AddAsync(
            new IssuedToken(
                IssuedToken.ReadmissionOf(agent), PrincipalKind.Agent, agent, _time.GetUtcNow() + valid, default),
            cancellationToken);
        return _trust.Bundle.Revocations.LastOrDefault(one => one.Kind == PrincipalKind.Agent && one.Name == agent)?.Why;
    }

    private DateTimeOffset NotAfter()
    {
        if (IsAuthority)
        {
            return _trust.Bundle.Roots[^1].NotAfter.ToUniversalTime();
        }

        using X509Certificate2 issuerGrant = X509Certificate2.CreateFromPem(File.ReadAllText(Agent.IssuerGrantFile));
        return issuerGrant.NotAfter.ToUniversalTime();
    }

    private CertificateReport Describe(IssuedCertificate one)
    {
        Principal who = new(_trust.Bundle.Swarm, one.Kind, one.Name);
        CertificateFacts facts = new(who, one.Serial, one.IssuedAt, one.NotAfter);
        string why = _trust.Bundle.Revocations.FirstOrDefault(revoked => revoked.Covers(facts))?.Why ?? "";
        return new CertificateReport(one.Name, one.Kind, one.Serial, one.IssuedAt, one.NotAfter, why);
    }
}
