using Swarm.Analysis.Traces;
using Swarm.Protocol;
using Swarm.Sdk;
using V1 = Swarm.Protocol.V1;

namespace Swarm.Analysis.Client;

/// <summary>Reads history through a client, with its user's rights and its failover between agents.</summary>
public static class HistoryClient
{
    private const int FiguresPerChange = 10;
    private const int MaxTries = 10;

    /// <summary>Reads a campaign, named by an id, an id prefix, a name or <c>last</c>.</summary>
    public static async Task<CampaignTrace> ReadTraceAsync(
        this SwarmClient client, string campaign, CancellationToken cancellationToken)
    {
        for (int tries = 0; tries < MaxTries; tries++)
        {
            V1.TraceReply first = await ReadPageAsync(client, campaign, 0, 0, cancellationToken);
            campaign = first.Summary.Id;

            // Read side by side, so that the agent encodes one page while another is decoded.
            Task<CampaignTrace?> definitions = ReadDefinitionsAsync(client, first, cancellationToken);
            Task<List<V1.TraceReply>> changes = ReadChangesAsync(client, campaign, 0, cancellationToken);
            await Task.WhenAll(definitions, changes);
            if (await definitions is { } trace)
            {
                // Later changes may concern activities that were generated since the first page.
                List<V1.TraceReply> replies = await changes;
                return Apply(trace, replies, HasGrown(trace, replies) ? (int)first.Summary.LastChange : int.MaxValue);
            }
        }

        throw new SwarmException(
            ErrorCode.NotReady, $"Campaign {campaign} grows faster than it can be read. Try again later.");
    }

    /// <summary>
    /// Brings a trace up to date by reading only the changes that it lacks, unless the campaign has grown or an earlier
    /// change has got the figures of a canceled attempt.
    /// </summary>
    public static async Task<CampaignTrace> RefreshAsync(
        this SwarmClient client, CampaignTrace trace, CancellationToken cancellationToken)
    {
        List<V1.TraceReply> replies = await ReadChangesAsync(client, trace.Id, trace.LastChange, cancellationToken);
        CampaignTrace? next = HasGrown(trace, replies) ? null : Apply(trace, replies, int.MaxValue);
        return next is not null && next.CanceledFigures >= replies[0].CanceledFigures
            ? next : await client.ReadTraceAsync(trace.Id, cancellationToken);
    }

    /// <summary>Reads a campaign's activities without their history; null if it grew meanwhile.</summary>
    public static async Task<CampaignTrace?> ReadGraphAsync(
        this SwarmClient client, string campaign, CancellationToken cancellationToken) =>
        await ReadDefinitionsAsync(
            client, await ReadPageAsync(client, campaign, 0, 0, cancellationToken), cancellationToken);

    /// <summary>Reads how a campaign was started and what its steps run.</summary>
    public static async Task<CampaignDefinition> ReadDefinitionAsync(
        this SwarmClient client, string campaign, CancellationToken cancellationToken)
    {
        V1.TraceReply reply = await client.Connection.CallAsync(
            (control, request, options) => control.ReadTraceAsync(request, options),
            new V1.TraceRequest
            {
                Campaign = campaign,
                FromActivity = int.MaxValue,
                AfterChange = long.MaxValue,
                WithDefinition = true,
            },
            cancellationToken);
        return reply.Definition is not { } definition ? CampaignDefinition.Unknown : new CampaignDefinition(
            definition.Launch is not { } launch ? null : new LaunchRecord
            {
                CommandLine = launch.CommandLine,
                Parameters = launch.Parameters,
                Sources = launch.Sources,
            },
            [
                .. definition.Steps.Select(step => new CampaignDefinition.StepDefinition(
                    step.Name, step.Activity, CommandText.Of(step.Command), [.. step.Environments])),
            ]);
    }

