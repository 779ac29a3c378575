using Microsoft.Extensions.Logging;
using Swarm.Agent.Peers.Contracts;
using Swarm.Agent.Peers.Enrolment;
using Swarm.Agent.Security.Ca;
using Swarm.Agent.Security.Identity;

namespace Swarm.Agent.Peers;

/// <summary>
/// Background identity maintenance: reloads changed files, gossips new trust lists, cancels sessions with peers that
/// are no longer trusted, and renews the certificate before it expires.
/// </summary>
internal sealed class IdentityMaintenance(
    AgentIdentity identity,
    GrpcPeerTransport peers,
    Func<IReadOnlyList<KnownPeer>> members,
    ILogger log,
    TimeProvider time)
{
    private const int GossipFanout = 8;
    private static readonly TimeSpan s_checkInterval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan s_compareInterval = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan s_sweepInterval = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan s_maxRetryPause = TimeSpan.FromMinutes(5);

    private long _sharedVersion = identity.Trust.Bundle.Version;
    private long _compared = time.GetTimestamp();
    private long _swept = time.GetTimestamp();
    private long _tried;
    private TimeSpan _retryPause;
    private Digest _presented = identity.Fingerprint;

    /// <summary>Replaces a certificate that has expired.</summary>
    internal Readmission? Readmission { get; init; }

    /// <summary>The agent that runs the single broker; null if there is none.</summary>
    internal required Func<AgentId?> BrokerHost { get; init; }

    /// <summary>Runs after each check.</summary>
    internal required Func<CancellationToken, Task> AfterCheck { get; init; }

    /// <summary>Runs until canceled.</summary>
    internal async Task RunAsync(CancellationToken cancellationToken)
    {
        using PeriodicTimer timer = new(s_checkInterval, time);
        while (await timer.WaitForNextTickAsync(cancellationToken))
        {
            identity.Refresh();
            identity.Callers.CancelInvalid();
            await ShareAsync(cancellationToken);
            await AfterCheck(cancellationToken);
            await RenewIfDueAsync(cancellationToken);
            await PresentAsync(cancellationToken);
            await SweepAsync(cancellationToken);
        }
    }

    private async Task SweepAsync(CancellationToken cancellationToken)
    {
        try
        {
            if (identity.Issuer is { } issuer && time.GetElapsedTime(_swept) >= s_sweepInterval)
            {
                _swept = time.GetTimestamp();
                await issuer.Issuances.DeleteExpiredParcelsAsync(cancellationToken);
            }
        }
        catch (Exception e) when (e is SwarmException or UnauthorizedAccessException)
        {
            // The next sweep tries again, and an enrolment reports the cause.
        }
    }

    private async Task RenewIfDueAsync(CancellationToken cancellationToken)
    {
        bool hasExpired = identity.NotAfter <= time.GetUtcNow();
        if (identity.IsRenewalDue && time.GetElapsedTime(_tried) is var waited
            && (waited >= _retryPause || (hasExpired && waited >= Readmission.Interval)))
        {
            identity.RenewalFailure = hasExpired && Readmission is not null
                ? await ReadmitAsync(Readmission, cancellationToken) : await RenewAsync(cancellationToken);
            _tried = time.GetTimestamp();
            _retryPause = TimeSpan.FromTicks(
                Math.Clamp(_retryPause.Ticks * 2, s_checkInterval.Ticks, s_maxRetryPause.Ticks));
            if (identity.RenewalFailure is { } reason)
            {
                Log.NotRenewed(log, identity.NotAfter, reason);
            }
        }

        if (!identity.IsRenewalDue)
        {
            (identity.RenewalFailure, _retryPause) = (null, TimeSpan.Zero);
        }
    }

    private async Task<string?> ReadmitAsync(Readmission readmission, CancellationToken cancellationToken)
    {
        try
        {
            // The founder of a swarm with a shared secret signs with the CA itself.
            return identity.Issuer is { CanGrant: true } ? await RenewAsync(cancellationToken)
                : await readmission.TryAsync(Others().Select(peer => peer.Endpoint), cancellationToken);
        }
        catch (Exception unreadable) when (unreadable is SwarmException or IOException or UnauthorizedAccessException)
        {
            return unreadable.Message;
        }
    }

    // The broker drops an agent when the certificate that its host has last seen expires.
    private async Task PresentAsync(CancellationToken cancellationToken)
    {
        Digest current = identity.Fingerprint;
        try
        {
            if (current != _presented && BrokerHost() is { } host
                && members().FirstOrDefault(one => one.Key.Agent == host && host != identity.Agent) is { } peer)
            {
                await peers.JoinAsync(host.Text, peer.Endpoint, cancellationToken);
                _presented = current;
            }
        }
        catch (Exception e) when (IsPeerFailure(e, cancellationToken))
        {
            // The next check tries again.
        }
    }

    // A new list is pushed to a few peers, which forward it. Periodic pairwise exchange reaches any that missed it.
    private async Task ShareAsync(CancellationToken cancellationToken)
    {
        long version = identity.Trust.Bundle.Version;
        bool isNew = version != _sharedVersion;
        if (!isNew && time.GetElapsedTime(_compared) < s_compareInterval)
        {
            return;
        }

        _sharedVersion = version;
        _compared = time.GetTimestamp();
        await Task.WhenAll(Others().Where(peer => !peers.HasSameTrust(peer.Key.Agent))
            .Take(isNew ? GossipFanout : 1).Select(peer => ShareWithAsync(peer, cancellationToken)));
    }

    private async Task ShareWithAsync(KnownPeer peer, CancellationToken cancellationToken)
    {
        try
        {
            await peers.ShareTrustAsync(peer, cancellationToken);
        }
        catch (Exception e) when (IsPeerFailure(e, cancellationToken))
        {
            // The peer is unreachable; it gets the list from a later exchange.
        }
    }

    // Returns why it failed, or null.
    private async Task<string?> RenewAsync(CancellationToken cancellationToken)
    {
        byte[] request = identity.RequestRenewal();
        string? issuer = identity.Verdict.Chain is [_, var grant, ..] ? grant.Who.Name : null;
        string reason = issuer is null ? "no member has an issuer grant" : $"its issuer {issuer} is not a member";
        foreach ((string host, Func<Task<EnrolmentResult>> ask) in Renewers(request, cancellationToken))
        {
            try
            {
                identity.Renew(await ask());
                Log.Renewed(log, host);
                return null;
            }
            catch (Exception refused) when (IsPeerFailure(refused, cancellationToken))
            {
                reason = issuer is null || host == issuer || host == identity.Agent.Text ? refused.Message : reason;
            }
        }

        return reason;
    }

    // Closing a connection cancels its calls; that counts as a peer failure, not as shutdown.
    private static bool IsPeerFailure(Exception e, CancellationToken cancellationToken) =>
        e is SwarmException || (e is OperationCanceledException && !cancellationToken.IsCancellationRequested);

    private IEnumerable<(string Host, Func<Task<EnrolmentResult>> Ask)> Renewers(
        byte[] request, CancellationToken cancellationToken)
    {
        if (identity.Issuer is { } issuer)
        {
            yield return (identity.Agent.Text, () => issuer.RenewAsync(identity.Verdict, request, cancellationToken));
        }

        foreach (KnownPeer peer in Others())
        {
            yield return (peer.Key.Agent.Text, () => peers.RenewAsync(peer, request, cancellationToken));
        }
    }

    private KnownPeer[] Others()
    {
        KnownPeer[] others = [.. members().Where(one => one.Key.Agent != identity.Agent)];
        Random.Shared.Shuffle(others);
        return others;
    }
}
