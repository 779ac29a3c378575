using System.Diagnostics.CodeAnalysis;
using System.Security.Cryptography.X509Certificates;
using Microsoft.Extensions.Logging;
using Swarm.Agent.Security.Certificates;
using Swarm.Agent.Security.Trust;

namespace Swarm.Agent.Security.Ca;

/// <summary>Issues certificates in exchange for a token and a signing request. It never sees the private key.</summary>
/// <param name="authority">Signs the certificates.</param>
/// <param name="issuances">Records tokens and certificates.</param>
/// <param name="rules">What the swarm knows of other issuers.</param>
/// <param name="trust">Returns the current serialized trust list.</param>
/// <param name="log">The logger.</param>
/// <param name="time">The clock.</param>
internal sealed class CertificateIssuer(
    CertificateAuthority authority,
    IssuanceStore issuances,
    IIssuanceRules rules,
    Func<string> trust,
    ILogger log,
    TimeProvider time) : IDisposable
{
    /// <summary>The certificate validity unless the token specifies one. Agents renew automatically.</summary>
    internal static readonly TimeSpan DefaultValidity = TimeSpan.FromDays(30);

    internal IssuanceStore Issuances => issuances;

    internal bool CanGrant => authority.IsRoot;

    /// <summary>When the signing certificate expires.</summary>
    internal DateTimeOffset NotAfter => authority.NotAfter;

    /// <summary>Whether another grant was issued after this one, or in the same second and for longer.</summary>
    internal bool IsOlderThan(X509Certificate2 grant) =>
        (authority.Certificate.NotBefore.ToUniversalTime(), NotAfter.UtcDateTime)
            .CompareTo((grant.NotBefore.ToUniversalTime(), grant.NotAfter.ToUniversalTime())) < 0;

    /// <summary>The proof for an unexpired token of this issuer; null if it has none with that id.</summary>
    /// <exception cref="SwarmException">Its records cannot be read.</exception>
    internal TokenProof? FindToken(ReadOnlyMemory<byte> id) => issuances.ReadTokens()
        .Select(token => Digest.TryParse(token.Hash, out Digest hash) ? new TokenProof(hash) : null)
        .FirstOrDefault(proof => proof is not null && id.Span.SequenceEqual(proof.Id));

    /// <summary>Enrols the bearer of a token.</summary>
    /// <exception cref="SwarmException">The token is invalid or does not cover the request.</exception>
    internal async Task<EnrolmentResult> EnrolAsync(
        ReadOnlyMemory<byte> secret, EnrolmentRequest request, CancellationToken cancellationToken)
    {
        PublicKey key = KeyOf(request.Request);
        Digest digest = CertificateKeys.DigestOf(key);
        IssuedToken token = await issuances.RedeemAsync(
                Digest.Of(secret.Span), digest, request.Name, one => Require(one, request, digest), cancellationToken)
            ?? throw Refuse(
                "the token is unknown here, is for another name, has expired or was already used: ask for a new one "
                + "('swarm invite' or 'swarm ca token')");

        // The root has signed for an invited user or issuer. A user's certificate from here would lack the groups.
        EnrolmentResult enrolled = token is { Parcel: not null, Kind: not PrincipalKind.Agent }
            ? new EnrolmentResult("", IssuerGrant: null, trust())
            : await SignAsync(token, key, request, cancellationToken);
        return enrolled with { Parcel = token.Parcel };
    }

    /// <summary>Enrols an agent that has proven its membership by other means.</summary>
    /// <exception cref="SwarmException">The name belongs to another key, or the request is malformed.</exception>
    internal Task<EnrolmentResult> AdmitAsync(EnrolmentRequest request, CancellationToken cancellationToken)
    {
        PrincipalKind kind = request.IssuerGrantRequest is null ? PrincipalKind.Agent : PrincipalKind.Issuer;
        TimeSpan valid = kind == PrincipalKind.Issuer ? CertificateAuthority.RootValidity : DefaultValidity;
        IssuedToken token = new("", kind, Name: null, DateTimeOffset.MaxValue, valid)
        {
            MadeAt = time.GetUtcNow(),
        };
        PublicKey key = KeyOf(request.Request);
        Require(token, request, CertificateKeys.DigestOf(key));
        return SignAsync(token, key, request, cancellationToken);
    }

    /// <summary>Renews a valid certificate with the same name, key and validity period.</summary>
    /// <exception cref="SwarmException">
    /// The request is for another key, another issuer grant issued the certificate, or a renewal would not extend it.
    /// </exception>
    internal Task<EnrolmentResult> RenewAsync(
        CertificateVerdict presented, byte[] request, CancellationToken cancellationToken) =>
        IsFromOtherIssuerGrant(presented, out string? above)
            ? Task.FromException<EnrolmentResult>(Refuse(
                $"agent {above} issued the certificate of {presented.Who!.Name}, and only it can renew it: start that "
                + "agent, or enrol this one again with 'swarm ca join'"))
            : ReissueAsync(presented, request, cancellationToken);

    /// <summary>Renews an expired certificate of an agent that the operator has readmitted here.</summary>
    /// <exception cref="SwarmException">It is invalid for another reason, or the agent was not readmitted.</exception>
    internal Task<EnrolmentResult> ReadmitAsync(
        CertificateVerdict expired, byte[] request, CancellationToken cancellationToken) =>
        expired.Who is not { Kind: PrincipalKind.Agent, Name: var name }
            ? throw Refuse(expired.Reason ?? "only an agent can be readmitted")
        : !issuances.ReadTokens().Any(token => token.Hash == IssuedToken.ReadmissionOf(name))
            ? throw Refuse($"{name} has not been readmitted here")
        : rules.RegisteredKeyOf(name) is { } known && known != expired.Key
            ? throw Refuse($"another key has joined as {name} since: enrol this one again with 'swarm ca join'")
        : ReissueAsync(expired, request, cancellationToken);

    /// <summary>Renews a certificate whose holder the caller has found entitled to that.</summary>
    /// <exception cref="SwarmException">The request is for another key, or a renewal would not extend it.</exception>
    internal async Task<EnrolmentResult> ReissueAsync(
        CertificateVerdict presented, byte[] request, CancellationToken cancellationToken)
    {
        PublicKey key = KeyOf(request);
        Invariant.That(presented.Who is not null, "a certificate was accepted before it is renewed");
        if (CertificateKeys.DigestOf(key) != presented.Key)
        {
            throw Refuse("a renewal must use the caller's current key: enrol another key with 'swarm ca join'");
        }

        Principal who = presented.Who! with { Swarm = authority.Swarm };
        if (presented.Chain.Min(one => one.NotAfter) >= authority.NotAfter)
        {
            throw Refuse(
                $"the issuing certificate expires at {authority.NotAfter:u}, no later than the one to renew: the "
                + "operator must renew it with 'swarm ca token --issuer'");
        }

        CertificateFacts own = presented.Chain[0];
        TimeSpan valid = ValidityOf(presented);
        using X509Certificate2 renewed = authority.Issue(who, key, valid, [], own.EnrolledAt ?? own.IssuedAt);
        string text = await RecordAsync(renewed, who, valid, cancellationToken);
        return new EnrolmentResult(text, IssuerGrant: null, trust());
    }

    // A certificate must not escape the revocation of its issuer grant by renewing elsewhere. Three exceptions: the
    // replicas of the log stand in for each other, the grant's holder is revoked by name regardless of issuer, and with
    // a throwaway CA all agents enrol by the secret.
    private bool IsFromOtherIssuerGrant(CertificateVerdict presented, [NotNullWhen(true)] out string? above)
    {
        above = presented.Chain.Count > 1 ? presented.Chain[1].Who.Name : null;
        return above is not null
            && above != authority.Grantee
            && above != presented.Who!.Name
            && (authority.IsRoot || !rules.SharesIssuanceWith(above))
            && !SignedTrust.Parse(trust()).Bundle.IsThrowaway;
    }

    // The issuer grant's expiry may have shortened the certificate; the renewal must not inherit that.
    private TimeSpan ValidityOf(CertificateVerdict presented)
    {
        CertificateFacts own = presented.Chain[0];
        bool isCut = presented.Chain.Skip(1).Any(above => above.NotAfter <= own.NotAfter);
        return issuances.ReadCertificates().FirstOrDefault(one => one.Serial == own.Serial)?.Valid
            ?? (isCut ? DefaultValidity : own.NotAfter - own.IssuedAt);
    }

    /// <summary>Issues an issuer grant to an agent whose request the caller has authenticated.</summary>
    internal Task<string> GrantAsync(
        string agent, byte[] request, TimeSpan valid, CancellationToken cancellationToken) =>
        IssueAsync(
            new Principal(authority.Swarm, PrincipalKind.Issuer, agent), KeyOf(request), valid, [], cancellationToken);

    public void Dispose() => authority.Dispose();

    private async Task<EnrolmentResult> SignAsync(
        IssuedToken token, PublicKey key, EnrolmentRequest request, CancellationToken cancellationToken)
    {
        bool isIssuer = token.Kind == PrincipalKind.Issuer;
        PrincipalKind kind = KindOf(token);
        string? issuerGrant = isIssuer
            ? await IssueAsync(
                new Principal(authority.Swarm, PrincipalKind.Issuer, request.Name),
                KeyOf(request.IssuerGrantRequest!),
                token.Valid,
                [],
                cancellationToken)
            : null;
        TimeSpan valid = isIssuer ? DefaultValidity : token.Valid;
        IReadOnlyList<string> groups = kind == PrincipalKind.User ? token.Groups : [];
        Principal who = new(authority.Swarm, kind, request.Name);
        string certificate = await IssueAsync(who, key, valid, groups, cancellationToken);
        return new EnrolmentResult(certificate, issuerGrant, trust());
    }

    /// <summary>Issues and records a certificate, and returns its chain in PEM.</summary>
    internal async Task<string> IssueAsync(
        Principal who,
        PublicKey key,
        TimeSpan valid,
        IReadOnlyList<string> groups,
        CancellationToken cancellationToken)
    {
        using X509Certificate2 certificate = authority.Issue(who, key, valid, groups);
        return await RecordAsync(certificate, who, valid, cancellationToken);
    }

    private async Task<string> RecordAsync(
        X509Certificate2 certificate, Principal who, TimeSpan valid, CancellationToken cancellationToken)
    {
        await issuances.AddAsync(
            new IssuedCertificate(
                certificate.SerialNumber,
                who.Kind,
                who.Name,
                CertificateKeys.DigestOf(certificate).ToString(),
                time.GetUtcNow(),
                certificate.NotAfter.ToUniversalTime())
            {
                Valid = valid,
            },
            cancellationToken);
        Log.Enrolled(log, who.ToString(), certificate.SerialNumber, certificate.NotAfter.ToUniversalTime());
        string above = authority.IsRoot ? "" : "\n" + authority.Certificate.ExportCertificatePem();
        return certificate.ExportCertificatePem() + above + "\n";
    }

    private static PrincipalKind KindOf(IssuedToken token) =>
        token.Kind == PrincipalKind.Issuer ? PrincipalKind.Agent : token.Kind;

    // Runs before signing and before the token is consumed, so that a fixable request does not waste it.
    private void Require(IssuedToken token, EnrolmentRequest request, Digest key)
    {
        string? problem =
            token is { Kind: PrincipalKind.Issuer, Parcel: null } && !CanGrant
                ? "only the authority itself can give an issuer grant: ask its operator for the token"
            : token is { Kind: PrincipalKind.Issuer, Parcel: null } && request.IssuerGrantRequest is null
                ? "an issuer grant needs a request for a key of its own"
            : !AgentId.TryParse(request.Name, out _)
                ? $"'{Printable.Of(request.Name, 60)}' is not a valid name: use a-z, 0-9, '-' and '_'"
            : WasRevokedSince(token, request.Name)
                ? $"{request.Name} was revoked after this token was made: ask for a new one ('swarm ca token')"
            : token.Name is null && IsTaken(KindOf(token), request.Name, key.ToString())
                ? $"the name {request.Name} belongs to another key: choose another with --name, or ask for a token for "
                    + $"it ('swarm ca token --for {request.Name}')"
            : null;
        if (problem is not null)
        {
            throw Refuse(problem);
        }
    }

    private bool WasRevokedSince(IssuedToken token, string name) =>
        SignedTrust.Parse(trust()).Bundle.Revocations.Any(revoked =>
            revoked.Serial is null && revoked.Kind == KindOf(token) && revoked.Name == name
            && revoked.At > token.MadeAt);

    // A token for any name may not claim one that another key has, or is in the process of getting.
    private bool IsTaken(PrincipalKind kind, string name, string key) =>
        issuances.ReadCertificates().Any(one => one.Kind == kind && one.Name == name && one.Key != key)
        || issuances.ReadTokens().Any(token => KindOf(token) == kind
            && token.Bearers.Any(bearer => bearer.Name == name && bearer.Key != key))
        || (kind == PrincipalKind.Agent && rules.RegisteredKeyOf(name) is { } known && known.ToString() != key);

    private static PublicKey KeyOf(byte[] request)
    {
        try
        {
            return CertificateKeys.ReadRequest(request);
        }
        catch (FormatException e)
        {
            throw Refuse(e.Message);
        }
    }

    private static SwarmException Refuse(string message) => new(ErrorCode.PeerRefused, message);
}
