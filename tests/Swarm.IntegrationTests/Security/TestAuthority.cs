using Microsoft.Extensions.Logging.Abstractions;
using Swarm.Agent.Peers.Contracts;
using Swarm.Agent.Platform;
using Swarm.Agent.Security.Administration;
using Swarm.Agent.Security.Ca;
using Swarm.Agent.Security.Certificates;
using Swarm.Agent.Security.Identity;
using Swarm.Agent.Security.Trust;
using Swarm.Model;

namespace Swarm.IntegrationTests.Security;

/// <summary>A CA for one test, and the agents that it enrols.</summary>
internal sealed class TestAuthority : IDisposable
{
    private readonly List<IDisposable> _made = [];
    private int _states;

    internal TestAuthority(bool isThrowaway = false, string title = "test")
    {
        Folder = Directory.CreateTempSubdirectory("swarm-pki-").FullName;
        Authority = AuthorityFolder.Create(
            Ca, title, isThrowaway, NullLogger.Instance, TimeProvider.System);
    }

    internal string Folder { get; }

    internal string Ca => Path.Combine(Folder, "ca");

    internal AuthorityFolder Authority { get; private set; }

    /// <summary>The swarm's shared secret, for tests that enrol with one.</summary>
    internal SwarmSecret Secret { get; } = new(RandomBytes.New(SwarmSecret.SizeBytes));

    /// <summary>Returns an unused state folder.</summary>
    internal string NewState() => Path.Combine(Folder, $"state-{Interlocked.Increment(ref _states)}");

    /// <summary>Enrols an agent, into a folder of its own unless one is named.</summary>
    internal async Task<AgentIdentity> EnrolAsync(string name, string? state = null, EnrolmentSettings? settings = null)
    {
        IdentityFolder folder = IdentityFolder.OfAgent(state ?? NewState());
        EnrolmentSettings effective = settings ?? new EnrolmentSettings();
        string text = await EnrolmentAdmin.OfAuthority(Ca, TimeProvider.System).NewTokenAsync(
            new TokenRequest(
                effective.IsIssuer ? PrincipalKind.Issuer : effective.Kind,
                name,
                TimeSpan.FromMinutes(5),
                effective.Valid,
                Ca),
            default);
        EnrolmentToken token = EnrolmentToken.Parse(text);
        using EnrolmentKeys keys = new(folder, effective.IsIssuer, NullLogger.Instance, TimeProvider.System);
        using CertificateIssuer issuer = Authority.OpenIssuer();
        keys.Save(await issuer.EnrolAsync(token.Secret, keys.Request(name), default), token.Authority);
        return Load(name, folder, effective);
    }

    /// <summary>Reads an agent's identity.</summary>
    internal AgentIdentity Load(string name, IdentityFolder folder, EnrolmentSettings settings)
    {
        AgentIdentity identity = AgentIdentity.Load(
            folder, AgentId.Parse(name), OfflineIssuance.Rules,
            settings.Log ?? (Microsoft.Extensions.Logging.ILogger)NullLogger.Instance,
            settings.Time ?? TimeProvider.System);
        _made.Add(identity);
        return identity;
    }

    /// <summary>Enrols an agent and returns its peer identity.</summary>
    internal async Task<PeerIdentity> PeerAsync(string name, EnrolmentSettings? settings = null) =>
        new(AgentId.Parse(name), await EnrolAsync(name, null, settings), settings?.Secret);

    /// <summary>Revokes a name.</summary>
    internal void Revoke(string name) => Authority.Revoke(
        new Revocation(PrincipalKind.Agent, name, null, TimeProvider.System.GetUtcNow(), "lost in a test"));

    public void Dispose()
    {
        _made.ForEach(one => one.Dispose());
        Authority.Dispose();
        Directory.Delete(Folder, recursive: true);
    }

    /// <summary>How an agent is enrolled.</summary>
    internal sealed record EnrolmentSettings
    {
        internal PrincipalKind Kind { get; init; } = PrincipalKind.Agent;

        internal bool IsIssuer { get; init; }

        internal TimeSpan Valid { get; init; } = TimeSpan.FromDays(1);

        internal TimeProvider? Time { get; init; }

        internal RecordedLog? Log { get; init; }

        internal SwarmSecret? Secret { get; init; }
    }
}
