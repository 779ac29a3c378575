using System.Net;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Hosting.Systemd;
using Microsoft.Extensions.Logging;
using Swarm.Agent.Configuration;
using Swarm.Agent.Peers.Contracts;
using Swarm.Agent.Peers.Enrolment;
using Swarm.Agent.Security.Ca;
using Swarm.Agent.Security.Identity;
using Swarm.Agent.Security.Trust;

namespace Swarm.Agent.Hosting;

/// <summary>
/// Loads the agent's certificate. An agent without one enrols first: on a single host the founder creates a throwaway
/// CA, which enrols every agent that knows the swarm's secret.
/// </summary>
internal sealed class IdentityService(
    AgentOptions options,
    IIssuanceRules rules,
    Readmission readmission,
    ISystemdNotifier systemd,
    ILoggerFactory loggers,
    TimeProvider time) : IHostedService, IDisposable
{
    private const string SecretName = "swarm.secret";

    private readonly IdentityFolder _folder = IdentityFolder.OfAgent(options.State);
    private readonly ILogger _log = loggers.CreateLogger<AgentIdentity>();
    private PeerIdentity? _identity;

    /// <summary>The agent's name and credentials.</summary>
    internal PeerIdentity Identity => _identity ?? throw AgentServices.NotStarted(this);

    private string SecretFile => options.SecretFile ?? Path.Combine(options.State, SecretName);

    private string AuthorityPath => AuthorityFolder.OfAgent(options.State);

    /// <inheritdoc/>
    public async Task StartAsync(CancellationToken cancellationToken)
    {
        _ = PeerAddress.Of(options.Endpoint);
        SlowDiskCheck.Run(options.State, time, loggers.CreateLogger<IdentityService>());
        IReadOnlyList<string> seeds = options.Join.Count > 0 ? options.Join : new SeedFile(options.State).Read();
        _identity = await LoadAsync(seeds, cancellationToken);
    }

    /// <inheritdoc/>
    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <inheritdoc/>
    public void Dispose() => _identity?.Credentials.Dispose();

    private async Task<PeerIdentity> LoadAsync(IReadOnlyList<string> seeds, CancellationToken cancellationToken)
    {
        // Before a throwaway identity exists, which would be in the way of the advised enrolment.
        RequireCaBeyondLoopback(isThrowaway: !_folder.Exists);
        bool isOwnFounder = AuthorityFolder.Exists(AuthorityPath) || (!_folder.Exists && seeds.Count == 0);
        AuthorityFolder? authority = isOwnFounder ? OpenAuthority() : null;
        if (!_folder.Exists || IsThrowawayExpired())
        {
            await (authority is not null
                ? IssueOwnCertificateAsync(authority, cancellationToken)
                : EnrolAsync(seeds, cancellationToken));
        }

        while (await readmission.TryAsync([], cancellationToken) is { } reason)
        {
            // A service waits for its operator, because systemd would not start it again after this error.
            Peers.Log.AwaitsReadmission(
                _log, systemd.IsEnabled ? reason : throw new SwarmException(ErrorCode.PeerRefused, reason));
            await Task.Delay(Readmission.Interval, time, cancellationToken);
        }

        AgentIdentity identity = AgentIdentity.Load(_folder, options.Id, rules, _log, time);
        if (authority is not null)
        {
            identity.UseAuthority(authority);
        }

        bool isThrowaway = identity.Trust.Bundle.IsThrowaway;
        RequireCaBeyondLoopback(isThrowaway);
        return new PeerIdentity(options.Id, identity, isThrowaway ? Secret(authority is not null) : null)
        {
            Protocols = new ProtocolRange { Highest = options.Agreement.Protocol },
            Endpoint = options.Endpoint,
        };
    }

    private AuthorityFolder OpenAuthority() =>
        AuthorityFolder.Exists(AuthorityPath)
            ? AuthorityFolder.Open(AuthorityPath, _log, time)
            : AuthorityFolder.Create(AuthorityPath, options.Name, isThrowaway: true, _log, time);

    private async Task IssueOwnCertificateAsync(AuthorityFolder authority, CancellationToken cancellationToken)
    {
        using CertificateIssuer issuer = authority.OpenIssuer();
        using EnrolmentKeys keys = new(_folder, isIssuer: false, _log, time);
        EnrolmentResult enrolled = await issuer.AdmitAsync(keys.Request(options.Name), cancellationToken);
        keys.Save(enrolled, TrustBundle.FingerprintOf(authority.Bundle.Roots[^1]));
    }

    // An agent that enrols with the secret gets an issuer grant, so that it can enrol others.
    private async Task EnrolAsync(IReadOnlyList<string> seeds, CancellationToken cancellationToken)
    {
        SwarmSecret secret = SwarmSecret.Load(SecretFile);
        using EnrolmentKeys keys = new(_folder, isIssuer: true, _log, time);
        EnrolmentRequest request = keys.Request(options.Name);
        int tries = 0;
        EnrolmentResult enrolled = await SeedRetry.TryAsync(
            seeds,
            async seed =>
            {
                using EnrolmentClient client = new(seed, options.Peers.AfterFailures(tries++ / seeds.Count), time);
                return await client.EnrolAsync(options.Id, secret, request, cancellationToken);
            },
            time,
            cancellationToken);
        keys.Save(enrolled, EnrolmentValidator.AuthorityOf(enrolled));
    }

    // A throwaway certificate that expired before it could be renewed is replaced by enrolling again.
    private bool IsThrowawayExpired()
    {
        TrustStore trust = TrustStore.Load(_folder.TrustFile, _log, time);
        if (!trust.Bundle.IsThrowaway)
        {
            return false;
        }

        return _folder.Validate(trust).Reason is not null;
    }

    private SwarmSecret? Secret(bool founds) =>
        founds ? SwarmSecret.LoadOrCreate(SecretFile, loggers.CreateLogger<SwarmSecret>())
        : File.Exists(SecretFile) ? SwarmSecret.Load(SecretFile)
        : null;

    private void RequireCaBeyondLoopback(bool isThrowaway)
    {
        if (isThrowaway && !IPAddress.IsLoopback(IPAddress.Parse(options.Listen)))
        {
            throw new SwarmException(
                ErrorCode.PeerRefused,
                $"the agent would listen on '{options.Listen}', beyond this host, and its swarm has only a "
                + "self-generated authority: create one with 'swarm ca init', enrol this agent with 'swarm ca token' "
                + "and 'swarm ca join', or listen on 127.0.0.1 and let other hosts connect through an ssh tunnel");
        }
    }
}
