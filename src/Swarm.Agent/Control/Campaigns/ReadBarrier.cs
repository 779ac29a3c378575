using Swarm.Agent.Runtime;
using Swarm.Core.Authorisation;
using Swarm.Core.Messages;

namespace Swarm.Agent.Control.Campaigns;

/// <summary>
/// Lets an agent catch up with the log before it resolves a campaign's name. Without it, an agent that lags would not
/// know a campaign that another agent has just accepted, or would take an older one for <c>last</c>.
/// </summary>
internal sealed class ReadBarrier(
    ICoreReader reader, CampaignWatch watch, TimeProvider time, Func<CancellationToken, Task<ulong>> endOfLog)
{
    private static readonly TimeSpan s_limit = TimeSpan.FromSeconds(5);

    /// <summary>Waits in the same way, and then replaces <c>last</c> or a name by the id that a caller means.</summary>
    /// <returns>The selector to use and, if it fell back to another user's campaign, a clause that says so.</returns>
    internal async Task<(string Selector, string? Fallback)> ResolveAsync(
        string selector, CampaignOwner caller, CancellationToken cancellationToken)
    {
        if (IsKnownId(selector))
        {
            return (selector, null);
        }

        await WaitAsync(selector, cancellationToken);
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
    /// Waits until the entries that are in the log now have been applied, unless the selector is a known id. After
    /// five seconds it returns anyway, and the request is answered from the state that the agent has.
    /// </summary>
    internal async Task WaitAsync(string selector, CancellationToken cancellationToken)
    {
        if (IsKnownId(selector))
        {
            return;
        }

        using CancellationTokenSource limit = new(s_limit, time);
        using CancellationTokenSource either =
            CancellationTokenSource.CreateLinkedTokenSource(limit.Token, cancellationToken);
        try
        {
            ulong end = await endOfLog(either.Token);
            await reader.WaitAsync(core => core.Queries.AppliedSequence >= end, Timeout.InfiniteTimeSpan, either.Token);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            // The wait timed out.
        }
    }

    private bool IsKnownId(string selector) =>
        CampaignId.TryParse(selector, out CampaignId id) && watch.GraphOf(id) is not null;
}
