using System.Globalization;
using Swarm.Cli.Output;
using Swarm.Sdk.Views;

namespace Swarm.Cli.Site;

/// <summary>The output of the <c>swarm site</c> commands.</summary>
internal static class SiteReports
{
    // A list shows only some fields; a single site and JSON show all.
    private static readonly (string Key, string Title, bool IsListed, Func<SiteStatus, Cell> Cell)[] s_fields =
    [
        ("name", "site", true, one => Cell.Of(one.Name)),
        ("state", "state", true, one => Cell.Of(one.State, ToneOf(one.State))),
        ("heardAgoMicros", "heard", true, one => one.HeardAgo is { } ago
            ? new Cell((long)ago.TotalMicroseconds, $"{(long)ago.TotalSeconds} s ago") : new(null, "-", Tone.Faint)),
        ("gateway", "gateway", true, one => Cell.Of(one.Gateway)),
        ("dials", "connects from here", false, one => Cell.Of(one.Dials)),
        ("addresses", "addresses", false, one => Cell.Of(one.Addresses)),
        ("roundTripMicros", "round trip", false, one => Cell.Of(one.RoundTrip)),
        ("agents", "agents there", false, one => Cell.Of(one.Agents)),
        ("offeredCores", "cores there", true, one => Cores(one.OfferedCores)),
        ("freeCores", "free there", false, one => Cores(one.FreeCores)),
        ("delegated", "delegated", true, one => Cell.Count(one.Delegated)),
        ("grantedCores", "cores here", true, one => Cores(one.Quota.Cores)),
        ("hosted", "hosted", true, one => Cell.Count(one.Hosted)),
        ("perHour", "activities an hour", false, one => Cell.Of(one.Quota.PerHour)),
        ("inputBytes", "inputs", false, one => Cell.Bytes(one.Quota.InputBytes)),
        ("reclaimAfterMicros", "reclaim after", false, one => Cell.Of(one.Quota.ReclaimAfter)),
        ("note", "note", true, one => Cell.Reason(one.Note)),
    ];

    internal static Report Of(SiteStatus site) => s_fields
        .Aggregate(new Report(), (report, field) => report.Field(field.Key, field.Title, field.Cell(site)))
        .WithQuiet(site.Name);

    internal static Report Of(IReadOnlyList<SiteStatus> sites) => Report.OfList(Grid.Of(
        sites,
        [
            .. s_fields.Select(field => new Column<SiteStatus>(
                field.Key,
                field.IsListed && sites.Any(one => field.Cell(one).Text.Length > 0) ? field.Title : "",
                field.Cell)),
        ]));

    private static Cell Cores(double cores) => new(cores, cores.ToString("0.###", CultureInfo.InvariantCulture));

    private static Tone ToneOf(string state) => state switch
    {
        "connected" => Tone.Good,
        "invited" => Tone.Busy,
        _ => Tone.Bad,
    };
}
