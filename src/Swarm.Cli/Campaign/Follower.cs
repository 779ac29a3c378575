using Spectre.Console;
using Swarm.Sdk;
using Swarm.Sdk.Views;

namespace Swarm.Cli.Campaign;

/// <summary>Follows a campaign to its end: as a live display on a terminal, and as lines otherwise.</summary>
internal sealed class Follower(SwarmClient client, CommandContext context)
{
    private static readonly TimeSpan s_refresh = TimeSpan.FromMilliseconds(250);

    /// <summary>Follows the campaign's events after a number until it ends, and returns its final report.</summary>
    internal async Task<CampaignReport> FollowAsync(string campaign, long after, CancellationToken cancellationToken)
    {
        CampaignReport begin = await client.ShowCampaignAsync(campaign, cancellationToken: cancellationToken);
        string id = begin.Summary.Id;
        if (context.Terminal.IsInteractive && context.Form == Output.OutputForm.Table)
        {
            await DrawAsync(new CampaignPicture(begin), cancellationToken);
        }
        else
        {
            await foreach (CampaignEvent change in client.WatchAsync(id, after, cancellationToken))
            {
                Tell(change, id);
            }
        }

        return await CampaignReports.AskAsync(client, context, id, null, cancellationToken);
    }

    /// <summary>Prints one event: to stderr if a table follows, or as JSON to stdout.</summary>
    private void Tell(CampaignEvent change, string id)
    {
        if (context.Form == Output.OutputForm.Table)
        {
            context.Terminal.Say(change.ToString());
        }
        else if (context.Form == Output.OutputForm.Json)
        {
            context.Output.WriteEvent(CampaignReports.Of(change, id), "");
        }
    }

    private Task DrawAsync(CampaignPicture picture, CancellationToken cancellationToken)
    {
        IAnsiConsole console = context.Terminal.Console;
        return console.Live(ProgressBoard.Draw(picture, picture.Submitted, console.Profile.Height))
            .AutoClear(true)
            .Overflow(VerticalOverflow.Crop)
            .StartAsync(live => KeepDrawingAsync(picture, live, cancellationToken));
    }

    private async Task KeepDrawingAsync(
        CampaignPicture picture, LiveDisplayContext live, CancellationToken cancellationToken)
    {
        IAnsiConsole console = context.Terminal.Console;
        await using IAsyncEnumerator<CampaignEvent> changes =
            client.WatchAsync(picture.Id, 0, cancellationToken).GetAsyncEnumerator(cancellationToken);
        Task<bool> next = changes.MoveNextAsync().AsTask();
        bool goesOn = true;
        while (goesOn)
        {
            // Events come in bursts; apply all available ones before redrawing.
            Task tick = Task.Delay(s_refresh, context.Time, cancellationToken);
            while (goesOn && await Task.WhenAny(next, tick) == next)
            {
                goesOn = await next;
                if (goesOn)
                {
                    picture.Apply(changes.Current);
                    next = changes.MoveNextAsync().AsTask();
                }
            }

            if (cancellationToken.IsCancellationRequested)
            {
                // After cancellation the delay completes at once, so wait for the watch to end instead of spinning.
                goesOn = await next;
            }

            live.UpdateTarget(ProgressBoard.Draw(picture, context.Time.GetUtcNow(), console.Profile.Height));
        }
    }
}
