using Swarm.Agent.Runtime;
using Swarm.Core;
using Swarm.Core.Authorisation;
using Swarm.Core.Messages;

namespace Swarm.Agent.Control.Campaigns;

/// <summary>
/// Lets an agent catch up with the log before it answers about a campaign. Without it, an agent that lags would not
/// know a campaign that another agent has just accepted, or would take an older one for <c>last</c>.
/// </summary>
internal sealed class ReadBarrier(
    ICoreReader reader, CampaignWatch watch, TimeProvider time, Func<CancellationToken, Task<ulong>> endOfLog)
{
    private static readonly TimeSpan s_limit = TimeSpan.FromSeconds(5);

    // Requests for a known id come by the thousand, so they share one question to the broker for this long.
    private static readonly TimeSpan s_contactValidity = TimeSpan.FromSeconds(3);

    private volatile bool _hasReplayed;
    private volatile LogEnd? _end;

    /// <summary>Whether the agent has replayed the log, and may work under its rules. It waits five seconds.</summary>
    internal async ValueTask<bool> HasReplayedAsync(CancellationToken cancellationToken)
    {
        if (!_hasReplayed && await TryWaitAsync(
            token => WhenAsync(core => core is { IsCaughtUp: true, AwaitsActivation: false }, token),
            cancellationToken))
        {
            _hasReplayed = true;
        }

        return _hasReplayed;
    }

    /// <summary>Replaces <c>last</c> or a name by the id that a caller means, after the wait.</summary>
    /// <returns>The selector to use and, if it fell back to another user's campaign, a clause that says so.</returns>
    internal async Task<(string Selector, string? Fallback)> ResolveAsync(
        string selector, CampaignOwner caller, CancellationToken cancellationToken)
    {
        if (IsKnownId(selector))
        {
            return (selector, null);
        }

        CampaignHeader? meant = await reader.QueryAsync(
            (core, _) => CampaignSelector.MeantBy(core.Queries, selector, caller), cancellationToken);
        if (meant is null || meant.Owner == caller.Name || meant.Owner.Length == 0)
        {
            return (meant?.Id.Text ?? selector, null);
        }

        string named = selector is "" or "last" ? "" : $" called '{Printable.Of(selector, 60)}'";
        string why = caller.IsNamed
            ? $"you have no campaign{named}"
            : "your request is not signed with a valid certificate from 'swarm ca user'";
        return (meant.Id.Text, $"{why}; the last one{named}, {meant.Id}, belongs to user {meant.Owner}");
    }

    /// <summary>
    /// Waits until the entries that are in the log now have been applied; for a known id, those of a few seconds ago.
    /// After five seconds it returns anyway, and the request is answered from the state that the agent has.
    /// </summary>
    /// <returns>False if that state may be outdated.</returns>
    internal async Task<bool> WaitAsync(string selector, CancellationToken cancellationToken)
    {
        LogEnd? end = _end is { } recent && time.GetElapsedTime(recent.AskedAt) < s_contactValidity
            && IsKnownId(selector) ? recent : null;
        return (end is { IsApplied: true } || await TryWaitAsync(CatchUpAsync, cancellationToken))
            && end!.Sequence > 0;

        async Task CatchUpAsync(CancellationToken token)
        {
            if (end is null)
            {
                _end = end = new(await endOfLog(token), time.GetTimestamp());
            }

            await WhenAsync(core => core.Queries.AppliedSequence >= end.Sequence, token);
            end.IsApplied = true;
        }
    }

    private Task<bool> WhenAsync(Func<AgentCore, bool> condition, CancellationToken cancellationToken) =>
        reader.WaitAsync(condition, Timeout.InfiniteTimeSpan, cancellationToken);

    // False if the wait timed out.
    private async Task<bool> TryWaitAsync(Func<CancellationToken, Task> wait, CancellationToken cancellationToken)
    {
        using CancellationTokenSource limit = new(s_limit, time);
        using CancellationTokenSource either =
            CancellationTokenSource.CreateLinkedTokenSource(limit.Token, cancellationToken);
        try
        {
            await wait(either.Token);
            return true;
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return false;
        }
    }

    private bool IsKnownId(string selector) =>
        CampaignId.TryParse(selector, out CampaignId id) && watch.GraphOf(id) is not null;

    // The sequence is 0 if the log did not answer.
    private sealed record LogEnd(ulong Sequence, long AskedAt)
    {
        internal bool IsApplied { get; set; }
    }
}
