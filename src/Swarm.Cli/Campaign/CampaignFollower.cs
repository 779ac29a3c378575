using Spectre.Console;
using Spectre.Console.Rendering;
using Swarm.Analysis.Client;
using Swarm.Analysis.Traces;
using Swarm.Model;
using Swarm.Sdk;
using Swarm.Sdk.Views;

namespace Swarm.Cli.Campaign;

/// <summary>Follows a campaign to its end: as a live display on a terminal, and as lines otherwise.</summary>
internal sealed class CampaignFollower(SwarmClient client, CommandContext context)
{
    private const int MaxAddedSteps = 2000;

    private static readonly TimeSpan s_refresh = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan s_graphPause = TimeSpan.FromSeconds(2);

    // Short campaigns end before the first estimate, and so cost no further calls.
    private static readonly TimeSpan s_boardEstimates = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan s_lineEstimates = TimeSpan.FromMinutes(1);

    /// <summary>Is called when following ends, before the live display is erased; null for no call.</summary>
    internal Action? OnEnd { get; init; }

    /// <summary>Shows what the campaign's functions print; null for nothing.</summary>
    internal FunctionPrints? Prints { get; init; }

    /// <summary>Whether a pipe gets no lines for <see cref="RoutineEvents"/>.</summary>
    internal bool IsTerse { get; init; }

    /// <summary>Whether the final report needs no values of functions among its published files.</summary>
    internal bool OmitsValues { get; init; }

    /// <inheritdoc cref="WaitReporter.HasProgram"/>
    internal bool HasProgram { get; init; }

    /// <summary>Follows the campaign's events after a number until it ends, and returns its final report.</summary>
    internal async Task<CampaignReport> FollowAsync(string campaign, long after, CancellationToken cancellationToken)
    {
        CampaignReport begin = await client.ShowCampaignAsync(
            campaign, new ActivityPage { WithoutLoggedValues = true }, cancellationToken);
        (string id, bool hasProgram) = (begin.Summary.Id, begin.Summary.Program != ProgramState.None);
        LineLimit? limit = !hasProgram ? null
            : new(after > 0 && begin.Summary.State == ActivityState.Running ? ActivityState.Running : null);
        CampaignDisplayState? board =
            context.Terminal.IsInteractive && context.Form == Output.OutputForm.Table ? new(begin) : null;
        using CancellationTokenSource ended = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        Task estimates = context.Form != Output.OutputForm.Table ? Task.CompletedTask
            : new RemainingTime(client, id, context.Time) { OnStraggler = context.Terminal.WriteMessage }
                .KeepEstimatingAsync(
                    board is null ? s_lineEstimates : s_boardEstimates, end => ShowEstimate(end, board), ended.Token);
        Task waits = context.Form == Output.OutputForm.Quiet ? Task.CompletedTask
            : new WaitReporter(client, context, id) { HasProgram = HasProgram }.RunAsync(begin.Waits, ended.Token);
        try
        {
            await (board is null
                ? PrintEventsAsync(id, after, limit, cancellationToken)
                : DrawAsync(board, hasProgram, cancellationToken));
        }
        finally
        {
            await ended.CancelAsync();
            await Task.WhenAll(estimates, waits);
        }

        ActivityPage page = new() { WithoutLoggedValues = OmitsValues };
        return await CampaignReports.FetchAsync(client, context, id, page, cancellationToken);
    }

    private void ShowEstimate(DateTimeOffset? end, CampaignDisplayState? board)
    {
        if (board is not null)
        {
            board.ExpectedEnd = end;
        }
        else if (RemainingTime.Describe(end, context.Time.GetUtcNow()) is { } left)
        {
            context.Terminal.WriteMessage(left);
        }
    }

    private async Task PrintEventsAsync(string id, long after, LineLimit? limit, CancellationToken cancellationToken)
    {
        (RepeatedTries tries, RoutineEvents routine) = (new(), new());
        await foreach (CampaignEvent change in client.WatchAsync(id, after, cancellationToken))
        {
            Prints?.Observe(change);
            if (context.Form != Output.OutputForm.Table
                || (tries.IsNews(change) && !(IsTerse && routine.Has(change))))
            {
                PrintEvent(change, id, limit);
            }
        }

        OnEnd?.Invoke();
        await (Prints?.FinishAsync() ?? Task.CompletedTask);
    }

