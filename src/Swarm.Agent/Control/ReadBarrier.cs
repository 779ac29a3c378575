namespace Swarm.Agent.Control;

/// <summary>
/// Lets an agent catch up with the log before it resolves a campaign's name. Without it, an agent that lags would not
/// know a campaign that another agent has just accepted, or would take an older one for <c>last</c>.
/// </summary>
/// <param name="parts">The event loop, the known campaigns and the clock.</param>
/// <param name="endOfLog">Asks the broker for the log's last sequence number; 0 if it does not answer.</param>
internal sealed class ReadBarrier(ControlParts parts, Func<CancellationToken, Task<ulong>> endOfLog)
{
    private static readonly TimeSpan s_limit = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan s_poll = TimeSpan.FromMilliseconds(10);

    /// <summary>
    /// Waits until the entries that are in the log now have been applied, unless the selector is a known id. After
    /// five seconds it returns anyway, and the request is answered from the state that the agent has.
    /// </summary>
    internal async Task WaitAsync(string selector, CancellationToken cancellationToken)
    {
        if (CampaignId.TryParse(selector, out CampaignId id) && parts.Watch.GraphOf(id) is not null)
        {
            return;
        }

        using CancellationTokenSource limit = new(s_limit, parts.Time);
        using CancellationTokenSource either =
            CancellationTokenSource.CreateLinkedTokenSource(limit.Token, cancellationToken);
        try
        {
            ulong end = await endOfLog(either.Token);
            while (await parts.Loop.AskAsync((core, _) => core.Reading.Folded, either.Token) < end)
            {
                await Task.Delay(s_poll, parts.Time, either.Token);
            }
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            // The wait timed out.
        }
    }
}
