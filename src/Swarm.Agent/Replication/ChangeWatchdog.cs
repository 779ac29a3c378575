using Swarm.Agent.Configuration;
using Swarm.Protocol.V1;

namespace Swarm.Agent.Replication;

/// <summary>
/// Ends a change of the replicas that waits for a silent agent, and would otherwise go on whenever that agent returns.
/// </summary>
internal sealed class ChangeWatchdog(
    AgentOptions options, LogHosting hosting, ReplicaRegistration registration, TimeProvider time)
{
    // Shorter than the wait of 'swarm pool replicate', so that a change that it reports as failed has ended.
    private static readonly TimeSpan s_timeout = TimeSpan.FromSeconds(75);
    private static readonly TimeSpan s_probeAfter = TimeSpan.FromSeconds(5);

    private (long Request, bool IsAgreed) _phase;
    private long _heardAt;

    /// <summary>The report that ends the change in progress; null while it may still succeed.</summary>
    internal async Task<ReplicaReport?> CheckAsync(ReplicaSet set, CancellationToken cancellationToken)
    {
        // In a first replication only the agent that moves the log gives up, so no report can follow the commit.
        ReplicaChange change = set.Change;
        bool isAgreed = set.Agreed() is not null;
        if (!set.Keeps(options.Name) && (isAgreed || hosting.Standalone is null))
        {
            return null;
        }

        if (_phase != (change.RequestMicros, isAgreed))
        {
            (_phase, _heardAt) = ((change.RequestMicros, isAgreed), time.GetTimestamp());
        }

        // An agent that runs its server reports a stall itself.
        Replica? joiner = isAgreed ? change.Offers.FirstOrDefault(offer => !set.Keeps(offer.Agent)) : null;
        if (joiner is not null && time.GetElapsedTime(_heardAt) > s_probeAfter
            && await registration.RegisterAsync(joiner, cancellationToken))
        {
            _heardAt = time.GetTimestamp();
        }

        string silent = string.Join(", ", change.Agents.Except(change.Offers.Select(offer => offer.Agent)));
        return time.GetElapsedTime(_heardAt) < s_timeout ? null : new ReplicaReport
        {
            RequestMicros = change.RequestMicros,
            Problem = joiner is null ? $"{silent} did not answer: start or upgrade it, or name another agent"
                : $"{joiner.Agent} or its server has stopped: see 'swarm agent logs {joiner.Agent}' on its host, then "
                    + "repeat the command or name another agent",
        };
    }
}
