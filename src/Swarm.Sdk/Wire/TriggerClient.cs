using Google.Protobuf;
using Swarm.Protocol;
using Swarm.Sdk.Authoring;
using Swarm.Sdk.Views;
using V1 = Swarm.Protocol.V1;

namespace Swarm.Sdk.Wire;

/// <summary>The calls behind <c>swarm trigger</c>.</summary>
internal sealed class TriggerClient(FailoverConnection connection)
{
    /// <summary>Uploads the template's files, signs it with the settings, and adds or updates the trigger.</summary>
    internal async Task<(TriggerStatus Trigger, IReadOnlyList<string> Warnings)> AddAsync(
        TriggerSettings settings, FrozenCampaign template, bool isUpdate, CancellationToken cancellationToken)
    {
        template = KeptMarks.ForTrigger(template, settings.Folder);
        V1.AddTriggerRequest request = new()
        {
            Definition = new V1.TriggerDefinition
            {
                Campaign = UnsafeByteOperations.UnsafeWrap(template.Bytes),
                Terms = TermsOf(settings),
            }.ToByteString(),
            IsUpdate = isUpdate,
        };
        Digest digest = TriggerBytes.DigestOf(request.Definition.Span);
        await connection.SelectReachableAsync(cancellationToken).ConfigureAwait(false);
        await new FileUploader(connection).PutFilesAsync(template, cancellationToken).ConfigureAwait(false);
        request.Proof = connection.Prove(digest);
        request.Order = connection.ProveRequest($"{(isUpdate ? "update" : "add")}-trigger {digest}");
        V1.AddTriggerReply reply = await connection
            .CallAsync((c, r, o) => c.AddTriggerAsync(r, o), request, cancellationToken).ConfigureAwait(false);
        return (StatusOf(reply.Trigger), reply.Warnings);
    }

    internal async Task<IReadOnlyList<TriggerStatus>> ListAsync(CancellationToken cancellationToken)
    {
        V1.ListTriggersReply reply = await connection.CallAsync(
            (c, r, o) => c.ListTriggersAsync(r, o), new V1.ListTriggersRequest(), cancellationToken)
            .ConfigureAwait(false);
        return [.. reply.Triggers.Select(StatusOf)];
    }

    /// <summary>The ids of a trigger's failed campaigns, the oldest first.</summary>
    internal async Task<IReadOnlyList<string>> ListFailedAsync(string name, CancellationToken cancellationToken)
    {
        List<string> ids = [];
        while (true)
        {
            V1.ListTriggersRequest request = new() { FailedOf = name, After = ids.LastOrDefault("") };
            V1.ListTriggersReply page = await connection
                .CallAsync((c, r, o) => c.ListTriggersAsync(r, o), request, cancellationToken).ConfigureAwait(false);
            if (page.Failed.Count == 0)
            {
                return ids;
            }

            ids.AddRange(page.Failed);
        }
    }

    /// <summary>Whether a trigger has reached its concurrency limit. It waits for an agent that restarts.</summary>
    internal async Task<bool> IsAtLimitAsync(string name, TimeProvider time, CancellationToken cancellationToken)
    {
        IReadOnlyList<TriggerStatus> all = await new Reconnect(time).RunAsync(
            ListAsync, failure => failure is SwarmException known && known.Code.IsInfrastructure(), cancellationToken)
            .ConfigureAwait(false);
        return all.Any(one => one.Settings.Name == name && one.Running >= one.Settings.Concurrency);
    }

    /// <summary>Sends the request <c>pause</c>, <c>resume</c> or <c>remove</c>.</summary>
    internal async Task<TriggerStatus> ChangeAsync(string name, string verb, CancellationToken cancellationToken)
    {
        V1.OrderTriggerRequest request = new()
        {
            Name = name,
            Action = Enum.Parse<V1.TriggerOrder>(verb, ignoreCase: true),
            Order = connection.ProveRequest($"{verb}-trigger {name}"),
        };
        return StatusOf(await connection.CallAsync((c, r, o) => c.OrderTriggerAsync(r, o), request, cancellationToken)
            .ConfigureAwait(false));
    }

    private static V1.TriggerTerms TermsOf(TriggerSettings settings) => new()
    {
        Name = settings.Name,
        ExpiresMicros = MicrosOf(settings.Expires - DateTimeOffset.UnixEpoch),
        Concurrency = settings.Concurrency,
        ExemptsWaiting = settings.ExemptsWaiting,
        RateCount = settings.RateCount,
        RateMicros = MicrosOf(settings.RatePeriod),
        Folder = settings.Folder,
        Pattern = settings.Pattern,
        BatchSize = settings.BatchSize,
        BatchWaitMicros = MicrosOf(settings.BatchWait),
        SettleMicros = MicrosOf(settings.Settle),
        UnseenSettleMicros = MicrosOf(settings.UnseenSettle),
        TakesExisting = settings.TakesExisting,
        Cron = settings.Cron,
        TimeZone = settings.TimeZone,
        Sets = !settings.HasSets ? null : new V1.DataSetTerms
        {
            Marker = settings.Marker,
            Suffixes = settings.Suffixes,
            IncompleteMicros = MicrosOf(settings.IncompleteAfter),
        },
    };

    private static TriggerStatus StatusOf(V1.TriggerEntry wire)
    {
        V1.TriggerTerms terms = wire.Terms;
        TriggerSettings settings = new(
            terms.Name, TimeOf(terms.ExpiresMicros), terms.Concurrency, terms.RateCount, SpanOf(terms.RateMicros))
        {
            ExemptsWaiting = terms.ExemptsWaiting,
            Folder = terms.Folder,
            Pattern = terms.Pattern,
            BatchSize = terms.BatchSize,
            BatchWait = SpanOf(terms.BatchWaitMicros),
            Settle = SpanOf(terms.SettleMicros),
            UnseenSettle = SpanOf(terms.UnseenSettleMicros),
            TakesExisting = terms.TakesExisting,
            Cron = terms.Cron,
            TimeZone = terms.TimeZone,
            TakesFolders = terms.Sets is { Suffixes: "" },
            Marker = terms.Sets?.Marker ?? "",
            Suffixes = terms.Sets?.Suffixes ?? "",
            IncompleteAfter = SpanOf(terms.Sets?.IncompleteMicros ?? 0),
        };
        return new TriggerStatus(
            settings, wire.Owner, wire.CampaignName, wire.State, wire.Why, wire.Fired, wire.Running, wire.LastCampaign,
            TimeOf(wire.LastMicros), TimeOf(wire.NextMicros))
        {
            Failed = wire.Failed,
            LastFailed = wire.LastFailed,
            Backlog = wire.Backlog is { } backlog
                ? new(backlog.Waiting, backlog.Skipped, backlog.Incomplete, [.. backlog.Examples.Select(TextOf)])
                : null,
        };
    }

    private static string TextOf(V1.TriggerBacklog.Types.Held held) =>
        Printable.Of($"'{held.Path}' is {(held.IsIncomplete ? "incomplete" : "skipped")}: {held.Why}", 600);

    private static long MicrosOf(TimeSpan span) => span.Ticks / TimeSpan.TicksPerMicrosecond;

    private static TimeSpan SpanOf(long micros) => TimeSpan.FromMicroseconds(micros);

    private static DateTimeOffset TimeOf(long micros) => DateTimeOffset.UnixEpoch + SpanOf(micros);
}
