using System.Text;
using Swarm.Analysis.Findings;
using Swarm.Analysis.Prediction;
using Swarm.Analysis.Traces;
using Swarm.Sdk;
using Swarm.Sdk.Views;
using Swarm.Sdk.Wire;

namespace Swarm.Analysis.Client;

/// <summary>Gathers what the analysis needs beyond the trace, with a bounded number of calls.</summary>
public static class AnalysisContextReader
{
    private const int MaxExplained = 24;
    private const int MaxInspected = 8;
    private const int TailLines = 200;
    private const int MaxTailBytes = 64 * 1024;

    private static readonly TimeSpan s_timeLimit = TimeSpan.FromSeconds(10);

    /// <summary>
    /// Reads the context. A part that the caller may not read, or that does not arrive within ten seconds, is omitted.
    /// </summary>
    public static Task<AnalysisContext> ReadAnalysisContextAsync(
        this SwarmClient client, CampaignTrace trace, CancellationToken cancellationToken) =>
        client.ReadAnalysisContextAsync(trace, s_timeLimit, cancellationToken);

    /// <summary>Whether an agent has gone or come back since a context was read.</summary>
    public static async Task<bool> IsOutdatedAsync(
        this SwarmClient client, AnalysisContext context, CancellationToken cancellationToken)
    {
        AgentRoster roster = await client.AgentsAsync(all: true, cancellationToken);
        return !GoneAmong(roster.Agents).SetEquals(GoneAmong(context.Agents));
    }

    /// <summary>Whether a wait has begun or ended since a context was read, which the trace need not show.</summary>
    public static async Task<bool> HasOtherWaitsAsync(
        this SwarmClient client, CampaignTrace trace, AnalysisContext context, CancellationToken cancellationToken) =>
        !trace.State.IsFinal()
        && !(await client.ListWaitsAsync(trace.Id, cancellationToken)).Where(wait => wait.Remedy.Length > 0)
            .SequenceEqual(context.Waits.Where(wait => wait.Remedy.Length > 0));

    /// <summary>What the swarm has learned about a campaign's kinds; empty if the caller may not read it.</summary>
    public static async Task<IReadOnlyDictionary<ActivityKind, KindPrediction>> ReadBaselinesAsync(
        this SwarmClient client, CampaignTrace trace, CancellationToken cancellationToken)
    {
        try
        {
            return (await client.ReadPredictionsAsync(trace, cancellationToken)).Kinds;
        }
        catch (SwarmException refused) when (refused.Code == ErrorCode.NotAllowed)
        {
            return Predictions.None.Kinds;
        }
    }

    internal static async Task<AnalysisContext> ReadAnalysisContextAsync(
        this SwarmClient client, CampaignTrace trace, TimeSpan timeLimit, CancellationToken cancellationToken)
    {
        using CancellationTokenSource limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(timeLimit);
        async Task<T?> TryAsync<T>(Func<CancellationToken, Task<T>> read)
            where T : class
        {
            try
            {
                return await read(limit.Token);
            }
            catch (Exception failure) when (failure is SwarmException or OperationCanceledException)
            {
                cancellationToken.ThrowIfCancellationRequested();
                return null;
            }
        }

        async Task<Dictionary<int, T>> EachAsync<T>(
            IEnumerable<TracedActivity> activities, Func<string, CancellationToken, Task<T>> read)
            where T : class
        {
            (int Index, T? Value)[] all = await Task.WhenAll(activities.Select(
                async one => (one.Index, await TryAsync(token => read($"@{one.Index}", token)))));
            return all.Where(one => one.Value is not null).ToDictionary(one => one.Index, one => one.Value!);
        }

        Task<AgentRoster?> roster = TryAsync(token => client.AgentsAsync(all: true, token));
        Task<SwarmHistory?> history = TryAsync(client.ReadSwarmHistoryAsync);
        Task<IReadOnlyList<CampaignWait>?> waits =
            TryAsync(async token => trace.State.IsFinal() ? [] : await client.ListWaitsAsync(trace.Id, token));
        Task<AgentStatus?> status = TryAsync(client.StatusAsync);
        Task<IReadOnlyList<SiteStatus>?> sites =
            TryAsync(async token => trace.Remote.Length == 0 ? [] : (await client.Sites.ListAsync(token)).Sites);
        Task<IReadOnlyDictionary<ActivityKind, KindPrediction>?> baselines =
            TryAsync(token => client.ReadBaselinesAsync(trace, token));
        Task<Dictionary<int, Explanation>> explanations = EachAsync(
            StallRule.Sample(trace).Take(MaxExplained),
            (activity, token) => client.ExplainActivityAsync(trace.Id, activity, token));
        TracedActivity[] failed = !trace.HasMessages ? [] :
        [
            .. trace.Activities.Where(one => one.State == ActivityState.Failed).OrderBy(one => one.SinceMicros)
                .DistinctBy(one => (one.Definition.Kind, one.Code)).Take(MaxInspected),
        ];
        Task<Dictionary<int, string[]>> commands = EachAsync(
            failed,
            async (activity, token) => ExportRedactor.Arguments(
                (await client.ShowActivityAsync(trace.Id, activity, token)).Command, []).ToArray());
        Task<Dictionary<int, string>> tails = EachAsync(
            failed.Where(one => one.Code == ErrorCode.ExitCode
                && FailureClassifier.Of(one.Code, one.Message, one.Facts).Rule == FailureRule.ExitCode),
            (activity, token) => ReadTailAsync(client, new LogQuery(trace.Id, activity, TailLines: TailLines), token));

        Task<IReadOnlyList<MissingResult>?> lost = TryAsync(token =>
            client.Copies.FindMissingAsync(trace.Id, null, onlyOfAbsent: !trace.State.IsFinal(), token));
        Task<string?> commandLine = TryAsync(async token =>
            failed.Length == 0 && trace.CanRetry && await lost is not [_, ..]
                ? "" : await LaunchRecorder.CommandLineOfAsync(client, trace.Id, token));

        await Task.WhenAll(
            waits, roster, history, status, sites, baselines, explanations, commands, tails, lost, commandLine);
        return new AnalysisContext
        {
            Agents = (await roster)?.Agents ?? [],
            MemberEvents = (await history)?.Members ?? [],
            Waits = await waits ?? [],
            Sites = await sites ?? [],
            IsLogConnected = (await status)?.Broker.IsConnected ?? true,
            Baselines = await baselines ?? AnalysisContext.Empty.Baselines,
            Explanations = await explanations,
            Commands = await commands,
            LogTails = await tails,
            MissingResults = await lost ?? [],
            CommandLine = await commandLine ?? "",
        };
    }

    // An eviction turns the results that were away into lost ones.
    private static HashSet<(string, bool)> GoneAmong(IEnumerable<AgentEntry> agents) =>
        [.. agents.Where(OutputWhereabouts.HasGone).Select(agent => (agent.Agent, agent.State == "evicted"))];

    // The two streams are kept apart, so that their lines are not mixed.
    private static async Task<string> ReadTailAsync(SwarmClient client, LogQuery query, CancellationToken token)
    {
        List<byte>[] streams = [[], []];
        await foreach (LogPiece piece in client.LogsAsync(query, token))
        {
            List<byte> bytes = streams[piece.IsError ? 1 : 0];
            bytes.AddRange(piece.Content.Span);
            bytes.RemoveRange(0, Math.Max(0, bytes.Count - MaxTailBytes));
        }

        return string.Join('\n', streams.Select(bytes => Encoding.UTF8.GetString([.. bytes]).TrimEnd()));
    }
}
