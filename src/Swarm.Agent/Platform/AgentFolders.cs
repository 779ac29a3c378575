using System.Globalization;

namespace Swarm.Agent.Platform;

/// <summary>
/// The directory layout below an agent's root. Users see <c>campaigns/ID</c> and published <c>AGENT://path</c> files;
/// internal data is in one hidden folder that references may not enter.
/// </summary>
internal sealed class AgentFolders(string root)
{
    /// <summary>The name of the internal folder, and the prefix of temporary names during publishing.</summary>
    internal const string Hidden = ".swarm";

    private WorkingFolders? _working;

    /// <summary>The agent's root, absolute.</summary>
    internal string Root { get; } = Path.GetFullPath(root);

    /// <summary>The root's file system.</summary>
    internal FileSystemKind FileSystem => field ??= FileSystemKind.Of(Root);

    /// <summary>The internal folder.</summary>
    internal string Own => field ??= Path.Combine(Root, Hidden);

    /// <summary>The content store.</summary>
    internal string Content => field ??= Path.Combine(Own, "content");

    /// <summary>Partial downloads.</summary>
    internal string Partial => Path.Combine(Own, "partial");

    /// <summary>The marks of uploads that are too large for the broker.</summary>
    internal string Uploads => Path.Combine(Own, "uploads");

    /// <summary>The records of the results that this agent keeps copies of, with a folder for each campaign.</summary>
    internal string Copies => Path.Combine(Own, "copies");

    /// <summary>The marks of the external servers that have ever answered.</summary>
    internal string Servers => Path.Combine(Own, "servers");

    /// <summary>The result cache of repeatable activities.</summary>
    internal string Reuse => Path.Combine(Own, "reuse");

    /// <summary>Blobs that no longer match their digests.</summary>
    internal string Quarantine => Path.Combine(Own, "quarantine");

    /// <summary>The lists of the content of deleted campaigns.</summary>
    internal string Deleted => Path.Combine(Own, "deleted");

    /// <summary>The records of the deleted campaigns that have no such list yet.</summary>
    internal string Unlisted => Path.Combine(Own, "unlisted");

    /// <summary>The files of campaigns that the log has lost, and whose ids were used again.</summary>
    internal string Orphaned => Path.Combine(Own, "orphaned");

    /// <summary>The records of which activity published which path, with a folder for each campaign.</summary>
    internal string Published => Path.Combine(Own, "published");

    /// <summary>The journals of who published each file outside the campaigns' folders.</summary>
    internal string Owners => field ??= Path.Combine(Own, "owners");

    /// <summary>The versions of the files that are read in place, with a folder for each campaign.</summary>
    internal string InputVersions => Path.Combine(Own, "inputs");

    /// <summary>The log folders of all campaigns.</summary>
    internal string AllLogs => field ??= Path.Combine(Own, "logs");

    /// <summary>The attempts' workspaces.</summary>
    internal string Runs => field ??= Path.Combine(Own, "runs");

    /// <summary>The files that successful attempts have left, with a folder for each campaign.</summary>
    internal string Leftovers => Path.Combine(Own, "leftovers");

    /// <summary>Unpacked container images, by digest.</summary>
    internal string Images => Path.Combine(Own, "images");

    /// <summary>The conda environments and their package cache.</summary>
    internal string Environments => Path.Combine(Own, "conda");

    /// <summary>Temporary files, which a restart removes. The host's /tmp may be too small for them.</summary>
    internal string Scratch => Path.Combine(Own, "scratch");

    /// <summary>The plugins' private files.</summary>
    internal string Plugins => Path.Combine(Own, "plugins");

    /// <summary>The scripts, tokens and logs of the allocations of workers.</summary>
    internal string Workers => Path.Combine(Own, "workers");

    /// <summary>The records by which a later process adopts attempts.</summary>
    internal string Attempts => Path.Combine(Own, "attempts");

    /// <summary>The records of running processes.</summary>
    internal string RunRecords => Path.Combine(Own, "running");

    /// <summary>Whether a path enters an agent's internal data: tokens, workspaces or partly published files.</summary>
    internal static bool IsOwn(string path) => path.Split('/').Any(
        name => name == Hidden || name.StartsWith($"{Hidden}-", StringComparison.Ordinal));

