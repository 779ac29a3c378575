using Swarm.Agent.Peers.Contracts;
using Swarm.Agent.Security.Trust;
using Swarm.Agent.Security.Users;
using Swarm.Core.Messages;

namespace Swarm.Agent.Hosting;

/// <summary>
/// Appends a newer trust list to the log, where it governs user requests. Members take turns one second apart, starting
/// immediately with the first, until the list appears.
/// </summary>
internal sealed class TrustListAppender(
    PeerIdentity identity,
    RequestAuthenticator logTrust,
    SwarmDirectory directory,
    Func<LogEntry, CancellationToken,
    ValueTask<AppendOutcome>> append,
    TimeProvider time)
{
    private const int MaxRankDelaySeconds = 60;
    private static readonly TimeSpan s_minBackoff = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan s_maxBackoff = TimeSpan.FromHours(1);

    private long? _since;
    private TimeSpan _backoff;

    /// <summary>Appends the list if the log's is older and it is this agent's turn.</summary>
    internal async Task CheckAsync(CancellationToken cancellationToken)
    {
        TrustStore own = identity.Credentials.Trust;
        if (logTrust.Version is not { } logged || logged >= own.Bundle.Version || directory.Current is not { } known)
        {
            (_since, _backoff) = (null, default);
            return;
        }

        _since ??= time.GetTimestamp();
        int rank = known.Members.TakeWhile(member => member.Key.Agent != identity.Self).Count();
        if (time.GetElapsedTime(_since.Value) >= TimeSpan.FromSeconds(Math.Min(rank, MaxRankDelaySeconds)) + _backoff)
        {
            // The result shows in the log. Retry with exponential backoff, because the log may trust none of this
            // list's signers and never accept it.
            _since = time.GetTimestamp();
            _backoff = _backoff == default ? s_minBackoff : _backoff < s_maxBackoff ? _backoff * 2 : _backoff;

            // A log that has missed a rotation, as after a restore, must learn the new key from the old one first.
            RetiredTrust? missed = own.Bundle.Retired.FirstOrDefault(one => one.List.Bundle.Version > logged);
            await append(new LogEntry.TrustListUpdated(missed?.List.Text ?? own.Text), cancellationToken);
        }
    }
}
