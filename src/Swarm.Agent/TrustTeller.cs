using Swarm.Agent.Identity;
using Swarm.Agent.Peers;
using Swarm.Core;

namespace Swarm.Agent.Hosting;

/// <summary>
/// Puts a newer list of whom the swarm trusts into the log, by which the orders of users are judged: the first member
/// at once, each other one a second later than the one before it, if it has not come.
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

    /// <summary>Looks whether the log is behind, and tells it if it is this agent's turn.</summary>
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
            // What comes of it is read in the log. If nothing does, it is told again, each time later: the log may know
            // none of those who signed this list, and then it never stands.
            _since = time.GetTimestamp();
            _pause = _pause == default ? s_firstPause : _pause < s_longestPause ? _pause * 2 : _pause;
            await append(new PoolEvent.Trusted(own.Text), cancellationToken);
        }
    }
}
