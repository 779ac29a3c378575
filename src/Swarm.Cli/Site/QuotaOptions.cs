using System.CommandLine;
using Swarm.Model;
using Swarm.Sdk.Views;

namespace Swarm.Cli.Site;

/// <summary>
/// The options with which an operator says what another site is granted, and where the inviting one is reached.
/// </summary>
/// <param name="addressHelp">The description of <c>--address</c>.</param>
internal sealed class QuotaOptions(string addressHelp)
{
    private const double MaxCores = 1_000_000;
    private const long MaxMib = 1L << 40;

    private static readonly TimeSpan s_shortest = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan s_longest = TimeSpan.FromDays(365);

    private readonly Option<double?> _cores = new("--cores")
    {
        Description = "Cores that the other site's unfinished activities may request (default: 0, which accepts none)",
        HelpName = "N",
    };

    private readonly Option<int?> _perHour = new("--per-hour")
    {
        Description = $"Most activities that it may delegate in an hour (default: {SiteQuota.Default.PerHour})",
        HelpName = "N",
    };

    private readonly Option<long?> _inputMib = new("--input-mib")
    {
        Description =
            $"Most data that it may send for its unfinished activities (default: {SiteQuota.Default.InputBytes >> 20})",
        HelpName = "MIB",
    };

    private readonly Option<string?> _reclaim = new("--reclaim-after")
    {
        Description = "Take back the work that it holds when it has been unreachable for this long (default: 30m)",
        HelpName = "15m|2h|7d",
    };

    private readonly Option<string[]> _address = new("--address") { Description = addressHelp, HelpName = "HOST:PORT" };

    /// <summary>Adds the options to a command.</summary>
    internal Command AddTo(Command command)
    {
        foreach (Option option in (Option[])[_cores, _perHour, _inputMib, _reclaim, _address])
        {
            command.Add(option);
        }

        return command;
    }

    internal IReadOnlyList<string> Addresses(ParseResult parsed) => parsed.GetValue(_address) ?? [];

    /// <summary>Reads the options.</summary>
    /// <returns>What applies the given ones to a quota.</returns>
    /// <exception cref="FormatException">One is out of range.</exception>
    internal Func<SiteQuota, SiteQuota> Read(ParseResult parsed)
    {
        (double? cores, int? perHour, long? mib) =
            (parsed.GetValue(_cores), parsed.GetValue(_perHour), parsed.GetValue(_inputMib));
        string? text = parsed.GetValue(_reclaim);
        TimeSpan? reclaim = text is null ? null : DurationParser.Read(text);
        string? problem = cores is not (null or (>= 0 and <= MaxCores)) ? $"--cores is {cores}. Use 0 to {MaxCores}."
            : perHour < 1 ? $"--per-hour is {perHour}. Use 1 or more, or --cores 0 to accept nothing."
            : mib is < 0 or > MaxMib ? $"--input-mib is {mib}. Use 0 to {MaxMib}."
            : text is not null && !(reclaim >= s_shortest && reclaim <= s_longest)
                ? $"--reclaim-after is '{Printable.Of(text, 60)}'. Write a time from 1s to 365d, such as 30m."
            : null;
        return problem is not null ? throw new FormatException(problem) : old => new SiteQuota(
            cores ?? old.Cores, perHour ?? old.PerHour, (mib << 20) ?? old.InputBytes, reclaim ?? old.ReclaimAfter);
    }
}
