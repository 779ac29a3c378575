using System.Runtime.CompilerServices;
using Google.Protobuf;
using Grpc.Core;
using Swarm.Protocol.V1;
using Swarm.Sdk.Authoring;
using Swarm.Sdk.Views;
using Swarm.Sdk.Wire;
using CampaignSummary = Swarm.Sdk.Views.CampaignSummary;
using LinkTraffic = Swarm.Sdk.Views.LinkTraffic;
using PluginEntry = Swarm.Sdk.Views.PluginEntry;

namespace Swarm.Sdk;

/// <summary>
/// A thread-safe client for a swarm's control API. Any agent can serve it, because all agents read the same log.
/// </summary>
/// <remarks>
/// Every method throws <see cref="SwarmException"/> if no agent is reachable or the agent refuses, with the agent's
/// error code and a message that names the remedy. <c>last</c> and a campaign's name mean the caller's own newest
/// campaign. If there is none, methods that only read take another user's.
/// </remarks>
public sealed class SwarmClient : IDisposable
{
    private readonly FailoverConnection _link;

    internal SwarmClient(IReadOnlyList<AgentAddress> addresses, TimeProvider time) => _link = new(addresses, time);

    /// <summary>The address of the agent in use, as the user wrote it.</summary>
    public string Agent => _link.Name;

    /// <summary>For calls that are not part of the public API.</summary>
    internal FailoverConnection Connection => _link;

    internal HealthClient Health => new(_link);

    /// <summary>The calls about linked sites.</summary>
    internal SiteClient Sites => new(_link);

    internal CopiesClient Copies => new(_link);

    /// <summary>The calls about triggers.</summary>
    internal TriggerClient Triggers => new(_link);

    /// <summary>Creates a client without connecting yet.</summary>
    /// <param name="agents">
    /// Comma-separated names, sockets or <c>host:port</c> of agents of one swarm; the client fails over between them.
    /// Null selects <c>SWARM_AGENT</c>, or else the first local agent.
    /// </param>
    /// <exception cref="SwarmException">No agent runs on this machine, or an address is invalid.</exception>
    public static SwarmClient Connect(string? agents = null)
    {
        SwarmClient client = Connect(AgentLocator.Default.Locate(agents, Console.Error.WriteLine));
        client.Connection.OnNote = Console.Error.WriteLine;
        return client;
    }

    /// <summary>Creates a client for resolved addresses without connecting yet.</summary>
    public static SwarmClient Connect(IReadOnlyList<AgentAddress> agents) => new(agents, TimeProvider.System);

