using System.CommandLine;
using Swarm.Cli.Ca;
using Swarm.Model;
using Swarm.Sdk.Views;

namespace Swarm.Cli.Trigger;

/// <summary>The options of <c>swarm trigger add</c> that say when the trigger fires.</summary>
internal sealed class TriggerOptions
{
    private const int MaxName = 32;
    private const int MaxCount = 1_000;

    // Long enough for a marker that is created and then written.
    private static readonly TimeSpan s_markerSettle = TimeSpan.FromMilliseconds(200);

    // An NFS client keeps writes for 30 s, and a file's status for up to 60 s.
    private static readonly TimeSpan s_unseenSettle = TimeSpan.FromMinutes(2);

    private readonly DataSetOptions _sets = new();

    private readonly Option<string?> _watch = new("--watch")
    {
        Description = "Start a campaign for each new, completely written file in this folder",
        HelpName = "AGENT://FOLDER",
    };

    private readonly Option<string> _pattern = new("--pattern")
    {
        Description = "Take only files or folders that match; '**/' also looks in subfolders",
        HelpName = "GLOB",
        DefaultValueFactory = _ => "*",
    };

    private readonly Option<int> _batch = new("--batch")
    {
        Description = "Files or data sets for each campaign",
        HelpName = "N",
        DefaultValueFactory = _ => 1,
    };

    private readonly Option<TimeSpan> _batchWait = CaOptions.Span(
        "--batch-wait", "Start a smaller batch once a file has waited this long", TimeSpan.FromMinutes(1));

    private readonly Option<TimeSpan> _settle = CaOptions.Span(
        "--settle",
        "How long a file or data set must be unchanged to count as complete; 200ms with --marker, and 2m if the "
        + "agent cannot see its writer",
        TimeSpan.FromSeconds(5));

    private readonly Option<bool> _existing = new("--existing")
    {
        Description = "Also take the files that are in the folder now",
    };

    private readonly Option<string?> _cron = new("--cron")
    {
        Description = "Start a campaign on a schedule like '30 2 * * *' or @hourly",
        HelpName = "SCHEDULE",
    };

    private readonly Option<string?> _timeZone = new("--time-zone")
    {
        Description = "Time zone of the schedule, such as Europe/Zurich (default: UTC)",
        HelpName = "ZONE",
    };

    internal Option[] All => [_watch, .. OfFolder, _cron, _timeZone];

    private Option[] OfFolder => [_pattern, .. _sets.All, _batch, _batchWait, _settle, _existing];

    /// <summary>Reads all but the limits, before anything is compiled. The agent checks them again.</summary>
    /// <exception cref="FormatException">They are invalid.</exception>
    internal TriggerSettings Read(ParseResult parsed, string name)
    {
        (string folder, string cron) = (parsed.GetValue(_watch) ?? "", parsed.GetValue(_cron) ?? "");
        bool isFolder = folder.Length > 0;
        Option? misplaced = (isFolder ? [_timeZone] : OfFolder)
            .FirstOrDefault(option => parsed.GetResult(option) is { Implicit: false });
        string? problem =
            !Names.IsToken(name, MaxName)
                ? $"'{Printable.Of(name, 60)}' is not a trigger name: use 1 to {MaxName} of a-z, 0-9, '-' and '_'."
            : isFolder == (cron.Length > 0) ? "Give either --watch AGENT://FOLDER or --cron SCHEDULE."
            : misplaced is not null ? $"{misplaced.Name} needs {(isFolder ? "--cron" : "--watch")}. Leave it out."
            : isFolder && (!folder.Contains("://", StringComparison.Ordinal) || DataRef.Parse(folder) is not DataRef.At)
                ? $"'{Printable.Of(DataRef.Redact(folder))}' is not a folder at an agent. Write AGENT://path for a "
                    + "folder below that agent's root."
            : parsed.GetValue(_batch) is < 1 or > MaxCount
                ? $"--batch is {parsed.GetValue(_batch)}. Use 1 to {MaxCount}."
            : null;
        if (problem is not null)
        {
            throw new FormatException(problem);
        }

        TriggerSettings settings =
            new(name, TriggerSettings.Never, isFolder ? LimitOptions.FolderConcurrency : 1, 0, default);
        settings = isFolder
            ? _sets.Apply(parsed, settings) with
            {
                ExemptsWaiting = true,
                Folder = folder,
                Pattern = parsed.GetRequiredValue(_pattern),
                BatchSize = parsed.GetValue(_batch),
                BatchWait = parsed.GetValue(_batchWait),
                Settle = parsed.GetValue(_settle),
                TakesExisting = parsed.GetValue(_existing),
            }
            : settings with { Cron = cron, TimeZone = parsed.GetValue(_timeZone) ?? "" };
        if (!isFolder || parsed.GetResult(_settle) is { Implicit: false })
        {
            return settings;
        }

        return settings.Marker.Length > 0
            ? settings with { Settle = s_markerSettle } : settings with { UnseenSettle = s_unseenSettle };
    }
}
