using Swarm.Analysis.Statistics;
using Swarm.Cli.Output;
using Swarm.Sdk.Views;

namespace Swarm.Cli.Trigger;

/// <summary>The output of the <c>swarm trigger</c> commands.</summary>
internal static class TriggerReports
{
    // A list shows only some fields; a single trigger and JSON show all.
    private static readonly (string Key, string Title, bool IsListed, Func<TriggerStatus, Cell> Cell)[] s_fields =
    [
        ("name", "trigger", true, one => Cell.Of(one.Settings.Name)),
        ("state", "state", true, one => Cell.Of(one.State, ToneOf(one.State))),
        ("owner", "owner", true, one => Cell.Of(one.Owner)),
        ("campaign", "campaign", false, one => Cell.Of(one.Campaign)),
        ("source", "source", true, one => Cell.Of(one.Settings.Folder + one.Settings.Cron)),
        ("timeZone", "time zone", false, one => one.Settings.Cron.Length == 0 ? None
            : Cell.Of(one.Settings.TimeZone.Length == 0 ? "UTC" : one.Settings.TimeZone)),
        ("pattern", "pattern", false, one => OfFolder(one, Cell.Of(one.Settings.Pattern))),
        ("folders", "folders", false, one => one.Settings.TakesFolders ? new Cell(true, "yes") : None),
        ("marker", "marker", false, one => one.Settings.Marker.Length > 0 ? Cell.Of(one.Settings.Marker) : None),
        ("stem", "stem", false, one => one.Settings.Suffixes.Length > 0 ? Cell.Of(one.Settings.Suffixes) : None),
        ("incompleteAfterMicros", "incomplete after", false,
            one => one.Settings.HasSets ? Cell.Of(one.Settings.IncompleteAfter) : None),
        ("batch", "batch", false, one => OfFolder(one, Cell.Of(one.Settings.BatchSize))),
        ("batchWaitMicros", "batch wait", false,
            one => one.Settings.BatchSize > 1 ? Cell.Of(one.Settings.BatchWait) : None),
        ("settleMicros", "settle", false, one => OfFolder(one, Cell.Of(one.Settings.Settle))),
        ("unseenSettleMicros", "if writer unseen", false,
            one => one.Settings.UnseenSettle > TimeSpan.Zero ? Cell.Of(one.Settings.UnseenSettle) : None),
        ("concurrency", "concurrency", false, one => Cell.Of(one.Settings.Concurrency)),
        ("exemptsWaiting", "exempts waiting", false,
            one => one.Settings.ExemptsWaiting ? new Cell(true, "yes") : None),
        ("rateCount", "rate", false, one => new Cell(
            (long)one.Settings.RateCount,
            $"{one.Settings.RateCount} in {Quantities.Duration(one.Settings.RatePeriod)}")),
        ("ratePeriodMicros", "", false, one => Cell.Of(one.Settings.RatePeriod) with { Text = "" }),
        ("started", "started", true, one => Cell.Count(one.Fired)),
        ("running", "running", true, one => Cell.Count(one.Running)),
        ("failed", "failed", true, one => Cell.Count(one.Failed)),
        ("backlog", "backlog", true, one => one.Backlog is { } backlog ? Cell.Count(backlog.Waiting) : None),
        ("skipped", "skipped", true, one => IfAny(one.Backlog?.Skipped)),
        ("incomplete", "incomplete", true, one => IfAny(one.Backlog?.Incomplete)),
        ("problems", "", false, one => Cell.Of(one.Backlog?.Examples ?? []) with { Text = "" }),
        ("lastFailed", "last failed", false, one => Cell.Id(one.LastFailed)),
        ("lastCampaign", "last campaign", true, one => Cell.Id(one.LastCampaign)),
        ("lastMicros", "last start", true, one => Cell.Of(one.Last)),
        ("nextMicros", "next start", true, one => one.Settings.Cron.Length == 0 ? None : Cell.Of(one.Next)),
        ("expiresMicros", "expires", true, one => one.Settings.Expires == TriggerSettings.Never
            ? Cell.Of(one.Settings.Expires) with { Text = "" } : Cell.Of(one.Settings.Expires)),
        ("why", "reason", true, one => Cell.Reason(one.Why)),
    ];

    private static Cell None => new(null, "");

    internal static Report Of(TriggerStatus trigger) => s_fields
        .Aggregate(new Report(), (report, field) => report.Field(field.Key, field.Title, field.Cell(trigger)))
        .WithQuiet(trigger.Settings.Name);

    internal static Report Of(IReadOnlyList<TriggerStatus> triggers) => Report.OfList(Grid.Of(
        triggers,
        [
            .. s_fields.Select(field => new Column<TriggerStatus>(
                field.Key,
                field.IsListed && (triggers.Count == 0 || triggers.Any(one => field.Cell(one).Text.Length > 0))
                    ? field.Title : "",
                field.Cell)),
        ]));

    private static Cell IfAny(long? count) => count > 0 ? new(count, $"{count}", Tone.Bad) : new(count, "");

    private static Cell OfFolder(TriggerStatus trigger, Cell cell) => trigger.Settings.Folder.Length > 0 ? cell : None;

    private static Tone ToneOf(string state) => state switch
    {
        "active" => Tone.Good,
        "waiting" => Tone.Busy,
        "revoked" => Tone.Bad,
        _ => Tone.Strong,
    };
}
