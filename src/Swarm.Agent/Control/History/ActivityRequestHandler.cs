using System.Runtime.CompilerServices;
using Swarm.Agent.Control.Campaigns;
using Swarm.Agent.Peers.Contracts;
using Swarm.Agent.Runtime;
using Swarm.Agent.Sites;
using Swarm.Agent.Storage.Content;
using Swarm.Agent.Wire;
using Swarm.Core.Authorisation;
using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.Queries;
using Swarm.Protocol;
using V1 = Swarm.Protocol.V1;

namespace Swarm.Agent.Control.History;

/// <summary>Handles control API requests about activities.</summary>
internal sealed class ActivityRequestHandler(
    LocalAgentInfo facts,
    ICoreReader reader,
    CampaignWatch watch,
    DiskContentStore store,
    ActivityLogReader logs,
    OutputPageReader outputPages,
    ContentAccess access,
    TimeProvider time,
    RemoteLogReader remote,
    SiteContent sites)
{
    // The reply has to fit one message.
    private const int MaxVariables = 200;
    private const int MaxValueLength = 1000;

    private static readonly TimeSpan s_pollInterval = TimeSpan.FromMilliseconds(200);

    internal async Task<V1.ActivityReply> ShowAsync(
        V1.ActivityRequest request, CampaignOwner caller, CancellationToken cancellationToken)
    {
        (V1.ActivityReply reply, OutputPage page) = await reader.QueryAsync(
            (core, _) => Show(core.Queries, request, caller), cancellationToken);
        (IReadOnlyList<V1.PublishedOutput> files, reply.NextOutputs) =
            await outputPages.ReadAsync(page, cancellationToken);
        reply.Outputs.AddRange(files);
        return reply;
    }

    internal Task<V1.ExplainReply> ExplainAsync(
        V1.ActivityRequest request, CampaignOwner caller, CancellationToken cancellationToken) =>
        reader.QueryAsync(
            (core, now) =>
            {
                (CampaignQueries campaign, int index) = Find(core.Queries, request.Campaign, request.Activity);
                V1.ExplainReply reply = new();
                AgentId? draining = core.IsDraining ? facts.Agent : null;
                IReadOnlyList<StatusNote> reasons =
                    core.Queries.Reasons(campaign.Graph.Id, index, now, draining, CampaignAccess.Has(caller, campaign));
                reply.Reasons.AddRange(reasons.Select(reason => reason.Text));
                reply.Reasons.AddRange(core.Queries.Policy.Explain(campaign, index, now));
                if (campaign.Activity(index).State.IsFinal() && CampaignAccess.Has(caller, campaign)
                    && watch.LastOf(new ActivityId(campaign.Graph.Id, index)) is { Message.Length: > 0 } last)
                {
                    reply.Reasons.Add($"attempt {last.Attempt} ended with: {last.Message}");
                }

                if (CampaignAccess.Has(caller, campaign))
                {
                    reply.Reasons.AddRange(DescribeReuse(campaign.Graph, index));
                    reply.Reasons.AddRange(DescribeQuarantined(campaign, index));
                }

                reply.Waits.AddRange(reply.Reasons.Select(
                    (_, i) => FactsCodec.Encode(reasons.ElementAtOrDefault(i)?.Facts.Wait) ?? new V1.Wait()));
                reply.Candidates.AddRange(
                    core.Queries.EstimateCandidates(campaign.Graph, index, campaign.Owner, facts.Agent, now)
                        .Select(SummaryMapper.Of));
                return reply;
            },
            cancellationToken);

    internal Task<V1.PredictionsReply> PredictAsync(
        V1.PredictionsRequest request, CancellationToken cancellationToken) =>
        reader.QueryAsync((core, _) => PredictionPages.Read(core.Queries, request), cancellationToken);

    internal IAsyncEnumerable<V1.ProvenancePage> ReadProvenanceAsync(
        V1.ProvenanceRequest request, CampaignOwner caller, CancellationToken cancellationToken) =>
        new ProvenanceWalk(new RunReader(reader, watch, outputPages, caller, time))
            .ReadAsync(request, cancellationToken);

    internal IAsyncEnumerable<V1.AttemptPage> ReadAttemptAsync(
        V1.AttemptRequest request, CampaignOwner caller, CancellationToken cancellationToken) =>
        new AttemptReader(facts.Agent, reader, watch, store.Folders, outputPages, access)
            .ReadAsync(request, caller, cancellationToken);

    private IEnumerable<string> DescribeReuse(CampaignGraph graph, int index)
    {
        IReadOnlyList<CampaignChange> history = watch.HistoryOf(new ActivityId(graph.Id, index));
        if (history is [.., { Figures.IsReused: true }])
        {
            yield return "it did not run: an earlier result was reused, because nothing that it depends on has changed";
        }
        else if (history.LastOrDefault(change => change.Figures is { RerunReason.Length: > 0 }) is { } rerun)
        {
            string earlier = graph.Settings.ResumeFrom is { } id ? $"the result of campaign {id}" : "an earlier result";
            yield return $"{earlier} was not reused: {Printable.Of(rerun.Figures!.RerunReason, 500)}";
        }

        string environment = history.LastOrDefault(change => change.Figures is not null)?.Figures?.Environment ?? "";
        foreach (string line in environment.Split('\n', StringSplitOptions.RemoveEmptyEntries))
        {
            yield return $"its {Printable.Of(line, line.Length)}";
        }
    }

    // Reports inputs and outputs of an activity that this agent has quarantined as corrupt.
    private IEnumerable<string> DescribeQuarantined(CampaignQueries campaign, int index)
    {
        ILookup<Digest, DateTimeOffset> found = store.Quarantined.ToLookup(one => one.Digest, one => one.Found);
        int[] activities = [.. campaign.Graph.Parents(index), index];
        return found.Count == 0 ? [] : activities
            .SelectMany(one => campaign.Activity(one).Outputs?.Files ?? [])
            .Where(file => found.Contains(file.Digest))
            .Select(file => $"'{Printable.Of(file.Path)}' (content {file.Digest.Short}) was corrupt on the disk of "
                + $"{facts.Agent}, found at {found[file.Digest].Last():yyyy-MM-dd HH:mm:ss} UTC: it is in "
                + "quarantine there, and another copy is used");
    }

    internal async IAsyncEnumerable<V1.LogChunk> LogsAsync(
        V1.LogsRequest request,
        CampaignOwner caller,
        [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        (ActivityId id, Attempt attempt, bool hasLog) = await reader.QueryAsync(
            (core, _) =>
            {
                (CampaignQueries campaign, int index) = Find(core.Queries, request.Campaign, request.Activity);
                CampaignAccess.Require(caller, campaign, "read its logs");
                return (
                    new ActivityId(campaign.Graph.Id, index),
                    request.Attempt > 0 ? new Attempt(request.Attempt) : campaign.Activity(index).Attempt,
                    campaign.Graph.Activities[index].Plugin != Expansion.Plugin);
            },
            cancellationToken);
        if (request.Follow)
        {
            await WhenAssignedAsync(id, attempt, cancellationToken);
        }

        if (!hasLog)
        {
            yield break;
        }

        attempt = watch.RunOf(id, attempt);
        AgentId? holder = watch.HolderOf(id, attempt) ?? await reader.QueryAsync(
            (core, _) => core.Queries.Find(id.Campaign)?.Activity(id.Index).Agent, cancellationToken);
        if (holder?.Site is { } site && !logs.Has(id, attempt))
        {
            // The log of an attempt that has ended is at the agent that was the gateway then.
            holder = (await IsRunningAsync(id, attempt, cancellationToken) ? null
                : await remote.FindCopyAsync(id, attempt, cancellationToken))
                ?? (await sites.GatewayOfAsync(site, cancellationToken)).Agent;
        }

        bool here = holder is null || holder == facts.Agent || request.LocalOnly || logs.Has(id, attempt);
        IAsyncEnumerable<V1.LogChunk> chunks = here
            ? LocalAsync(id, attempt, request.Follow, request.TailLines, cancellationToken)
            : remote.ReadAsync(holder!.Value, id, attempt, request, cancellationToken);
        bool isEmpty = true;
        await foreach (V1.LogChunk chunk in chunks)
        {
            isEmpty = false;
            yield return chunk;
        }

        // The holder cannot tell a silent program from a log that it has lost with its disk.
        if (isEmpty && holder is { Site: null } && !request.LocalOnly && !logs.Has(id, attempt)
            && !await IsRunningAsync(id, attempt, cancellationToken)
            && await remote.FindCopyAsync(id, attempt, cancellationToken) is { } other)
        {
            await foreach (V1.LogChunk chunk in remote.ReadAsync(other, id, attempt, request, cancellationToken))
            {
                yield return chunk;
            }
        }
    }

    /// <summary>Reads an attempt's log from this agent's disk, or as a gateway, for clients and peers.</summary>
    internal IAsyncEnumerable<V1.LogChunk> LocalAsync(
        ActivityId id, Attempt attempt, bool follow, int tailLines, CancellationToken cancellationToken) =>
        watch.HolderOf(id, attempt)?.Site is { } site && !logs.Has(id, attempt)
        ? sites.ReadLogsAsync(site, id, attempt, new() { Follow = follow, TailLines = tailLines }, cancellationToken)
        : logs.ReadAsync(
            id,
            attempt,
            tailLines,
            token => follow ? IsRunningAsync(id, attempt, token) : Task.FromResult(false),
            cancellationToken);

    /// <summary>Serves a peer's log request; null if the query names no attempt.</summary>
    internal IAsyncEnumerable<TaskOutputChunk>? Pieces(PeerLogQuery query, CancellationToken cancellationToken) =>
        query.Attempt is { } attempt
            ? Pieces(LocalAsync(query.Activity, attempt, query.Follow, query.TailLines, cancellationToken)) : null;

    private static async IAsyncEnumerable<TaskOutputChunk> Pieces(IAsyncEnumerable<V1.LogChunk> chunks)
    {
        await foreach (V1.LogChunk chunk in chunks)
        {
            yield return PeerLogs.Read(chunk);
        }
    }

    // The location of an attempt's log is only known once the attempt is assigned.
    private async Task WhenAssignedAsync(ActivityId id, Attempt attempt, CancellationToken cancellationToken)
    {
        while (await reader.QueryAsync(
            (core, _) => core.Queries.Find(id.Campaign)?.Activity(id.Index) is
            { State: ActivityState.Created or ActivityState.Queued } waiting && waiting.Attempt == attempt,
            cancellationToken))
        {
            await Task.Delay(s_pollInterval, time, cancellationToken);
        }
    }

    private Task<bool> IsRunningAsync(ActivityId id, Attempt attempt, CancellationToken cancellationToken) =>
        reader.QueryAsync(
            (core, _) => core.Queries.Find(id.Campaign)?.Activity(id.Index) is { } activity
                && (activity.Attempt == attempt || core.Queries.MayGoOn(id, attempt)) && !activity.State.IsFinal(),
            cancellationToken);

    private (V1.ActivityReply Reply, OutputPage Outputs) Show(
        CoreQueries queries, V1.ActivityRequest request, CampaignOwner caller)
    {
        (CampaignQueries campaign, int index) = Find(queries, request.Campaign, request.Activity);
        CampaignAccess.Require(caller, campaign, "read the details of its activities");
        ActivitySpec spec = campaign.Graph.Activities[index];
        V1.ActivityReply reply = new()
        {
            Summary = SummaryMapper.Of(campaign, index, watch),
            Progress = campaign.Activity(index).Note,
            HasNoOutputs = campaign.Activity(index) is { State: ActivityState.Completed, Outputs.Count: 0 },
        };
        reply.Command.AddRange(spec.Arguments.Select(DataRef.Redact));
        foreach ((string name, string value) in spec.Environment.OrderBy(one => one.Key, StringComparer.Ordinal)
            .Take(MaxVariables))
        {
            reply.Variables[name] = Printable.Of(ExportRedactor.Metadata(name, value), MaxValueLength);
        }

        if (CallDetails.Of(spec, campaign.Activity(index).Outputs) is var (method, source, arguments, result))
        {
            reply.Call = new() { Method = method, Source = source, Arguments = { arguments }, Value = result };
        }

        reply.Inputs.AddRange(spec.Inputs.Select(input => input.Ref.Redacted));
        reply.DeclaredOutputs.AddRange(spec.Outputs.Select(output => output.Redacted));
        reply.DeclaredOutputs.AddRange(spec.OutputPatterns.Select(pattern => pattern.Glob));
        reply.History.AddRange(watch.HistoryOf(new ActivityId(campaign.Graph.Id, index))
            .Select(change => ControlMapping.Write(change, campaign.Graph)));
        return (reply, OutputPageReader.Choose(campaign, [index], request.SkipOutputs));
    }

    private static (CampaignQueries Campaign, int Index) Find(CoreQueries queries, string campaign, string activity)
    {
        CampaignQueries found = CampaignSelector.Campaign(queries, campaign);
        return (found, CampaignSelector.Activity(found, activity));
    }
}
