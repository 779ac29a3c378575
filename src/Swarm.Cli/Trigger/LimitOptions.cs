using System.CommandLine;
using System.Globalization;
using Swarm.Cli.Ca;
using Swarm.Model;
using Swarm.Sdk.Views;

namespace Swarm.Cli.Trigger;

/// <summary>The options that limit a trigger. An update keeps the limits that it does not name.</summary>
internal sealed class LimitOptions
{
    /// <summary>The default concurrency of a trigger on a folder.</summary>
    internal const int FolderConcurrency = 4;

    private const int MaxCount = 1_000;

    private readonly Option<int?> _concurrency = new("--concurrency")
    {
        Description = $"Most unfinished campaigns at a time (default: {FolderConcurrency} besides those that wait for "
            + "an absent host, or 1 with --cron)",
        HelpName = "N",
    };

    private readonly Option<string> _rate = new("--rate")
    {
        Description = "Most campaigns in a period, such as 60/h or 10/5m",
        HelpName = "N/PERIOD",
        DefaultValueFactory = _ => "1000/h",
    };

    private readonly Option<TimeSpan> _expires = CaOptions.Span("--expires", "Stop starting campaigns after this time");

    internal LimitOptions(bool isUpdate)
    {
        if (isUpdate)
        {
            _concurrency.Description = "Most unfinished campaigns at a time";
            _rate.DefaultValueFactory = null;
            Array.ForEach(All, option => option.Description += " (default: unchanged)");
        }
    }

    internal Option[] All => [_concurrency, _rate, _expires];

    /// <summary>Reads the limits.</summary>
    /// <returns>A function that sets them, for a given start of the trigger's lifetime.</returns>
    /// <exception cref="FormatException">They are invalid.</exception>
    internal Func<TriggerSettings, DateTimeOffset, TriggerSettings> Read(ParseResult parsed)
    {
        int? concurrency = parsed.GetValue(_concurrency);
        if (concurrency is < 1 or > MaxCount)
        {
            throw new FormatException($"--concurrency is {concurrency}. Use 1 to {MaxCount}.");
        }

        (int Count, TimeSpan Period)? rate = parsed.GetValue(_rate) is { } text ? ReadRate(text) : null;
        TimeSpan? lifetime = parsed.GetResult(_expires) is null ? null : parsed.GetValue(_expires);
        return (settings, now) => settings with
        {
            Concurrency = concurrency ?? settings.Concurrency,
            ExemptsWaiting = concurrency is null && settings.ExemptsWaiting,
            RateCount = rate?.Count ?? settings.RateCount,
            RatePeriod = rate?.Period ?? settings.RatePeriod,
            Expires = (now + lifetime) ?? settings.Expires,
        };
    }

    private static (int Count, TimeSpan Period) ReadRate(string text) =>
        text.Split('/') is [var number, { Length: > 0 } unit]
        && int.TryParse(number, NumberStyles.None, CultureInfo.InvariantCulture, out int count) && count > 0
        && DurationParser.Read(char.IsAsciiDigit(unit[0]) ? unit : "1" + unit) is { Ticks: > 0 } period
            ? (count, period)
            : throw new FormatException($"'{Printable.Of(text, 60)}' is not a rate. Write it as in 60/h or 10/5m.");
}
