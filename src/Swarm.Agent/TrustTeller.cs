using Swarm.Agent.Identity;
using Swarm.Agent.Peers;
using Swarm.Core;

namespace Swarm.Agent.Hosting;

/// <summary>
/// Appends a newer trust list to the log, where it governs user orders. Members take turns one second apart, starting
/// immediately with the first, until the list appears.
/// </summary>
internal sealed class TrustTeller(
    PeerIdentity identity,
    LogTrust logTrust,
    SwarmDirectory directory,
    Func<PoolEvent, CancellationToken,
    ValueTask<AppendOutcome>> append,
    TimeProvider time)
{
    private const int LongestSeconds = 60;
    private static readonly TimeSpan s_firstPause = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan s_longestPause = TimeSpan.FromHours(1);

    private long? _since;
    private TimeSpan _pause;

    /// <summary>Appends the list if the log's is older and it is this agent's turn.</summary>
    internal async Task LookAsync(CancellationToken cancellationToken)
    {
        TrustStore own = identity.Credentials.Trust;
        if (logTrust.Version is not { } logged || logged >= own.Bundle.Version || directory.Current is not { } known)
        {
            (_since, _pause) = (null, default);
            return;
        }

        _since ??= time.GetTimestamp();
        int rank = known.Members.TakeWhile(member => member.Key.Agent != identity.Self).Count();
        if (time.GetElapsedTime(_since.Value) >= TimeSpan.FromSeconds(Math.Min(rank, LongestSeconds)) + _pause)
        {
            // The result shows in the log. Retry with exponential backoff, because the log may trust none of this
            // list's signers and never accept it.
            _since = time.GetTimestamp();
            _pause = _pause == default ? s_firstPause : _pause < s_longestPause ? _pause * 2 : _pause;
            await append(new PoolEvent.Trusted(own.Text), cancellationToken);
        }
    }
}