    public static async Task<SwarmHistory> ReadSwarmHistoryAsync(
        this SwarmClient client, CancellationToken cancellationToken)
    {
        V1.SwarmHistoryReply reply = await client.Connection.CallAsync(
            (control, request, options) => control.SwarmHistoryAsync(request, options),
            new V1.SwarmHistoryRequest(),
            cancellationToken);
        return new SwarmHistory(
            [.. reply.Members.Select(
                one => new SwarmHistory.MemberEvent(one.BrokerMicros, one.Agent, one.Kind, one.Detail))],
            [
                .. reply.Decisions.Select(one => new SwarmHistory.Interval(
                    one.StartMicros, one.Decisions, one.Assignments, one.MeanLatencyMicros, one.MaxLatencyMicros)),
            ],
            reply.NowMicros);
    }

    /// <summary>The assignment of an attempt, or of the latest for 0; null if it was not assigned.</summary>
    public static async Task<Assignment?> ReadAssignmentAsync(
        this SwarmClient client, string campaign, int activity, int attempt, CancellationToken cancellationToken)
    {
        V1.AssignmentReply reply = await client.Connection.CallAsync(
            (control, request, options) => control.ShowAssignmentAsync(request, options),
            new V1.AssignmentRequest { Campaign = campaign, Activity = $"@{activity}", Attempt = attempt },
            cancellationToken);
        return reply.Attempt == 0 ? null : new Assignment(
            reply.Attempt,
            reply.Agent,
            reply.Decision is not { } decided ? null : new Assignment.Decision(
                decided.LogSequence, decided.Slot, decided.Ballot, decided.Batch, decided.Assignments,
                [.. decided.Voters], decided.Author),
            [
                .. reply.Bids.Select(bid =>
                    new Assignment.Bid(bid.Agent, bid.BudgetMilliCores, bid.MoveMicros, bid.RunMicros, bid.ShipMicros)),
            ]);
    }

    private static bool HasGrown(CampaignTrace trace, List<V1.TraceReply> replies) =>
        replies[^1].Summary.Activities > trace.Activities.Count;

    // Null if the campaign grew between two pages, which changes the dependencies and kinds of earlier ones. An open
    // campaign may never stop growing, but its program changes no earlier step.
    private static async Task<CampaignTrace?> ReadDefinitionsAsync(
        SwarmClient client, V1.TraceReply first, CancellationToken cancellationToken)
    {
        await Task.Yield();
        V1.CampaignSummary summary = first.Summary;
        List<ActivityDefinition> activities = [];
        List<ActivityKind> kinds = [];
        Decode(first.Activities ?? new V1.ActivityColumnPage(), kinds, activities);
        while (activities.Count < summary.Activities)
        {
            V1.TraceReply next = await ReadPageAsync(client, summary.Id, activities.Count, 0, cancellationToken);
            bool fits = summary.Program != V1.ProgramState.None
                && next.Activities.Kinds.All(kind => kind < kinds.Count + next.Activities.NewKinds.Count);
            if (next.Summary.Activities != summary.Activities && !fits)
            {
                return null;
            }

            summary = next.Summary;
            Decode(next.Activities, kinds, activities);
        }

        return new CampaignTrace(summary.Id, summary.Name, activities)
        {
            Owner = summary.Owner,
            ResumedFrom = summary.ResumedFrom,
        };
    }

    // A busy campaign always has newer changes, so this stops at those that the first reply announces.
    private static async Task<List<V1.TraceReply>> ReadChangesAsync(
        SwarmClient client, string campaign, long after, CancellationToken cancellationToken)
    {
        List<V1.TraceReply> replies = [];
        do
        {
            replies.Add(await ReadPageAsync(client, campaign, int.MaxValue, after, cancellationToken));
            after += replies[^1].Changes.Activities.Count;
        }
        while (after < replies[0].Summary.LastChange && replies[^1].Changes.Activities.Count > 0);

        return replies;
    }

    private static CampaignTrace Apply(CampaignTrace trace, List<V1.TraceReply> replies, int maxChanges)
    {
        V1.TraceReply last = replies[^1];
        trace = trace with
        {
            NowMicros = Math.Max(trace.NowMicros, last.NowMicros),
            HasMessages = last.HasMessages,
            IsFromPegasus = last.IsFromPegasus,
            Remote = last.Summary.Remote,
            Program = (ProgramState)last.Summary.Program,
            ProgramFailure = last.ProgramFailure,
        };
        trace = replies[0].Changes.Activities.Count == 0
            ? trace : trace.With(replies.SelectMany(reply => Decode(reply.Changes)).Take(maxChanges));
        return trace.Excusing(last.Excused);
    }

