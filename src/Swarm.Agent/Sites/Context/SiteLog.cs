using Swarm.Agent.Platform;
using Swarm.Agent.Runtime;
using Swarm.Core;
using Swarm.Core.Messages;
using Swarm.Core.State.Sites;

namespace Swarm.Agent.Sites.Context;

/// <summary>This site's log, as its gateways use it.</summary>
internal sealed class SiteLog(ICoreReader reader, LogWriter writer, TimeProvider time) : IAgentEventListener
{
    private static readonly TimeSpan s_writeLimit = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan s_retryDelay = TimeSpan.FromMilliseconds(500);

    /// <summary>How many deletions of campaigns this process has seen.</summary>
    internal int Deletions { get; private set; }

    /// <summary>Raised when an entry changes a link or the work on one, and when a connection ends.</summary>
    internal Signal Changed { get; } = new();

    public void OnEvent(AgentEvent agentEvent)
    {
        Deletions += agentEvent is AgentEvent.CampaignDeleted ? 1 : 0;
        if (agentEvent is AgentEvent.SitesChanged)
        {
            Changed.Raise();
        }
    }

    internal Task<T> QueryAsync<T>(Func<AgentCore, T> query, CancellationToken cancellationToken) =>
        reader.QueryAsync((core, _) => query(core), cancellationToken);

    /// <summary>Runs a query with the current state of a link, and the broker's time.</summary>
    /// <exception cref="SwarmException">The link was removed.</exception>
    internal Task<T> QueryAsync<T>(
        SiteLink link, Func<AgentCore, SiteLink, long, T> query, CancellationToken cancellationToken) =>
        reader.QueryAsync(
            (core, now) => core.Queries.Sites.Find(link.Site) is { } current && current.Since == link.Since
                ? query(core, current, core.Queries.EstimateBrokerMicros(now))
                : throw new SwarmException(ErrorCode.PeerRefused, $"site {link.Site} was unlinked"),
            cancellationToken);

    /// <summary>
    /// Appends an entry, and waits until it is applied. Callers compare the state afterwards and append again, so this
    /// pauses before it returns any other outcome.
    /// </summary>
    /// <exception cref="SwarmException">The entry is too large, so it must not be sent again.</exception>
    internal async Task<WriteOutcome> AppendAsync(LogEntry entry, CancellationToken cancellationToken)
    {
        WriteOutcome outcome = await TryAppendAsync(entry, cancellationToken);
        return outcome is WriteOutcome.Refused { IsTooLarge: true } refused
            ? throw new SwarmException(refused.Code, refused.Message) : outcome;
    }

    /// <summary>The same for a caller that can make the entry smaller.</summary>
    internal async Task<WriteOutcome> TryAppendAsync(LogEntry entry, CancellationToken cancellationToken) =>
        await PauseAsync(await writer.WriteAsync(entry, s_writeLimit, cancellationToken), cancellationToken);

    /// <summary>The same for a campaign.</summary>
    /// <exception cref="SwarmException">The broker refuses it.</exception>
    internal async Task<WriteOutcome> SubmitAsync(CampaignDocument campaign, CancellationToken cancellationToken)
    {
        WriteOutcome outcome = await writer.WriteAsync(campaign, s_writeLimit, cancellationToken);
        return outcome is WriteOutcome.Refused refused
            ? throw new SwarmException(refused.Code, refused.Message) : await PauseAsync(outcome, cancellationToken);
    }

    private async Task<WriteOutcome> PauseAsync(WriteOutcome outcome, CancellationToken cancellationToken)
    {
        if (outcome is not WriteOutcome.Applied)
        {
            await Task.Delay(s_retryDelay, time, cancellationToken);
        }

        return outcome;
    }
}
