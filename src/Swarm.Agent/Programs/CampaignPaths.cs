using Swarm.Agent.Platform;
using Swarm.Core.Messages;

namespace Swarm.Agent.Programs;

/// <summary>
/// The <c>PATH</c> of each unfinished campaign of the agent behind <c>--local</c>, which commands from different shells
/// share. It is not in the campaign's definition, so a resume from another shell still reuses results.
/// </summary>
/// <param name="state">The agent's state folder.</param>
public sealed class CampaignPaths(string state)
{
    private const string Variable = "PATH";
    private const string FolderName = "paths";

    private readonly bool _isEnabled = Directory.Exists(Path.Combine(state, FolderName));
    private Tuple<FileStat, CampaignId, string>? _last;

    /// <summary>Makes the agent of a state folder use its callers' paths. No other agent does.</summary>
    public static void Enable(string state) => DurableFile.CreateFolder(Path.Combine(state, FolderName));

    /// <summary>Sets the path for the attempts of a campaign that start from now on.</summary>
    /// <exception cref="SwarmException">It cannot be stored.</exception>
    public void Set(CampaignId campaign, string? path)
    {
        // Each append of an open campaign sets it.
        if (_isEnabled && Read(campaign) != (path ?? ""))
        {
            DurableFile.Replace(FileOf(campaign), path ?? "");
        }
    }

    /// <summary>Forgets all paths, once every campaign has ended.</summary>
    public void Clear()
    {
        try
        {
            Array.ForEach(Directory.GetFiles(Path.Combine(state, FolderName)), File.Delete);
        }
        catch (Exception refused) when (refused is IOException or UnauthorizedAccessException)
        {
            // A submission or retry replaces what is left.
        }
    }

    /// <summary>The path that <see cref="Apply"/> has given an attempt; null for none.</summary>
    internal static string? Of(RunOrder order) => order.Adjusted?.Environment.GetValueOrDefault(Variable) is { } path
        && !order.Graph.Activities[order.Activity.Index].Environment.ContainsKey(Variable) ? path : null;

    /// <summary>Gives an attempt its campaign's path, unless that is the agent's or the activity sets one.</summary>
    internal RunOrder Apply(RunOrder order)
    {
        if (!_isEnabled || order.Spec.Environment.ContainsKey(Variable)
            || order.Spec.Plugin is "noop" or "transfer" or "webhook" or Expansion.Plugin
            || Read(order.Activity.Campaign) is not { Length: > 0 } path
            || path == Environment.GetEnvironmentVariable(Variable))
        {
            return order;
        }

        Dictionary<string, string> variables = new(order.Spec.Environment) { [Variable] = path };
        return order with { Adjusted = order.Spec with { Environment = variables } };
    }

    private string? Read(CampaignId campaign)
    {
        try
        {
            // Another process replaces the file at a retry.
            FileStat facts = FileCalls.Stat(FileOf(campaign), follow: true) ?? default;
            return _last is var (seen, of, path) && (seen, of) == (facts, campaign)
                ? path : (_last = new(facts, campaign, File.ReadAllText(FileOf(campaign)))).Item3;
        }
        catch (Exception none) when (none is IOException or UnauthorizedAccessException)
        {
            // An older release accepted the campaign.
            return null;
        }
    }

    private string FileOf(CampaignId campaign) => Path.Combine(state, FolderName, campaign.Text);
}
