using Microsoft.Extensions.Logging;
using Swarm.Agent.Peers.Contracts;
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
    private static readonly TimeSpan s_renewInterval = TimeSpan.FromMinutes(5);

    private long _sharedVersion = identity.Trust.Bundle.Version;
    private long _compared = time.GetTimestamp();
    private long? _tried;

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
            if (identity.IsRenewalDue && (_tried is not { } at || time.GetElapsedTime(at) >= s_renewInterval))
            {
                _tried = time.GetTimestamp();
                await RenewAsync(cancellationToken);
            }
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
        await Task.WhenAll(
            Others().Take(isNew ? GossipFanout : 1).Select(peer => ShareWithAsync(peer, cancellationToken)));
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

    private async Task RenewAsync(CancellationToken cancellationToken)
    {
        byte[] request = identity.RequestRenewal();
        string reason = "there is no other agent";
        foreach ((string host, Func<Task<EnrolmentResult>> ask) in Renewers(request, cancellationToken))
        {
            try
            {
                identity.Renew(await ask());
                Log.Renewed(log, host);
                return;
            }
            catch (Exception refused) when (IsPeerFailure(refused, cancellationToken))
            {
                reason = refused.Message;
            }
        }

        Log.NotRenewed(log, identity.NotAfter, reason);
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
