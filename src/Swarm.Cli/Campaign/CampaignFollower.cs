using Spectre.Console;
using Swarm.Sdk;
using Swarm.Sdk.Views;

namespace Swarm.Cli.Campaign;

/// <summary>Follows a campaign to its end: as a live display on a terminal, and as lines otherwise.</summary>
internal sealed class CampaignFollower(SwarmClient client, CommandContext context)
{
    private static readonly TimeSpan s_refresh = TimeSpan.FromMilliseconds(250);

    /// <summary>Follows the campaign's events after a number until it ends, and returns its final report.</summary>
    internal async Task<CampaignReport> FollowAsync(string campaign, long after, CancellationToken cancellationToken)
    {
        CampaignReport begin = await client.ShowCampaignAsync(campaign, cancellationToken: cancellationToken);
        string id = begin.Summary.Id;
        if (context.Terminal.IsInteractive && context.Form == Output.OutputForm.Table)
        {
            await DrawAsync(new CampaignDisplayState(begin), cancellationToken);
        }
        else
        {
            await foreach (CampaignEvent change in client.WatchAsync(id, after, cancellationToken))
            {
                PrintEvent(change, id);
            }
        }

        return await CampaignReports.FetchAsync(client, context, id, null, cancellationToken);
    }

    /// <summary>Prints one event: to stderr if a table follows, or as JSON to stdout.</summary>
    private void PrintEvent(CampaignEvent change, string id)
    {
        if (context.Form == Output.OutputForm.Table)
        {
            context.Terminal.WriteMessage(change.ToString());
        }
        else if (context.Form == Output.OutputForm.Json)
        {
            context.Output.WriteEvent(CampaignReports.Of(change, id), "");
        }
    }

    private Task DrawAsync(CampaignDisplayState progress, CancellationToken cancellationToken)
    {
        IAnsiConsole console = context.Terminal.Console;
        return console.Live(ProgressBoard.Draw(progress, progress.Submitted, console.Profile.Height))
            .AutoClear(true)
            .Overflow(VerticalOverflow.Crop)
            .StartAsync(live => KeepDrawingAsync(progress, live, cancellationToken));
    }

    private async Task KeepDrawingAsync(
        CampaignDisplayState progress, LiveDisplayContext live, CancellationToken cancellationToken)
    {
        IAnsiConsole console = context.Terminal.Console;
        await using IAsyncEnumerator<CampaignEvent> changes =
            client.WatchAsync(progress.Id, 0, cancellationToken).GetAsyncEnumerator(cancellationToken);
        Task<bool> next = changes.MoveNextAsync().AsTask();
        bool hasMore = true;
        while (hasMore)
        {
            // Events come in bursts; apply all available ones before redrawing.
            Task tick = Task.Delay(s_refresh, context.Time, cancellationToken);
            while (hasMore && await Task.WhenAny(next, tick) == next)
            {
                hasMore = await next;
                if (hasMore)
                {
                    progress.Apply(changes.Current);
                    next = changes.MoveNextAsync().AsTask();
                }
            }

            if (cancellationToken.IsCancellationRequested)
            {
                // After cancellation the delay completes at once, so wait for the watch to end instead of spinning.
                hasMore = await next;
            }

            live.UpdateTarget(ProgressBoard.Draw(progress, context.Time.GetUtcNow(), console.Profile.Height));
        }
    }
}
