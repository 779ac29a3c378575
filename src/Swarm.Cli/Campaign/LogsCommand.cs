using System.CommandLine;
using System.IO.Enumeration;
using Swarm.Cli.Activity;
using Swarm.Cli.Output;
using Swarm.Model;
using Swarm.Sdk;
using Swarm.Sdk.Views;
using Swarm.Sdk.Wire;

namespace Swarm.Cli.Campaign;

/// <summary>
/// <c>swarm campaign logs</c>: the output of a campaign's programs, each line with its activity's name.
/// </summary>
internal sealed class LogsCommand(SwarmClient client, CommandContext context)
{
    private const int MaxFollowed = 32;

    private readonly Lock _output = new();
    private bool _isIncomplete;

    /// <summary>The command's options.</summary>
    internal sealed record Options(string Campaign, ActivityFilter Filter, bool Follow, int Lines);

    internal static Command Create(CommandBinder binder)
    {
        Argument<string> campaign = CampaignArgument.OrLast();
        FilterOptions filter = new();
        Option<bool> follow = new("--follow", "-f")
        {
            Description = $"Continue until the campaign ends, following up to {MaxFollowed} attempts at a time",
        };
        Option<int> lines = new("--lines", "-n") { Description = "Lines to show from the end of each log; 0 for all" };
        Command command = new("logs", "Show the output of a campaign's programs") { campaign, follow, lines };
        filter.AddTo(command);
        return binder.Bind(
            command,
            parsed => new Options(
                parsed.GetRequiredValue(campaign), filter.Read(parsed), parsed.GetValue(follow),
                parsed.GetValue(lines)),
            BrokenPipeGuard.Wrap<Options>(RunAsync));
    }

    internal static async Task<int> RunAsync(
        Options options, CommandContext context, CancellationToken cancellationToken)
    {
        using SwarmClient client = context.Connect();
        string id = await client.IdOfAsync(options.Campaign, cancellationToken);
        if (options is { Follow: true, Filter.Step.Length: > 0 })
        {
            // Events do not name steps, so only a list makes the agent refuse one that does not exist.
            await client.ListActivitiesAsync(id, options.Filter, cancellationToken).AnyAsync(cancellationToken);
        }

        LogsCommand logs = new(client, context);
        await Parallel.ForEachAsync(
            options.Follow ? logs.AttemptsAsync(id, options, cancellationToken)
                : logs.LatestAsync(id, options, cancellationToken),
            new ParallelOptions
            {
                MaxDegreeOfParallelism = options.Follow ? MaxFollowed : 1,
                CancellationToken = cancellationToken
            },
            logs.PrintAsync);
        return logs._isIncomplete ? ExitCode.NotFound : ExitCode.Done;
    }

    private IAsyncEnumerable<LogQuery> LatestAsync(string id, Options options, CancellationToken cancellationToken) =>
        client.ListActivitiesAsync(id, options.Filter, cancellationToken)
            .Where(activity => activity.Agent.Length > 0 && !activity.IsReused)
            .Select(activity => new LogQuery(id, activity.Name, 0, false, options.Lines));

    // A short attempt goes from Assigned to its final state without a Running event.
    private IAsyncEnumerable<LogQuery> AttemptsAsync(string id, Options options, CancellationToken cancellationToken)
    {
        ActivityFilter filter = options.Filter;
        IReadOnlyList<ActivityState> states = filter.States.Count > 0 ? filter.States
            : [ActivityState.Running, ActivityState.Completed, ActivityState.Failed];
        return client.WatchAsync(id, 0, cancellationToken)
            .Where(change => change is { Activity: { } name, Agent.Length: > 0, Cost.IsReused: false }
                && (states.Contains(change.State) || (filter.States.Count == 0 && change.Cost.RunMicros > 0))
                && (filter.Agent.Length == 0 || change.Agent == filter.Agent)
                && (filter.Name.Length == 0
                    || FileSystemName.MatchesSimpleExpression(filter.Name, name, ignoreCase: false)))
            .Select(change => new LogQuery(id, change.Activity!, change.Attempt, true, options.Lines))
            .Distinct()
            .Where(async (query, token) => filter.Step.Length == 0
                || (await client.ShowActivityAsync(id, query.Activity, token)).Summary.Step == filter.Step);
    }

    private async ValueTask PrintAsync(LogQuery query, CancellationToken cancellationToken)
    {
        try
        {
            await LogLines.ReadAsync(client, query, (text, isError) => Print(query, text, isError), cancellationToken);
        }
        catch (SwarmException lost) when (
            lost is not ({ Code: ErrorCode.NotAllowed } or { InnerException: CutOffException }))
        {
            // An unreachable agent must not hide the logs on the others.
            lock (_output)
            {
                _isIncomplete = true;
                context.Terminal.WriteMessage(
                    $"The log of '{Printable.Of(query.Activity, 60)}' is not available"
                    + $"{(query.Attempt > 0 ? $" for attempt {query.Attempt}" : "")}: {lost.Message}");
            }
        }
    }

    private void Print(LogQuery query, string text, bool isError)
    {
        lock (_output)
        {
            context.Output.WriteEvent(
                new Report()
                    .Field("activity", "", query.Activity)
                    .Field("isError", "", Cell.Of(isError))
                    .Field("text", "", new Cell(text, text))
                    .WithQuiet(text),
                LogLines.WithName(query, text));
        }
    }
}