    /// <summary>Uploads content to the swarm's content store.</summary>
    public async Task<PutReceipt> PutAsync(Stream content, CancellationToken cancellationToken = default)
    {
        await _link.SelectReachableAsync(cancellationToken).ConfigureAwait(false);
        return await new FileUploader(_link).PutAsync(content, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Plans a campaign without running it. If it resumes another, the plan says what is reused.</summary>
    /// <exception cref="CampaignInvalidException">The campaign is invalid; all problems are listed.</exception>
    public async Task<CampaignPlan> PlanAsync(Campaign campaign, CancellationToken cancellationToken = default)
    {
        FrozenCampaign frozen = await campaign.FreezeAsync(this, cancellationToken).ConfigureAwait(false);
        frozen = await Campaign.WithResumeAsync(frozen, this, cancellationToken).ConfigureAwait(false);
        return await PlanAsync(frozen.Bytes, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Lists the campaigns, newest first.</summary>
    /// <param name="limit">The maximum number; 0 for 100.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    public async Task<IReadOnlyList<CampaignSummary>> ListCampaignsAsync(
        int limit = 0, CancellationToken cancellationToken = default)
    {
        ListCampaignsReply reply = await _link.CallAsync(
            (c, r, o) => c.ListCampaignsAsync(r, o), new ListCampaignsRequest { Limit = limit }, cancellationToken)
                .ConfigureAwait(false);
        return [.. reply.Campaigns.Select(CampaignMapper.Of)];
    }

    /// <summary>Gets a campaign with a page of its activities and its first 1,000 published files.</summary>
    /// <param name="campaign">An id, an id prefix, a name, or <c>last</c>.</param>
    /// <param name="page">The page of activities; null for the first 1,000.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    public async Task<CampaignReport> ShowCampaignAsync(
        string campaign, ActivityPage? page = null, CancellationToken cancellationToken = default) =>
        CampaignMapper.Of(await _link.CallAsync(
            (c, r, o) => c.ShowCampaignAsync(r, o), ShowRequestOf(campaign, page), cancellationToken)
                .ConfigureAwait(false));

    /// <summary>One campaign with all or some of its activities, and all files that it published.</summary>
    internal Task<CampaignReport> ShowPublishedAsync(
        string campaign, ActivityPage? page, CancellationToken cancellationToken) =>
        new OutputPager(_link).ShowAsync(ShowRequestOf(campaign, page), cancellationToken);

    /// <summary>A page of a campaign's activities, without the files that it published.</summary>
    internal async Task<CampaignReport> ShowActivitiesAsync(
        string campaign, ActivityPage page, CancellationToken cancellationToken)
    {
        ShowCampaignRequest request = ShowRequestOf(campaign, page);
        request.SkipPublished = -1;
        return CampaignMapper.Of(await _link
            .CallAsync((c, r, o) => c.ShowCampaignAsync(r, o), request, cancellationToken).ConfigureAwait(false));
    }

    /// <summary>Why activities of a campaign make no progress.</summary>
    internal async Task<IReadOnlyList<Views.CampaignWait>> ListWaitsAsync(
        string campaign, CancellationToken cancellationToken) =>
        (await ShowActivitiesAsync(campaign, new(Limit: 1), cancellationToken).ConfigureAwait(false)).Waits;

    /// <summary>Resolves a campaign selector to an id.</summary>
    internal async Task<string> IdOfAsync(string campaign, CancellationToken cancellationToken) =>
        (await SummaryOfAsync(campaign, cancellationToken).ConfigureAwait(false)).Id;

    /// <summary>The same for a change, where <c>last</c> and a name mean only the caller's own campaigns.</summary>
    internal async Task<string> IdToChangeAsync(string campaign, CancellationToken cancellationToken)
    {
        ShowCampaignRequest request = new() { Campaign = campaign, Limit = 1, SkipPublished = -1 };
        return CampaignMapper.Of(
            await _link.CallForOwnAsync((c, r, o) => c.ShowCampaignAsync(r, o), request, cancellationToken)
            .ConfigureAwait(false)).Summary.Id;
    }

    /// <summary>A campaign without its activities and outputs.</summary>
    internal async Task<CampaignSummary> SummaryOfAsync(string campaign, CancellationToken cancellationToken) =>
        (await ShowActivitiesAsync(campaign, new(Limit: 1), cancellationToken).ConfigureAwait(false)).Summary;

    /// <summary>The caller's own campaigns of one name, newest first; at most a hundred.</summary>
    internal async Task<IReadOnlyList<CampaignSummary>> OwnCampaignsAsync(
        string name, CancellationToken cancellationToken)
    {
        ListCampaignsReply reply = await _link.CallAsync(
            (c, r, o) => c.ListCampaignsAsync(r, o), new ListCampaignsRequest { OwnName = name }, cancellationToken)
                .ConfigureAwait(false);
        return [.. reply.Campaigns.Select(CampaignMapper.Of)];
    }

    /// <summary>The campaigns of a user that have not ended, newest first.</summary>
    internal async Task<IReadOnlyList<(string Id, bool IsRevoked)>> UnfinishedCampaignsAsync(
        string owner, CancellationToken cancellationToken)
    {
        ListCampaignsRequest request = new() { UnfinishedOf = owner, Limit = 10_000 };
        ListCampaignsReply reply = await _link
            .CallAsync((c, r, o) => c.ListCampaignsAsync(r, o), request, cancellationToken).ConfigureAwait(false);
        HashSet<string> revoked = [.. reply.Revoked];
        return
        [
            .. reply.Campaigns.Select(CampaignMapper.Of).Where(one => one.Owner == owner && !one.State.IsFinal())
                .Select(one => (one.Id, revoked.Contains(one.Id))),
        ];
    }

    /// <summary>
    /// Lists the activities of a campaign that match a filter, in the order in which they were added.
    /// </summary>
    /// <param name="campaign">An id, an id prefix, a name, or <c>last</c>.</param>
    /// <param name="filter">The filter; null for all.</param>
    /// <param name="cancellationToken">Ends the listing.</param>
    public async IAsyncEnumerable<Views.ActivitySummary> ListActivitiesAsync(
        string campaign, ActivityFilter? filter = null,
        [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        filter ??= new ActivityFilter();
        ListActivitiesRequest request = new()
        {
            Campaign = campaign,
            States = { filter.States.Select(Protocol.ModelCodec.Encode) },
            Agent = filter.Agent,
            NamePattern = filter.Name,
            WithResults = filter.Outputs == OutputScope.Final || filter.WithPlaces,
            Step = filter.Step,
            Indexes = { filter.Indexes },

            // An agent that ignores the indices lists only their range.
            FromIndex = filter.Indexes.DefaultIfEmpty().Min(),
            Outputs = filter.Outputs switch
            {
                OutputScope.Final => ListActivitiesRequest.Types.Outputs.Final,
                OutputScope.All => ListActivitiesRequest.Types.Outputs.Kept,
                _ => ListActivitiesRequest.Types.Outputs.Ignored,
            },
        };
        while (true)
        {
            ListActivitiesReply page = await _link.CallAsync(
                (c, r, o) => c.ListActivitiesAsync(r, o), request, cancellationToken).ConfigureAwait(false);
            foreach (Protocol.V1.ActivitySummary activity in page.Activities)
            {
                yield return CampaignMapper.Of(activity);
            }

            if (page.NextIndex <= request.FromIndex
                || page.NextIndex > filter.Indexes.DefaultIfEmpty(int.MaxValue).Max())
            {
                yield break;
            }

            (request.Campaign, request.FromIndex) = (page.CampaignId, page.NextIndex);
        }
    }

    /// <summary>
    /// Downloads the results of a campaign: the saved ones to their places in the folder, and the others as
    /// <c>FOLDER/ACTIVITY/path</c>. Activities that have not completed are skipped. Unchanged results of other runs are
    /// replaced, unless they are inputs of the campaign. Other files in the way and outdated results are moved to
    /// <c>FOLDER/.swarm-old</c>. The remaining files of other runs stay, and are named on standard error.
    /// </summary>
    /// <param name="campaign">An id, an id prefix, a name, or <c>last</c>.</param>
    /// <param name="folder">The folder to write to; it is created if necessary.</param>
    /// <param name="scope">Which outputs are results.</param>
    /// <param name="cancellationToken">Cancels the download and removes partial files.</param>
    /// <returns>The full paths of the files written.</returns>
    /// <exception cref="IOException">The folder cannot be written.</exception>
    public Task<IReadOnlyList<string>> SaveResultsAsync(
        string campaign, string folder, OutputScope scope = OutputScope.Final,
        CancellationToken cancellationToken = default) =>
        new ResultDownload(this, folder, Warn).SaveAsync(campaign, scope, cancellationToken);

    /// <summary>Streams a campaign's past and then live events until it ends.</summary>
    /// <param name="campaign">The campaign's id.</param>
    /// <param name="after">Only events with a higher number are returned; 0 for all.</param>
    /// <param name="cancellationToken">Stops watching.</param>
    public IAsyncEnumerable<CampaignEvent> WatchAsync(
        string campaign, long after = 0, CancellationToken cancellationToken = default) =>
        WatchAsync(campaign, after, 0, cancellationToken);

    /// <summary>Also takes the highest event number seen before, to detect an agent that lags behind.</summary>
    internal IAsyncEnumerable<CampaignEvent> WatchAsync(
        string campaign, long after, long highestSeen, CancellationToken cancellationToken, bool withValues = false) =>
        new ResumingWatch(_link, campaign, after, highestSeen) { WithValues = withValues }.ReadAsync(cancellationToken);

    /// <summary>Cancels all unfinished activities of a campaign. Returns false if it had already ended.</summary>
    public Task<bool> CancelCampaignAsync(
        string campaign, string reason = "", CancellationToken cancellationToken = default) =>
        CancelCampaignAsync(campaign, reason, now: false, cancellationToken);

    /// <summary>The same, optionally without the safe stop of an open campaign.</summary>
    internal async Task<bool> CancelCampaignAsync(
        string campaign, string reason, bool now, CancellationToken cancellationToken)
    {
        string id = await IdToSignAsync(campaign, cancellationToken).ConfigureAwait(false);
        CancelCampaignRequest request = new()
        {
            Now = now,
            Campaign = id,
            Reason = reason,
            Order = _link.ProveRequest($"cancel {id}"),
        };
        return (await _link.CallAsync((c, r, o) => c.CancelCampaignAsync(r, o), request, cancellationToken)
            .ConfigureAwait(false)).Canceled;
    }

    /// <summary>
    /// Deletes a finished campaign, with its logs and its folder at every agent. <see cref="CollectGarbageAsync"/> then
    /// frees its stored content.
    /// </summary>
    /// <param name="campaign">An id, an id prefix, a name, or <c>last</c>.</param>
    /// <param name="dryRun">Whether to check the request and delete nothing.</param>
    /// <param name="cancellationToken">Stops waiting for the response.</param>
    public async Task<DeletedCampaign> DeleteCampaignAsync(
        string campaign, bool dryRun = false, CancellationToken cancellationToken = default)
    {
        // The id is fixed first, so that a repeated request cannot delete the next campaign of that name.
        DeleteCampaignReply found = await _link.CallAsync(
            (c, r, o) => c.DeleteCampaignAsync(r, o),
            new DeleteCampaignRequest { Campaign = campaign, DryRun = true },
            cancellationToken).ConfigureAwait(false);
        if (!dryRun)
        {
            string id = found.CampaignId;
            await _link.CallAsync(
                (c, r, o) => c.DeleteCampaignAsync(r, o),
                new DeleteCampaignRequest { Campaign = id, Order = _link.ProveRequest($"delete {id}") },
                cancellationToken).ConfigureAwait(false);
        }

        return new DeletedCampaign(found.CampaignId, found.Name, found.OutputBytes) { IsInUse = found.InUse };
    }

    /// <summary>
    /// Removes stored content that no campaign refers to, at every member. For a user who is not an operator, that is
    /// only the content of the user's deleted campaigns.
    /// </summary>
    /// <param name="dryRun">Whether to count what would be removed, and remove nothing.</param>
    /// <param name="cancellationToken">Stops waiting for the response.</param>
    public Task<IReadOnlyList<CollectedGarbage>> CollectGarbageAsync(
        bool dryRun = false, CancellationToken cancellationToken = default) =>
        CollectAsync(dryRun, "", cancellationToken);

    /// <summary>Collects garbage, or removes only the upload with a digest if that is not empty.</summary>
    internal async Task<IReadOnlyList<CollectedGarbage>> CollectAsync(
        bool dryRun, string upload, CancellationToken cancellationToken)
    {
        // An agent of 0.5.0 would skip the digest, and collect all garbage.
        if (upload.Length > 0 && await _link.BriefStatusAsync(cancellationToken).ConfigureAwait(false)
            is { Version: ['0', '.', '5', '.', ..] } previous)
        {
            throw new SwarmException(
                Model.ErrorCode.PeerRefused,
                $"Agent {Printable.Of(previous.Agent)} runs version 0.5, which cannot remove an upload. Upgrade it.");
        }

        string order = $"{(dryRun ? "gc dry-run" : "gc")} {upload}".TrimEnd();
        CollectGarbageReply reply = await _link.CallAsync(
            (c, r, o) => c.CollectGarbageAsync(r, o),
            new CollectGarbageRequest { DryRun = dryRun, Upload = upload, Order = _link.ProveRequest(order) },
            TimeSpan.FromHours(1),
            cancellationToken).ConfigureAwait(false);
        return [.. reply.Agents.Select(one => new CollectedGarbage(one.Name, one.Files, one.Bytes, one.Problem))];
    }

    /// <summary>Cancels activities and skips their dependents; the rest of the campaign continues.</summary>
    /// <param name="campaign">An id, an id prefix, a name, or <c>last</c>.</param>
    /// <param name="activities">The activities' names.</param>
    /// <param name="reason">The reason, stored with the activities.</param>
    /// <param name="cancellationToken">Stops waiting for the response.</param>
    /// <returns>How many of them had not ended.</returns>
    public async Task<int> CancelActivitiesAsync(
        string campaign, IReadOnlyList<string> activities, string reason = "",
        CancellationToken cancellationToken = default)
    {
        string id = await IdToSignAsync(campaign, cancellationToken).ConfigureAwait(false);
        CancelActivitiesRequest request = new()
        {
            Campaign = id,
            Activities = { activities },
            Reason = reason,
            Order = _link.ProveRequest($"cancel-activities {id}"),
        };
        return (await _link.CallAsync((c, r, o) => c.CancelActivitiesAsync(r, o), request, cancellationToken)
            .ConfigureAwait(false)).Canceled;
    }

    /// <summary>Lets an activity that waits for approval, and those after it, go on. Only the owner may.</summary>
    /// <param name="campaign">An id, an id prefix, a name, or <c>last</c>.</param>
    /// <param name="activity">The activity's name.</param>
    /// <param name="reason">A reason for its history; may be empty.</param>
    /// <param name="cancellationToken">Stops waiting for the response.</param>
    /// <returns>False if it had been approved before.</returns>
    public Task<bool> ApproveAsync(
        string campaign, string activity, string reason = "", CancellationToken cancellationToken = default) =>
        DecideAsync(campaign, activity, approves: true, reason, cancellationToken);

    /// <summary>Cancels an activity that waits for approval, and skips those after it.</summary>
    /// <inheritdoc cref="ApproveAsync" path="/param"/>
    /// <returns>False if it had been rejected before.</returns>
    public Task<bool> RejectAsync(
        string campaign, string activity, string reason = "", CancellationToken cancellationToken = default) =>
        DecideAsync(campaign, activity, approves: false, reason, cancellationToken);

    /// <summary>
    /// Retries failed, canceled or skipped activities, and those whose results are lost. Returns their number.
    /// </summary>
    /// <param name="campaign">An id, an id prefix, a name, or <c>last</c>.</param>
    /// <param name="activities">The activities' names; empty for all that did not succeed.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    public async Task<int> RetryCampaignAsync(
        string campaign, IReadOnlyList<string> activities, CancellationToken cancellationToken = default) =>
        (await RetryWithLossesAsync(campaign, activities, cancellationToken).ConfigureAwait(false)).Reopened;

    /// <summary>Retries a campaign, and also says how many lost results are made again, and which are not.</summary>
    internal async Task<(int Reopened, int Lost, string Warning)> RetryWithLossesAsync(
        string campaign, IReadOnlyList<string> activities, CancellationToken cancellationToken)
    {
        string id = await IdToSignAsync(campaign, cancellationToken).ConfigureAwait(false);
        RetryCampaignRequest request = new()
        {
            Campaign = id,
            Activities = { activities },
            Order = _link.ProveRequest($"retry {id}"),
        };
        RetryCampaignReply reply = await _link
            .CallAsync((c, r, o) => c.RetryCampaignAsync(r, o), request, cancellationToken).ConfigureAwait(false);
        return (reply.Reopened, reply.Lost, reply.Warning);
    }

    /// <summary>Gets an activity's state, history and outputs.</summary>
    public Task<ActivityReport> ShowActivityAsync(
        string campaign, string activity, CancellationToken cancellationToken = default) =>
        new OutputPager(_link).ShowAsync(
            new ActivityRequest { Campaign = campaign, Activity = activity }, cancellationToken);

    /// <summary>Explains why an activity is not running, or why it was placed on its agent.</summary>
    public async Task<Explanation> ExplainActivityAsync(
        string campaign, string activity, CancellationToken cancellationToken = default)
    {
        ActivityRequest request = new() { Campaign = campaign, Activity = activity };
        return CampaignMapper.Of(
            await _link.CallAsync(
                (c, r, o) => c.ExplainActivityAsync(r, o), request, cancellationToken).ConfigureAwait(false));
    }

    /// <summary>Streams an activity's standard output and standard error.</summary>
    /// <remarks>A log that is followed continues after a lost connection, while its attempt runs.</remarks>
    public async IAsyncEnumerable<LogPiece> LogsAsync(
        LogQuery query, [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        IAsyncEnumerable<LogPiece> pieces = query.Follow
            ? new ResumingLog(_link, await ResumingLog.PinAsync(this, query, cancellationToken).ConfigureAwait(false))
                .ReadAsync(cancellationToken)
            : StreamAsync((c, r, o) => c.ActivityLogs(r, o), CampaignMapper.Of(query), cancellationToken)
                .Select(CampaignMapper.Of);
        await foreach (LogPiece piece in pieces.ConfigureAwait(false))
        {
            yield return piece;
        }
    }

    /// <summary>Reads a server stream from a reachable agent. A stream that breaks is an error.</summary>
    internal async IAsyncEnumerable<TReply> StreamAsync<TRequest, TReply>(
        Func<Control.ControlClient, TRequest, CallOptions, AsyncServerStreamingCall<TReply>> method,
        TRequest request,
        [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        await _link.SelectReachableAsync(cancellationToken).ConfigureAwait(false);
        IAsyncEnumerator<TReply> replies =
            _link.ReadAsync(method, request, cancellationToken).GetAsyncEnumerator(cancellationToken);
        await using ConfiguredAsyncDisposable closing = replies.ConfigureAwait(false);
        while (await NextAsync(replies, cancellationToken).ConfigureAwait(false))
        {
            yield return replies.Current;
        }
    }

    /// <summary>Resolves a data reference to its files and their holders.</summary>
    /// <param name="reference">
    /// A digest, <c>AGENT://path</c>, <c>CAMPAIGN/ACTIVITY</c> or <c>CAMPAIGN/ACTIVITY/path</c>.
    /// </param>
    /// <param name="cancellationToken">Cancels the call.</param>
    public async Task<DataPlaces> LocateAsync(string reference, CancellationToken cancellationToken = default)
    {
        // No deadline: the agent may have to fetch the data first.
        LocateRequest request = new() { Reference = reference };
        LocateReply reply = await _link.CallAsync(
            (c, r, o) => c.LocateAsync(r, o), request, limit: null, cancellationToken).ConfigureAwait(false);
        if (reply.Warning.Length > 0)
        {
            _link.OnNote?.Invoke($"Warning: {Printable.Of(reply.Warning, 500)}.");
        }

        return CampaignMapper.Of(reply);
    }

    /// <summary>Creates a handle for downloading data; nothing is transferred yet.</summary>
    /// <param name="reference">
    /// A digest, <c>AGENT://path</c>, <c>CAMPAIGN/ACTIVITY</c> or <c>CAMPAIGN/ACTIVITY/path</c>.
    /// </param>
    public DataHandle Find(string reference) => new(this, reference);

    /// <summary>Gets the status of the connected agent.</summary>
    public async Task<AgentStatus> StatusAsync(CancellationToken cancellationToken = default) => AgentMapper.Of(
        await _link.CallAsync((c, r, o) => c.AgentStatusAsync(r, o), new AgentStatusRequest(), cancellationToken)
            .ConfigureAwait(false));

    /// <summary>
    /// Lists the agents known to the connected agent. Those gone for more than 10 minutes are included only on request.
    /// </summary>
    public async Task<AgentRoster> AgentsAsync(bool all = false, CancellationToken cancellationToken = default) =>
        AgentMapper.Of(
            await _link.CallAsync(
                (c, r, o) => c.ListAgentsAsync(r, o), new ListAgentsRequest { All = all }, cancellationToken)
                .ConfigureAwait(false));

    /// <summary>Gets the ring overlay over which agents broadcast.</summary>
    /// <param name="isDrawn">Whether to include an SVG picture.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    public async Task<OverlayReport> OverlayAsync(
        bool isDrawn = false, CancellationToken cancellationToken = default) =>
        AgentMapper.Of(
            await _link.CallAsync(
                (c, r, o) => c.ShowOverlayAsync(r, o), new ShowOverlayRequest { Picture = isDrawn }, cancellationToken)
                .ConfigureAwait(false));

    /// <summary>
    /// Drains the agent, or lets it accept work again. Returns the number of activities that it still runs.
    /// </summary>
    public async Task<int> DrainAsync(bool resume = false, CancellationToken cancellationToken = default) =>
        (await DrainWithWarningAsync(resume, cancellationToken).ConfigureAwait(false)).Running;

    /// <summary>Drains the agent, which also says which outputs only it holds.</summary>
    internal async Task<(int Running, string Warning)> DrainWithWarningAsync(
        bool resume, CancellationToken cancellationToken)
    {
        DrainRequest request = new() { Resume = resume };
        DrainReply reply = await _link.CallAsync(
            (c, r, o) => c.DrainAsync(r, o), request, cancellationToken).ConfigureAwait(false);
        return (reply.Running, reply.Warning);
    }

    /// <summary>Evicts another agent from the swarm until it is pardoned.</summary>
    /// <param name="agent">The agent's name.</param>
    /// <param name="reason">A one-line reason; may be empty.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    public async Task EvictAsync(string agent, string reason, CancellationToken cancellationToken = default)
    {
        EvictRequest request = new() { Agent = agent, Reason = reason, Order = _link.ProveRequest($"evict {agent}") };
        await _link.CallAsync((c, r, o) => c.EvictAsync(r, o), request, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Readmits an agent that was evicted or banned for equivocation.</summary>
    /// <param name="agent">The agent's name.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    public async Task PardonAsync(string agent, CancellationToken cancellationToken = default)
    {
        PardonRequest request = new() { Agent = agent, Order = _link.ProveRequest($"pardon {agent}") };
        await _link.CallAsync((c, r, o) => c.PardonAsync(r, o), request, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Stops the agent and returns its process id. The process exits shortly afterwards.</summary>
    /// <param name="grace">How long running activities may continue before they are terminated.</param>
    /// <param name="withBroker">Whether to stop its broker even if other agents use it.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    public async Task<int> StopAsync(TimeSpan grace, bool withBroker, CancellationToken cancellationToken = default) =>
        (await StopWithWarningAsync(grace, withBroker, cancellationToken).ConfigureAwait(false)).ProcessId;

    /// <summary>Stops the agent, which also says which outputs only it holds.</summary>
    internal async Task<(int ProcessId, string Warning)> StopWithWarningAsync(
        TimeSpan grace, bool withBroker, CancellationToken cancellationToken)
    {
        StopRequest request = new() { GraceMicros = (long)grace.TotalMicroseconds, WithBroker = withBroker };
        StopReply reply = await _link.CallAsync(
            (c, r, o) => c.StopAsync(r, o), request, cancellationToken).ConfigureAwait(false);
        return (reply.ProcessId, reply.Warning);
    }

    /// <summary>Asks the agent to restart, and returns once it has checked its configuration.</summary>
    internal Task RestartAsync(CancellationToken cancellationToken) =>
        _link.CallAsync((c, r, o) => c.RestartAsync(r, o), new RestartRequest(), limit: null, cancellationToken);

    /// <summary>
    /// Lists the agent's downloads and its uploads to external storage since it started, largest first.
    /// </summary>
    /// <param name="campaign">Only for this campaign; empty for all.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    public async Task<IReadOnlyList<LinkTraffic>> TransfersAsync(
        string campaign = "", CancellationToken cancellationToken = default)
    {
        TransfersRequest request = new() { Campaign = campaign };
        TransfersReply reply = await _link.CallAsync((c, r, o) => c.TransfersAsync(r, o), request, cancellationToken)
            .ConfigureAwait(false);
        return [.. reply.Links.Select(AgentMapper.Of)];
    }

    /// <summary>Lists the agent's plugins.</summary>
    /// <param name="name">Only this plugin; empty for all.</param>
    /// <param name="check">Whether the agent checks again that they work.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    public async Task<IReadOnlyList<PluginEntry>> PluginsAsync(
        string name = "", bool check = false, CancellationToken cancellationToken = default)
    {
        ListPluginsRequest request = new() { Name = name, Check = check };
        ListPluginsReply reply =
            await _link.CallAsync((c, r, o) => c.ListPluginsAsync(r, o), request, cancellationToken)
            .ConfigureAwait(false);
        return [.. reply.Plugins.Select(AgentMapper.Of)];
    }

    /// <inheritdoc/>
    public void Dispose() => _link.Dispose();

    /// <summary>Uploads the campaign's files, then submits it; returns once it is durable.</summary>
    internal async Task<IReadOnlyList<string>> SubmitAsync(FrozenCampaign frozen, CancellationToken cancellationToken)
    {
        if (TriggerInputs.In(frozen.Graph).Any())
        {
            throw new SwarmException(
                Model.ErrorCode.CampaignInvalid,
                "The campaign reads Trigger.File or Trigger.Files, so only a trigger can start it: run 'swarm trigger "
                + "add NAME FILE --watch AGENT://FOLDER'.");
        }

        // This call tells a swarm that is down from a lost reply, and spares uploads to an agent that is starting.
        if (frozen.Files.Count > 0 || !_link.HasJustAnswered)
        {
            await _link.SelectReachableAsync(cancellationToken).ConfigureAwait(false);
        }

        await new FileUploader(_link).PutFilesAsync(frozen, cancellationToken).ConfigureAwait(false);
        SubmitRequest request = await RequestOfAsync(frozen.Bytes, cancellationToken).ConfigureAwait(false);
        request.ShellVariables.Add(ShellVariables());
        try
        {
            SubmitReply reply = await _link.CallAsync(
                (c, r, o) => c.SubmitAsync(r, o), request, cancellationToken).ConfigureAwait(false);
            return reply.Warnings;
        }
        catch (SwarmException lost) when (
            lost.Code is Model.ErrorCode.PeerUnreachable or Model.ErrorCode.BrokerUnavailable)
        {
            string id = frozen.Graph.Id.Text;
            throw new SwarmException(
                lost.Code,
                $"{lost.Message.TrimEnd('.')}. Campaign {id} may still have been accepted: run it again with "
                + $"this id (--id {id}) so that it runs only once.",
                lost);
        }
    }

    /// <summary>The variables of this process that an agent wants to know of, each as <c>NAME=VALUE</c>.</summary>
    internal IEnumerable<string> ShellVariables() =>
        from name in ThreadVariables.All.Concat(_link.IsOnThisHost ? ["PATH"] : [])
        let value = Environment.GetEnvironmentVariable(name)
        where value is not null
        select $"{name}={value}";

    /// <summary>Plans an encoded campaign.</summary>
    internal async Task<CampaignPlan> PlanAsync(ReadOnlyMemory<byte> campaign, CancellationToken cancellationToken)
    {
        SubmitRequest request = await RequestOfAsync(campaign, cancellationToken).ConfigureAwait(false);
        return CampaignMapper.Of(
            await _link.CallAsync((c, r, o) => c.PlanAsync(r, o), request, cancellationToken)
            .ConfigureAwait(false));
    }

    /// <summary>Writes the bytes of a digest or an output file to a stream, verified.</summary>
    internal Task FetchAsync(
        string reference, Model.Digest? expected, Stream destination, CancellationToken cancellationToken) =>
        new ResumingFetch(_link, reference, destination).RunAsync(expected, cancellationToken);

    private async Task<SubmitRequest> RequestOfAsync(ReadOnlyMemory<byte> campaign, CancellationToken cancellationToken)
    {
        if (campaign.Length <= CampaignBytes.MaxInline)
        {
            return new SubmitRequest
            {
                Campaign = UnsafeByteOperations.UnsafeWrap(campaign),
                Proof = _link.Prove(Model.Digest.Of(campaign.Span)),
            };
        }

        using MemoryStream content = new(campaign.ToArray(), writable: false);
        PutReceipt receipt = await PutAsync(content, cancellationToken).ConfigureAwait(false);
        return new SubmitRequest
        {
            CampaignDigest = Protocol.ModelCodec.Encode(receipt.Digest),
            Proof = _link.Prove(receipt.Digest),
        };
    }

    /// <summary>Prints warnings on standard error.</summary>
    internal static void Warn(IEnumerable<string> warnings)
    {
        foreach (string warning in warnings)
        {
            Console.Error.WriteLine($"Warning: {warning}.");
        }
    }

    private static ShowCampaignRequest ShowRequestOf(string campaign, ActivityPage? page) => new()
    {
        Campaign = campaign,
        Skip = page?.Skip ?? 0,
        Limit = page?.Limit ?? 0,
        OnlyUnfinishedOrFailed = page?.OnlyUnfinishedOrFailed ?? false,
        WithoutLoggedValues = page?.WithoutLoggedValues ?? false,
    };

    private async Task<bool> DecideAsync(
        string campaign, string activity, bool approves, string reason, CancellationToken cancellationToken)
    {
        // The signature covers the activity's name, so that an agent cannot apply it to another.
        string id = await IdToChangeAsync(campaign, cancellationToken).ConfigureAwait(false);
        string name = activity.StartsWith('@')
            ? (await ShowActivityAsync(id, activity, cancellationToken).ConfigureAwait(false)).Summary.Name
            : activity;
        DecideApprovalRequest request = new()
        {
            Campaign = id,
            Activity = activity,
            Approved = approves,
            Reason = reason,
            Order = _link.ProveRequest($"{(approves ? "approve" : "reject")} {id} {name}"),
        };
        return (await _link.CallAsync((c, r, o) => c.DecideApprovalAsync(r, o), request, cancellationToken)
            .ConfigureAwait(false)).Decided;
    }

    // A signed request must name the campaign by its id, not by a selector.
    private async Task<string> IdToSignAsync(string campaign, CancellationToken cancellationToken) =>
        _link.CanSign ? await IdToChangeAsync(campaign, cancellationToken).ConfigureAwait(false) : campaign;

    private async ValueTask<bool> NextAsync<T>(IAsyncEnumerator<T> chunks, CancellationToken cancellationToken)
    {
        try
        {
            return await chunks.MoveNextAsync().ConfigureAwait(false);
        }
        catch (RpcException failure)
        {
            cancellationToken.ThrowIfCancellationRequested();
            throw RpcErrors.Of(failure, Agent);
        }
    }
}
