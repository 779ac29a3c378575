using Swarm.Agent.Runtime;

namespace Swarm.Agent.Control.Campaigns;

/// <summary>
/// Lets an agent catch up with the log before it resolves a campaign's name. Without it, an agent that lags would not
/// know a campaign that another agent has just accepted, or would take an older one for <c>last</c>.
/// </summary>
internal sealed class ReadBarrier(
    ICoreReader reader, CampaignWatch watch, TimeProvider time, Func<CancellationToken, Task<ulong>> endOfLog)
{
    private static readonly TimeSpan s_limit = TimeSpan.FromSeconds(5);

    /// <summary>
    /// Waits until the entries that are in the log now have been applied, unless the selector is a known id. After
    /// five seconds it returns anyway, and the request is answered from the state that the agent has.
    /// </summary>
    internal async Task WaitAsync(string selector, CancellationToken cancellationToken)
    {
        if (CampaignId.TryParse(selector, out CampaignId id) && watch.GraphOf(id) is not null)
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
}