    /// <summary>Prints one event: to stderr if a table follows, or as JSON to stdout.</summary>
    private void PrintEvent(CampaignEvent change, string id, LineLimit? limit)
    {
        if (context.Form == Output.OutputForm.Table)
        {
            context.Terminal.WriteMessage(limit?.LinesFor(change) ?? [change.ToString()]);
        }
        else if (context.Form == Output.OutputForm.Json)
        {
            context.Output.WriteEvent(CampaignReports.Of(change, id), "");
        }
    }

    private async Task DrawAsync(CampaignDisplayState progress, bool hasProgram, CancellationToken cancellationToken)
    {
        context.Terminal.HasLiveDisplay = true;
        try
        {
            await context.Terminal.Console.Live(Draw(progress, progress.Submitted))
                .AutoClear(true)
                .Overflow(VerticalOverflow.Crop)
                .StartAsync(async live =>
                {
                    try
                    {
                        await KeepDrawingAsync(progress, hasProgram, live, cancellationToken);
                        OnEnd?.Invoke();
                        await (Prints?.FinishAsync() ?? Task.CompletedTask);
                    }
                    finally
                    {
                        // A line that came while the display is being erased would draw it again.
                        OnEnd?.Invoke();
                    }
                });
        }
        finally
        {
            context.Terminal.HasLiveDisplay = false;
        }
    }

    private IRenderable Draw(CampaignDisplayState progress, DateTimeOffset now)
    {
        Profile screen = context.Terminal.Console.Profile;
        return context.Terminal.UnfinishedLine is { } line
            ? new Rows(
                new Text(Output.TextWidth.RowOf(line, screen.Width)),
                ProgressBoard.Draw(progress, now, screen.Height - 2))
            : ProgressBoard.Draw(progress, now, screen.Height);
    }

    private async Task KeepDrawingAsync(
        CampaignDisplayState progress, bool hasProgram, LiveDisplayContext live, CancellationToken cancellationToken)
    {
        await using IAsyncEnumerator<CampaignEvent> changes =
            client.WatchAsync(progress.Id, 0, cancellationToken).GetAsyncEnumerator(cancellationToken);
        Task<bool> next = changes.MoveNextAsync().AsTask();
        using CancellationTokenSource ended = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        Task<Action?>? graph = progress.LacksSteps ? ReadStepsAsync(progress, hasProgram, default, ended.Token) : null;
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
                    Prints?.Observe(changes.Current);
                    next = changes.MoveNextAsync().AsTask();
                }
            }

            if (cancellationToken.IsCancellationRequested)
            {
                // After cancellation the delay completes at once, so wait for the watch to end instead of spinning.
                hasMore = await next;
            }

            if (graph is { IsCompleted: true })
            {
                (await graph)?.Invoke();
                graph = null;
            }

            graph ??= progress.LacksSteps ? ReadStepsAsync(progress, hasProgram, s_graphPause, ended.Token) : null;
            live.UpdateTarget(Draw(progress, context.Time.GetUtcNow()));
        }

        await ended.CancelAsync();
        await (graph ?? Task.CompletedTask);
    }

    // The first report has only a page of the activities, and none that are generated later. A program keeps adding
    // some, so only those are read. The result changes the display's state, and must run in its task.
    private async Task<Action?> ReadStepsAsync(
        CampaignDisplayState progress, bool hasProgram, TimeSpan pause, CancellationToken cancellationToken)
    {
        ActivityPage added = new(progress.KnownSteps, MaxAddedSteps);
        bool lacksFew = hasProgram && progress.Total - added.Skip <= MaxAddedSteps;
        try
        {
            await Task.Delay(pause, context.Time, cancellationToken);
            if (lacksFew)
            {
                CampaignReport next = await client.ShowActivitiesAsync(progress.Id, added, cancellationToken);
                return () => progress.AddSteps(next.Activities);
            }

            CampaignTrace? whole = await client.ReadGraphAsync(progress.Id, cancellationToken);
            return whole is null ? null : () => progress.SetSteps(whole);
        }
        catch (Exception failure) when (failure is SwarmException or OperationCanceledException)
        {
            // The display is still useful with the steps that it has.
            return null;
        }
    }
}
