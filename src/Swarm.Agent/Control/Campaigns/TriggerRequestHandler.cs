using Swarm.Agent.Runtime;
using Swarm.Agent.Security.Users;
using Swarm.Agent.Triggers;
using Swarm.Agent.Wire;
using Swarm.Core;
using Swarm.Core.Authorisation;
using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.Queries;
using Swarm.Core.State.Triggers;
using Swarm.Protocol;
using V1 = Swarm.Protocol.V1;

namespace Swarm.Agent.Control.Campaigns;

/// <summary>Adds, updates, lists, pauses, resumes and removes triggers.</summary>
internal sealed class TriggerRequestHandler(
    LocalAgentInfo facts,
    ICoreReader reader,
    SubmissionHandler submissions,
    SettingCheck settings,
    UploadReplicator replicator,
    UserAuthenticator users,
    TriggerRunner runner,
    TriggerBacklogs backlogs,
    TimeProvider time)
{
    internal async Task<V1.AddTriggerReply> AddAsync(
        V1.AddTriggerRequest request, CampaignOwner caller, CancellationToken cancellationToken)
    {
        (TriggerDefinition definition, CampaignGraph sample) = Read(request.Definition.Memory);
        CampaignOwner owner = submissions.OwnerOf(request.Proof, caller, definition.Digest);
        string name = definition.Terms.Name;
        string verb = request.IsUpdate ? "updated" : "added";
        bool IsAdded(TriggerRecord? found) => found?.Definition.Digest == definition.Digest;
        IReadOnlyList<string> warnings = [];
        if (!IsAdded((await FindAsync(name, cancellationToken))?.Trigger))
        {
            string? refusal = await reader.QueryAsync(
                (core, now) => GetRefusalReason(core, now, definition, owner, request.IsUpdate), cancellationToken);
            Require(refusal, ErrorCode.CampaignConflict);
            settings.Require(sample);
            CampaignDocument document = new(default, definition.Digest, sample) { Owner = owner };
            warnings =
            [
                .. settings.WarningsFor(sample),
                .. await submissions.RequireReadyAsync(document, false, cancellationToken),
                .. CheckFolder(definition.Terms),
                .. await replicator.EnsureAsync(sample, cancellationToken),
            ];
            await submissions.RequestAsync(
                request.IsUpdate
                    ? new LogEntry.TriggerUpdated(definition, owner) : new LogEntry.TriggerAdded(definition, owner),
                request.Order,
                queries => IsAdded(queries.Triggers.Find(name)),
                why => new SwarmException(ErrorCode.CampaignConflict, $"trigger '{name}' was not {verb}: {why}"),
                cancellationToken);
        }

        Status added = await FindAsync(name, cancellationToken) ?? throw new SwarmException(
            ErrorCode.CampaignConflict, $"trigger '{name}' was {verb}, but another request has removed it since");
        IEnumerable<string> circles = (await TriggerCircles.FindAsync(reader, cancellationToken))
            .Where(circle => circle.Trigger.Terms.Name == name).Select(circle => $"{circle.What}; {circle.Remedy}");
        return new V1.AddTriggerReply { Trigger = Describe(added), Warnings = { warnings, circles } };
    }

    internal async Task<V1.ListTriggersReply> ListAsync(CampaignOwner caller, CancellationToken cancellationToken)
    {
        HeaderList headers = await reader.QueryAsync((core, _) => core.Queries.Headers, cancellationToken);
        Status[] all = await reader.QueryAsync(
            (core, now) => core.Queries.Triggers.All
                .Where(trigger => TriggerQueries.GetRefusalReason(caller, trigger) is null)
                .Select(trigger => StatusOf(trigger, headers, core, now)).ToArray(),
            cancellationToken);
        Dictionary<string, V1.TriggerBacklog> found =
            await backlogs.ReadAsync([.. all.Select(one => one.Trigger)], cancellationToken);
        return new V1.ListTriggersReply
        {
            Triggers = { all.Select(one => Describe(one, found.GetValueOrDefault(one.Trigger.Terms.Name))) },
        };
    }

    internal async Task<V1.ListTriggersReply> ListFailedAsync(
        V1.ListTriggersRequest request, CampaignOwner caller, CancellationToken cancellationToken)
    {
        const int PageSize = 10_000;
        Status status = await RequireAsync(request.FailedOf, caller, cancellationToken);

        // The ids differ first in the number of the firing.
        Comparer<string> order = Comparer<string>.Create(
            (one, other) => one.Length != other.Length ? one.Length - other.Length : string.CompareOrdinal(one, other));
        IEnumerable<string> ids = FailedOf(status.Trigger, status.Headers).Select(header => header.Id.Text);
        return new() { Failed = { ids.Where(id => order.Compare(id, request.After) > 0).Order(order).Take(PageSize) } };
    }

    internal async Task<V1.TriggerEntry> ChangeAsync(
        V1.OrderTriggerRequest request, CampaignOwner caller, CancellationToken cancellationToken)
    {
        TriggerAction action = TriggerCodec.Read(request.Action);
        Status before = await RequireAsync(request.Name, caller, cancellationToken);
        await submissions.RequestAsync(
            new LogEntry.TriggerRequested(request.Name, action),
            request.Order,
            queries => queries.Triggers.Find(request.Name) is not { } found
                || (action != TriggerAction.Remove && found.IsPaused == (action == TriggerAction.Pause)),
            why => new SwarmException(ErrorCode.CampaignConflict, $"trigger '{request.Name}' was not changed: {why}"),
            cancellationToken);
        Status? after = await FindAsync(request.Name, cancellationToken);
        V1.TriggerEntry entry = Describe(after ?? before);
        if (after is null)
        {
            (entry.State, entry.Why, entry.NextMicros) = ("removed", "", 0);
        }

        return entry;
    }

    private static void Require(string? refusal, ErrorCode code)
    {
        if (refusal is not null)
        {
            throw new SwarmException(code, refusal);
        }
    }

    // Returns the definition, and the campaign of a made-up firing for the checks of a submission.
    private (TriggerDefinition Definition, CampaignGraph Sample) Read(ReadOnlyMemory<byte> bytes)
    {
        try
        {
            (TriggerDefinition definition, CampaignGraph template) = TriggerCodec.Decode(bytes);
            TriggerTerms terms = definition.Terms;
            UnknownFields.RequireNone(
                V1.TriggerDefinition.Parser.ParseFrom(bytes.Span).Campaign.Memory,
                $"agent {facts.Agent} (version {LocalAgentInfo.Version})");
            MetadataLimits.Require(template);
            DynamicSubmission.Require(new CampaignDocument(bytes, definition.Digest, template));
            long now = time.GetUtcNow().ToUnixTimeSeconds() * 1_000_000;
            if (terms.Folder is null
                && !(new CronSchedule(terms.Cron, terms.TimeZone).NextAfter(now) < terms.ExpiresMicros))
            {
                throw new FormatException(
                    $"'{Printable.Of(terms.Cron)}' has no time before the trigger expires: change it, or --expires");
            }

            TriggerFile[] files = terms.Folder is null ? [] : [new TriggerFile("FILE", 0, 0)];
            return (definition, TriggerTemplate.Instantiate(template, new(definition, 0, 1, 0) { Files = files }));
        }
        catch (FormatException bad)
        {
            throw new SwarmException(ErrorCode.CampaignInvalid, bad.Message, bad);
        }
    }

    private string? GetRefusalReason(
        AgentCore core, Instant now, TriggerDefinition definition, CampaignOwner owner, bool isUpdate)
    {
        CoreQueries queries = core.Queries;
        if (definition.Terms.Folder is { } folder)
        {
            Require(
                queries.View.Find(AgentId.Parse(folder.Place.Agent!)) is not null ? null
                : $"there is no agent '{folder.Place.Agent}' in the swarm: a trigger's folder needs an agent's name "
                    + "from 'swarm agent list', not an alias",
                ErrorCode.BadReference);
            Require(queries.GetReadRefusalReason(facts.Agent, facts.Capabilities, folder, owner), ErrorCode.NotAllowed);
        }

        return isUpdate
            ? queries.Triggers.GetUpdateRefusalReason(definition, owner, now)
            : queries.Triggers.GetAddRefusalReason(definition, owner, now);
    }

    private string[] CheckFolder(TriggerTerms terms) =>
        terms.Folder is { } folder && folder.Place.Agent == facts.Agent.Text && !Directory.Exists(runner.Find(folder))
            ? [$"'{Printable.Of(folder.ToString())}' is not a folder yet; the trigger waits for it"] : [];

    private Task<Status?> FindAsync(string name, CancellationToken cancellationToken) => reader.QueryAsync(
        (core, now) => core.Queries.Triggers.Find(name) is { } trigger
            ? StatusOf(trigger, core.Queries.Headers, core, now) : null,
        cancellationToken);

    private static Status StatusOf(TriggerRecord trigger, HeaderList headers, AgentCore core, Instant now) => new(
        trigger,
        headers,
        core.Queries.Triggers.Running(trigger),
        core.Queries.Triggers.GetRefusalReason(trigger, now),
        core.Queries.EstimateBrokerMicros(now));

    private V1.TriggerEntry Describe(Status status, V1.TriggerBacklog? backlog = null)
    {
        TriggerRecord trigger = status.Trigger;
        (string state, string why) =
            status.BrokerMicros >= trigger.Terms.ExpiresMicros ? ("expired", "")
            : users.GetVerificationError(trigger) is { } error ? ("revoked", error)
            : trigger.IsPaused ? ("paused", "")
            : (status.RefusalReason ?? backlog?.Problem ?? runner.ProblemOf(trigger)) is { Length: > 0 } refusal
                ? ("waiting", refusal)
            : ("active", "");
        CampaignHeader[] failed = [.. FailedOf(trigger, status.Headers)];
        return new V1.TriggerEntry
        {
            Terms = TriggerCodec.Write(trigger.Terms),
            Owner = trigger.Owner.Name,
            CampaignName = trigger.Definition.CampaignName,
            State = state,
            Why = why,
            Fired = trigger.Fired,
            Running = status.Running,
            LastCampaign = trigger.Campaigns is [.., var last] ? last.Text : "",
            LastMicros = trigger.FiredMicros,
            NextMicros = state is "active" or "waiting" ? NextOf(trigger.Terms, status.BrokerMicros) : 0,
            Failed = failed.Length,
            LastFailed = failed.MaxBy(header => header.Accepted)?.Id.Text ?? "",
            Backlog = backlog,
        };
    }

    private static IEnumerable<CampaignHeader> FailedOf(TriggerRecord trigger, HeaderList headers) =>
        headers.OwnedBy(trigger.Owner.Name).WithIdPrefix($"{trigger.Terms.Name}-")
            .Where(header => header.State == ActivityState.Failed && TriggerQueries.HasStarted(trigger, header));

    private async Task<Status> RequireAsync(string name, CampaignOwner caller, CancellationToken cancellationToken)
    {
        Status found = await FindAsync(name, cancellationToken) ?? throw new SwarmException(
            ErrorCode.UnknownCampaign,
            $"there is no trigger '{Printable.Of(name, 60)}'; 'swarm trigger list' shows the names");
        Require(TriggerQueries.GetRefusalReason(caller, found.Trigger), ErrorCode.NotAllowed);
        return found;
    }

    private static long NextOf(TriggerTerms terms, long brokerMicros)
    {
        try
        {
            return terms.Folder is null
                && new CronSchedule(terms.Cron, terms.TimeZone).NextAfter(brokerMicros) is { } next
                && next < terms.ExpiresMicros ? next : 0;
        }
        catch (FormatException)
        {
            // This host lacks the time zone, which the trigger's reason says.
            return 0;
        }
    }

    private sealed record Status(
        TriggerRecord Trigger, HeaderList Headers, int Running, string? RefusalReason, long BrokerMicros);
}