    /// <summary>Whether the path from a folder down to a real path enters the campaign folder of any agent.</summary>
    internal static bool EntersCampaigns(string from, string real) =>
        real.Length > from.Length && Path.GetDirectoryName(real) is { } above
        && ((Path.GetFileName(real) == RefPath.Campaigns && Directory.Exists(Path.Combine(above, Hidden)))
            || EntersCampaigns(from, above));

    /// <summary>Does some work in a new owner-only folder, and removes that afterwards.</summary>
    internal async Task<T> InScratchAsync<T>(Func<string, Task<T>> work)
    {
        string folder = Path.Combine(Scratch, Guid.NewGuid().ToString("N"));
        DurableFile.CreateFolder(folder);
        try
        {
            return await work(folder);
        }
        finally
        {
            FolderRemoval.Remove(folder);
        }
    }

    /// <summary>The folders that all attempts of a campaign share.</summary>
    internal WorkingFolders Working => _working ?? LazyInitializer.EnsureInitialized(ref _working, () => new(this));

    /// <summary>The workspaces of all attempts.</summary>
    internal IEnumerable<string> Workspaces => FoldersIn(Runs).SelectMany(FoldersIn);

    /// <summary>The folders in <see cref="Leftovers"/> of all attempts.</summary>
    internal IEnumerable<string> LeftoverFolders => FoldersIn(Leftovers).SelectMany(FoldersIn);

    /// <summary>The campaigns that have a folder in a parent.</summary>
    internal static IEnumerable<CampaignId> CampaignsIn(string parent) => FoldersIn(parent)
        .Select(path => CampaignId.TryParse(Path.GetFileName(path), out CampaignId id) ? id : default)
        .Where(id => id != default);

    /// <summary>
    /// A campaign's user-visible folder, which holds the <c>@agentdir</c> outputs of successful attempts.
    /// </summary>
    internal string Campaign(CampaignId campaign) => Path.Combine(Root, RefPath.Campaigns, campaign.Text);

    /// <summary>An attempt's workspace.</summary>
    internal string Run(ActivityId activity, Attempt attempt) =>
        Path.Combine(Runs, activity.Campaign.Text, $"{activity.Index}.{attempt.Number}");

    /// <summary>The folder with what an attempt has left.</summary>
    internal string LeftoversOf(ActivityId activity, Attempt attempt) =>
        Path.Combine(Leftovers, activity.Campaign.Text, $"{activity.Index}.{attempt.Number}");

    /// <summary>The attempt whose workspace a folder is; null if it is none.</summary>
    internal static (ActivityId Activity, Attempt Attempt)? AttemptOf(string folder)
    {
        string[] parts = Path.GetFileName(folder).Split('.');
        return parts.Length == 2
            && CampaignId.TryParse(Path.GetFileName(Path.GetDirectoryName(folder))!, out CampaignId campaign)
            && int.TryParse(parts[0], NumberStyles.None, CultureInfo.InvariantCulture, out int index)
            && int.TryParse(parts[1], NumberStyles.None, CultureInfo.InvariantCulture, out int attempt)
            ? (new ActivityId(campaign, index), new Attempt(attempt)) : null;
    }

    /// <summary>An attempt's standard output. The file exists only if there was output.</summary>
    internal string OutputLog(ActivityId activity, Attempt attempt) => Log(activity, attempt, "out");

    /// <summary>An attempt's standard error. The file exists only if there was output.</summary>
    internal string ErrorLog(ActivityId activity, Attempt attempt) => Log(activity, attempt, "err");

    /// <summary>A campaign's log folder.</summary>
    internal string Logs(CampaignId campaign) => Path.Combine(AllLogs, campaign.Text);

    /// <summary>The attempt whose log a file name is; null if it is none.</summary>
    internal static (int Index, Attempt Attempt)? AttemptOfLog(string name) =>
        name.Split('.') is [var first, var second, "out" or "err"]
        && int.TryParse(first, NumberStyles.None, CultureInfo.InvariantCulture, out int index)
        && int.TryParse(second, NumberStyles.None, CultureInfo.InvariantCulture, out int attempt)
            ? (index, new Attempt(attempt)) : null;

    // The folder of a campaign may be removed at any time.
    private static string[] FoldersIn(string parent)
    {
        try
        {
            return Directory.Exists(parent) ? Directory.GetDirectories(parent) : [];
        }
        catch (DirectoryNotFoundException)
        {
            return [];
        }
    }

    private string Log(ActivityId activity, Attempt attempt, string kind) =>
        Path.Combine(Logs(activity.Campaign), $"{activity.Index}.{attempt.Number}.{kind}");
}
