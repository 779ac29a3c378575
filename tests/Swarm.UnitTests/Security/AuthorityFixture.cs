using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Microsoft.Extensions.Logging.Abstractions;
using Swarm.Agent.Peers.Enrolment;
using Swarm.Agent.Platform;
using Swarm.Agent.Security.Administration;
using Swarm.Agent.Security.Ca;
using Swarm.Agent.Security.Certificates;
using Swarm.Agent.Security.Identity;
using Swarm.Agent.Security.Trust;
using Swarm.Model;
using Swarm.UnitTests.Support;

namespace Swarm.UnitTests.Security;

/// <summary>A CA in a temporary folder, with a fake clock.</summary>
internal sealed class AuthorityFixture : IDisposable
{
    private readonly List<IDisposable> _made = [];

    internal AuthorityFixture(string title = "test", bool isThrowaway = false)
    {
        Folder = Directory.CreateTempSubdirectory("swarm-ca-").FullName;
        Authority = AuthorityFolder.Create(Ca, title, isThrowaway, NullLogger.Instance, Time);
    }

    internal ObservedTimeProvider Time { get; } = new(new DateTimeOffset(2026, 5, 1, 12, 0, 0, TimeSpan.Zero));

    internal string Folder { get; }

    internal string Ca => Path.Combine(Folder, "ca");

    internal AuthorityFolder Authority { get; set; }

    internal TrustStore Trust =>
        TrustStore.Of(SignedTrust.Parse(Authority.TrustText), NullLogger.Instance, Time);

    internal Principal AgentOf(string name) => new(Authority.Bundle.Swarm, PrincipalKind.Agent, name);

    /// <summary>Signs a certificate for a new key.</summary>
    internal X509Certificate2 Issue(
        Principal principal, TimeSpan? valid = null, X509Certificate2? by = null, params string[] groups)
    {
        using ECDsa key = CertificateKeys.New();
        using CertificateAuthority authority = Signer(by);
        using X509Certificate2 bare = authority.Issue(
            principal, PublicKeyOf(key), valid ?? TimeSpan.FromDays(30), groups);
        X509Certificate2 certificate = bare.CopyWithPrivateKey(key);
        _made.Add(certificate);
        return certificate;
    }

    /// <summary>Signs an issuer grant.</summary>
    internal X509Certificate2 Grant(string name, TimeSpan? valid = null) =>
        Issue(new Principal(Authority.Bundle.Swarm, PrincipalKind.Issuer, name), valid ?? TimeSpan.FromDays(7));

    /// <summary>Enrols an agent with a state folder of its own.</summary>
    internal async Task<AgentIdentity> EnrolAsync(string name, PrincipalKind kind = PrincipalKind.Agent)
    {
        string state = StateOf(name);
        TimeSpan valid = TimeSpan.FromDays(kind == PrincipalKind.Issuer ? 7 : 1);
        string token = await EnrolmentAdmin.OfAuthority(Ca, Time).NewTokenAsync(
            new TokenRequest(kind, name, TimeSpan.FromMinutes(1), valid, Ca), default);
        await HostEnrolment.JoinAsync(new HostEnrolmentRequest(token, name, state), Time, default);
        AgentIdentity identity = AgentIdentity.Load(
            IdentityFolder.OfAgent(state), AgentId.Parse(name), OfflineIssuance.Rules,
            NullLogger.Instance, Time);
        _made.Add(identity);
        return identity;
    }

    /// <summary>The state folder of an agent that was enrolled here.</summary>
    internal string StateOf(string name) => Path.Combine(Folder, "state", name);

    internal CertificateVerdict Validate(X509Certificate2? presented, params X509Certificate2[] others) =>
        Trust.Validate(presented, [.. others]);

    internal static PublicKey PublicKeyOf(ECDsa key) => CertificateKeys.ReadRequest(CertificateKeys.Request(key));

    public void Dispose()
    {
        _made.ForEach(one => one.Dispose());
        Authority.Dispose();
        Directory.Delete(Folder, recursive: true);
    }

    private CertificateAuthority Signer(X509Certificate2? by)
    {
        if (by is not null)
        {
            return new CertificateAuthority(Authority.Bundle.Swarm, new X509Certificate2(by), isRoot: false, Time);
        }

        using ECDsa key = CertificateKeys.Load(new OwnerOnlyFile(Path.Combine(Ca, "authority.key"), "key"));
        return new CertificateAuthority(
            Authority.Bundle.Swarm, Authority.Bundle.Roots[^1].CopyWithPrivateKey(key), isRoot: true, Time);
    }
}