    private static Task<V1.TraceReply> ReadPageAsync(
        SwarmClient client, string campaign, int fromActivity, long afterChange, CancellationToken cancellationToken) =>
        client.Connection.CallAsync(
            (control, request, options) => control.ReadTraceAsync(request, options),
            new V1.TraceRequest { Campaign = campaign, FromActivity = fromActivity, AfterChange = afterChange },
            cancellationToken);

    private static void Decode(
        V1.ActivityColumnPage page, List<ActivityKind> kinds, List<ActivityDefinition> activities)
    {
        kinds.AddRange(page.NewKinds.Select(kind => new ActivityKind(kind.Name, kind.Plugin)));
        int[] parents = [.. page.Parents];
        HashSet<int> hooks = [.. page.Hooks], services = [.. page.Services];
        Dictionary<long, RunLimits> ceilings =
            page.Ceilings.Chunk(3).ToDictionary(one => one[0], one => new RunLimits(one[1], one[2]));
        Resources previous = Resources.OneCore;
        for (int i = 0, at = 0; i < page.Names.Count; at += page.ParentCounts[i++])
        {
            Resources needs = new(page.MilliCores[i], page.MemoryBytes[i], page.Gpus[i]);
            activities.Add(
                new ActivityDefinition(page.Names[i], kinds[page.Kinds[i]], parents[at..(at + page.ParentCounts[i])])
                {
                    Needs = previous = needs == previous ? previous : needs,
                    TimeLimitMicros = page.TimeLimitMicros[i],
                    ExpectedMicros = page.ExpectedMicros[i],
                    Ceiling = ceilings.GetValueOrDefault(i),
                    IsHook = hooks.Contains(i),
                    IsService = services.Contains(i),
                });
        }
    }

    private static IEnumerable<TraceChange> Decode(V1.ChangeColumnPage page)
    {
        long micros = 0;
        for (int i = 0, message = 0, figures = 0; i < page.Activities.Count; i++)
        {
            micros += page.Micros[i];
            string agent = page.Agents[i] < 0 ? "" : page.AgentNames[page.Agents[i]];
            bool hasMessage = message < page.MessagePositions.Count && page.MessagePositions[message] == i;
            int at = figures < page.FigurePositions.Count && page.FigurePositions[figures] == i
                ? FiguresPerChange * figures++ : -1;
            yield return new TraceChange(
                micros, page.Activities[i], (ActivityState)page.States[i], page.Attempts[i], agent)
            {
                Code = (ErrorCode)page.Codes[i],
                Facts = !hasMessage ? StatusFacts.None
                    : message < page.Facts.Count ? FactsCodec.Decode(page.Facts[message]) : null,
                Message = hasMessage ? page.Messages[message++] : null,
                Figures = at < 0 ? null
                    : page.Workers.TryGetValue(i, out string? worker) ? FiguresAt(page, at).OnWorker(worker)
                    : FiguresAt(page, at),
                InputBytes = page.InputBytes.Count == 0 ? 0 : page.InputBytes[i],
                OutputBytes = at < 0 ? 0 : page.Figures[at + 8],
            };
        }
    }

    private static RunFigures FiguresAt(V1.ChangeColumnPage page, int at)
    {
        Google.Protobuf.Collections.RepeatedField<long> values = page.Figures;
        int limits = 2 * (at / FiguresPerChange);
        return new(values[at], values[at + 1], values[at + 2], values[at + 3])
        {
            Usage = new ProgramUsage(values[at + 4], values[at + 5], values[at + 6], values[at + 7]),
            IsReused = values[at + 9] != 0,
            Granted = page.Granted.Count == 0 ? default : new(page.Granted[limits], page.Granted[limits + 1]),
        };
    }
}
