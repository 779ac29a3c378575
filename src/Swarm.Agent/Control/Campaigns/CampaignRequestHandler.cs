using System.Runtime.CompilerServices;
using Swarm.Agent.Runtime;
using Swarm.Agent.Security.Users;
using Swarm.Agent.Wire;
using Swarm.Core;
using Swarm.Core.Authorisation;
using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.Queries;
using Swarm.Protocol;
using V1 = Swarm.Protocol.V1;

namespace Swarm.Agent.Control.Campaigns;

/// <summary>Handles control API requests about campaigns.</summary>
internal sealed class CampaignRequestHandler(
    LocalAgentInfo facts, ICoreReader reader, CampaignWatch watch, OutputPageReader outputPages,
    SubmissionHandler submissions, LostResultFinder losses, ResumePlanner resume, UserAuthenticator users)
{
    private const int DefaultPage = 1000;
    private const int DefaultList = 100;

    internal Task<V1.SubmitReply> SubmitAsync(
        V1.SubmitRequest request, CampaignOwner caller, CancellationToken cancellationToken) =>
        submissions.SubmitAsync(request, caller, cancellationToken);

    internal async Task<V1.PlanReply> PlanAsync(
        V1.SubmitRequest request, CampaignOwner caller, CancellationToken cancellationToken)
    {
        CampaignDocument document = await submissions.ReadAsync(request, caller, cancellationToken);
        return await CampaignPlanner.MakeAsync(
            document.Graph, caller, facts.Agent, reader, resume, cancellationToken);
    }

    internal Task<V1.ListCampaignsReply> ListAsync(
        V1.ListCampaignsRequest request, CampaignOwner caller, CancellationToken cancellationToken) =>
        reader.QueryAsync(
            (core, now) =>
            {
                V1.ListCampaignsReply reply = new();
                HeaderList all = core.Queries.Headers;
                HeaderList wanted = request.OwnName.Length == 0 ? all : all.Named(request.OwnName).OwnedBy(caller.Name);
                IEnumerable<CampaignHeader> found = request.UnfinishedOf.Length == 0 ? wanted.NewestFirst()
                    : wanted.OwnedBy(request.UnfinishedOf).NewestFirst().Where(campaign => !campaign.State.IsFinal());
                reply.Campaigns.AddRange(found
                    .Take(request.Limit > 0 ? request.Limit : DefaultList)
                    .Select(campaign => SummaryMapper.Of(campaign, core.Queries, now)));
                if (request.UnfinishedOf.Length > 0)
                {
                    reply.Revoked.AddRange(found.Take(reply.Campaigns.Count)
                        .Where(one => users.GetRevocationReason(one.Id) is not null).Select(one => one.Id.Text));
                }

                return reply;
            },
            cancellationToken);

    internal async Task<V1.ShowCampaignReply> ShowAsync(
        V1.ShowCampaignRequest request, CampaignOwner caller, CancellationToken cancellationToken)
    {
        (V1.ShowCampaignReply reply, OutputPage? page) = await reader.QueryAsync(
            (core, now) => Show(core, now, request, caller), cancellationToken);
        if (page is not null)
        {
            (IReadOnlyList<V1.PublishedOutput> files, reply.NextPublished) =
                await outputPages.ReadAsync(page, cancellationToken);
            reply.Published.AddRange(files);
            reply.PublishedCursor = page.Cursor;
        }

        return reply;
    }

    internal async IAsyncEnumerable<V1.CampaignChange[]> WatchAsync(
        V1.WatchCampaignRequest request,
        CampaignOwner caller,
        [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        (CampaignGraph graph, bool isOwn) = await reader.QueryAsync(
            (core, _) =>
            {
                CampaignQueries found = SeenChangeCheck.IsBehind(request.Seen, core.Queries, watch)
                    ? throw new SwarmException(
                        ErrorCode.NotReady, $"{facts.Agent} is behind the log; try again, or use another agent")
                    : CampaignSelector.Campaign(core.Queries, request.Campaign);
                return (found.Graph, CampaignAccess.Has(caller, found));
            },
            cancellationToken);
        Func<CampaignGraph> latestGraph = watch.TrackGraph(graph.Id);
        await foreach (IReadOnlyList<CampaignChange> slice in
            watch.ReadAsync(graph.Id, request.After, cancellationToken))
        {
            V1.CampaignChange[] changes = [.. slice.Select(Encode)];
            if (request.WithValues && isOwn && slice.Any(change => change.State == ActivityState.Completed))
            {
                await reader.QueryAsync(
                    (core, _) => AddValues(changes, core.Queries.Find(graph.Id)), cancellationToken);
            }

            yield return changes;
        }

        V1.CampaignChange Encode(CampaignChange change)
        {
            graph = change.Activity < graph.Activities.Count ? graph : latestGraph();
            V1.CampaignChange wire = ControlMapping.Write(change, graph);
            (wire.Message, wire.Facts) = isOwn ? (wire.Message, wire.Facts) : ("", null);
            return wire;
        }
    }

    private static V1.CampaignChange[] AddValues(V1.CampaignChange[] changes, CampaignQueries? campaign)
    {
        foreach (V1.CampaignChange change in changes.Where(one => one.Activity >= 0))
        {
            if (change.State == V1.ActivityState.Completed
                && campaign?.ValueOf(change.Activity, new Attempt(change.Attempt)) is { } value)
            {
                change.Value = Google.Protobuf.UnsafeByteOperations.UnsafeWrap(value);
            }
        }

        return changes;
    }

    internal async Task<V1.CancelCampaignReply> CancelAsync(
        V1.CancelCampaignRequest request, CampaignOwner caller, CancellationToken cancellationToken)
    {
        (CampaignId id, bool isFinal) = await reader.QueryAsync(
            (core, _) =>
            {
                CampaignQueries found = CampaignSelector.Campaign(core.Queries, request.Campaign);
                CampaignAccess.Require(caller, found, "cancel it");
                return (found.Graph.Id, found.State.IsFinal());
            },
            cancellationToken);
        bool isCanceled = false;
        if (!isFinal)
        {
            string who = caller.IsNamed ? $"{caller}" : "its user";
            string reason = request.Reason.Length == 0 ? $"canceled by {who}"
                : caller.IsNamed ? $"{request.Reason} (by {who})" : request.Reason;
            isCanceled = await submissions.RequestAsync(
                new LogEntry.CampaignCanceled(id, Printable.Of(reason, 500)) { IsSafe = !request.Now },
                request.Order,
                queries => queries.HeaderOf(id)?.State.IsFinal() != false,
                why => new SwarmException(ErrorCode.CampaignConflict, $"campaign {id} was not canceled: {why}"),
                cancellationToken);
        }

        return new V1.CancelCampaignReply { CampaignId = id.Text, Canceled = isCanceled };
    }

    internal async Task<V1.CancelActivitiesReply> CancelActivitiesAsync(
        V1.CancelActivitiesRequest request, CampaignOwner caller, CancellationToken cancellationToken)
    {
        (CampaignId id, int[] open) = await reader.QueryAsync(
            (core, _) =>
            {
                CampaignQueries found = CampaignSelector.Campaign(core.Queries, request.Campaign);
                CampaignAccess.Require(caller, found, "cancel its activities");
                int[] named = request.Activities.Count > 0
                    ? [.. request.Activities.Select(name => CampaignSelector.Activity(found, name)).Distinct()]
                    : throw new SwarmException(ErrorCode.BadReference, "name at least one activity to cancel");
                return (found.Graph.Id, Array.FindAll(named, index => !found.Activity(index).State.IsFinal()));
            },
            cancellationToken);
        string reason = request.Reason.Length > 0 ? request.Reason : $"canceled by {caller}";
        bool isCanceled = open.Length > 0 && await submissions.RequestAsync(
            new LogEntry.ActivitiesCanceled(id, open, Printable.Of(reason, 500)),
            request.Order,
            queries => queries.Find(id) is not { } found || open.All(index => found.Activity(index).State.IsFinal()),
            why => new SwarmException(ErrorCode.CampaignConflict, $"the activities were not canceled: {why}"),
            cancellationToken);
        return new V1.CancelActivitiesReply { CampaignId = id.Text, Canceled = isCanceled ? open.Length : 0 };
    }

    internal async Task<V1.RetryCampaignReply> RetryAsync(
        V1.RetryCampaignRequest request, CampaignOwner caller, RunOrder? program, CancellationToken cancellationToken)
    {
        (CampaignId id, int[] chosen) = await reader.QueryAsync(
            (core, _) =>
            {
                CampaignQueries found = CampaignSelector.Campaign(core.Queries, request.Campaign);
                CampaignAccess.Require(caller, found, "retry it");
                if (users.GetVerificationError(found) is { } error)
                {
                    throw new SwarmException(
                        ErrorCode.NotAllowed,
                        $"campaign {found.Graph.Id} cannot be retried, because agents no longer accept its owner's "
                        + $"signature; run it as a new campaign with 'swarm campaign run FILE' ({error})");
                }

                if (found.Header.Program.State is ProgramState.Failed or ProgramState.Canceled)
                {
                    throw new SwarmException(
                        ErrorCode.CampaignConflict,
                        $"campaign {found.Graph.Id} cannot be retried, because its program did not complete; run its "
                        + $"file again with --continue {found.Graph.Id}, which keeps the finished steps");
                }

                int[] named = [.. request.Activities.Select(name => CampaignSelector.Activity(found, name))];
                return (found.Graph.Id, named);
            },
            cancellationToken);
        (LostOutput[] lost, string warning) = await losses.FindAsync(id, chosen, cancellationToken);
        int Count(CoreQueries queries) => CampaignSelector.Campaign(queries, id.Text).CountRetried(
            program is null ? chosen : [-1], lost);
        int retried = await reader.QueryAsync((core, _) => Count(core.Queries), cancellationToken);
        string spared = await reader.QueryAsync(
            (core, _) => DescribeSpared(CampaignSelector.Campaign(core.Queries, id.Text), chosen), cancellationToken);
        bool isRetried = retried > 0 && await submissions.RequestAsync(
            new LogEntry.CampaignRetried(id, chosen) { Lost = lost, Attempt = program?.Attempt },
            request.Order,
            queries => Count(queries) == 0,
            why => new SwarmException(ErrorCode.CampaignConflict, $"campaign {id} was not retried: {why}"),
            cancellationToken);
        return new V1.RetryCampaignReply
        {
            CampaignId = id.Text,
            Reopened = isRetried ? retried : 0,
            Lost = isRetried ? lost.Length : 0,
            Warning = $"{warning}\n{spared}".Trim(),
        };
    }

    private static string DescribeSpared(CampaignQueries campaign, int[] named)
    {
        const int MaxNamed = 5;
        IReadOnlyList<int> spared = campaign.SparedByRetry(named);
        IEnumerable<string> names =
            spared.Take(MaxNamed).Select(index => $"'{Printable.Of(campaign.Graph.Activities[index].Name, 60)}'");
        return spared.Count == 0 ? ""
            : $"Not retried, because a step that starts at most once has to be named: {string.Join(", ", names)}"
                + (spared.Count > MaxNamed ? $" and {spared.Count - MaxNamed} more" : "")
                + $". To start the first again, run 'swarm campaign retry {campaign.Graph.Id} @{spared[0]}'";
    }

    private (V1.ShowCampaignReply Reply, OutputPage? Published) Show(
        AgentCore core, Instant now, V1.ShowCampaignRequest request, CampaignOwner caller)
    {
        CoreQueries queries = core.Queries;

        // The summary tells the client if this agent is only behind.
        _ = SeenChangeCheck.IsBehind(request.Seen, queries, watch);
        CampaignQueries campaign = CampaignSelector.Campaign(queries, request.Campaign);
        V1.ShowCampaignReply reply = new() { Summary = SummaryMapper.WithRemote(campaign.Header, queries, now) };
        int limit = request.Limit > 0 ? request.Limit : DefaultPage;
        reply.Activities.AddRange(Enumerable.Range(0, campaign.Graph.Activities.Count)
            .Where(
                index => !request.OnlyUnfinishedOrFailed || campaign.Activity(index).State != ActivityState.Completed)
            .Skip(request.Skip).Take(limit)
            .Select(index => SummaryMapper.Of(campaign, index, watch)));
        if (!CampaignAccess.Has(caller, campaign))
        {
            foreach (V1.ActivitySummary activity in reply.Activities)
            {
                SummaryMapper.HideMessages(activity);
            }

            return (reply, null);
        }

        if (campaign.RootCause >= 0)
        {
            string name = Printable.Of(campaign.Graph.Activities[campaign.RootCause].Name, 60);
            reply.RootCause = $"'{name}' failed: {campaign.RootCauseMessage}";
            reply.RootCauseActivity = campaign.Graph.Activities[campaign.RootCause].Name;
        }
        else if (campaign.Header.Program.State is ProgramState.Failed or ProgramState.Canceled)
        {
            (reply.RootCause, reply.RootCauseActivity) = (campaign.RootCauseMessage, "");
        }

        CampaignGraph graph = campaign.Graph;
        foreach (V1.ActivitySummary activity in reply.Activities)
        {
            if (queries.Stalls.HolderNoteOf(new ActivityId(graph.Id, activity.Index), now) is { } note)
            {
                (activity.Note, activity.Facts.Wait) = (note.Text, FactsCodec.Encode(note.Facts.Wait));
            }
        }

        (IEnumerable<string> warnings, reply.UnlistedWarnings) =
            request.SkipPublished == 0 ? SummaryMapper.WarningsOf(graph, watch) : ([], 0);
        reply.Warnings.AddRange(warnings);
        reply.Waits.AddRange(request.SkipPublished > 0 ? []
            : queries.Stalls.Of(graph.Id, now, core.IsDraining ? [core.Self.Agent] : []).Select(SummaryMapper.Of));
        reply.Launch = request.WithLaunch ? LaunchCodec.Encode(graph.Settings.Launch)
            : reply.Summary.Program == V1.ProgramState.Absent
                ? new() { CommandLine = graph.Settings.Launch?.CommandLine ?? "" } : null;
        bool IsListed(int index) => request.WithDestinations
            ? graph.Activities[index].Outputs.Any(output => output is DataRef.At or DataRef.Uri)
            : graph.Children(index).ToArray().All(child => graph.Activities[child].Hook is not null)
                && !(request.WithoutLoggedValues && campaign.Activity(index).Outputs?.Content is not null);
        return (reply, request.SkipPublished < 0 ? null
            : OutputPageReader.Choose(campaign, IsListed, request.SkipPublished, request.PublishedCursor));
    }
}
