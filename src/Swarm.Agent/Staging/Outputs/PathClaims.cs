using System.Text;
using Swarm.Agent.Platform;
using Swarm.Agent.Storage.Workspaces;
using Swarm.Core.Messages;

namespace Swarm.Agent.Staging.Outputs;

/// <summary>
/// Records which activity of a campaign published each path outside its own folder, and refuses a second activity whose
/// file would win or lose by chance. Each campaign has a journal, so the record survives a restart. It is not
/// thread-safe.
/// </summary>
internal sealed class PathClaims(AgentFolders folders)
{
    private const int MaxCached = 8;

    private readonly Dictionary<CampaignId, Dictionary<string, Entry>> _cached = [];

    /// <summary>The folder that an activity has to itself, relative to the agent's root.</summary>
    internal static string OwnFolderOf(RunOrder order) =>
        $"{RefPath.Campaigns}/{order.Activity.Campaign.Text}/{Slug.Of(order.Spec.Name)}";

    /// <summary>The failure of an activity whose path an unordered one has taken.</summary>
    internal static SwarmException Conflict(string other, string path) => new(
        ErrorCode.BadReference,
        $"'{Printable.Of(other, 60)}' has published a different file at '{Printable.Of(path)}', and neither activity "
        + "waits for the other; give each its own path, or order them with .After(...)");

    /// <summary>The claims of a campaign, by path.</summary>
    internal Dictionary<string, Entry> Of(CampaignId campaign)
    {
        if (_cached.TryGetValue(campaign, out Dictionary<string, Entry>? claims))
        {
            return claims;
        }

        claims = new(StringComparer.Ordinal);
        string journal = JournalOf(campaign);
        foreach (string line in File.Exists(journal) ? File.ReadLines(journal) : [])
        {
            // A crash can leave an incomplete line.
            if (line.Split('\t') is [string path, string activity, string content] && Digest.TryParse(content, out _))
            {
                claims[path] = new Entry(activity, content);
            }
        }

        if (_cached.Count == MaxCached)
        {
            _cached.Clear();
        }

        return _cached[campaign] = claims;
    }

    /// <summary>Claims the paths of an attempt's files.</summary>
    /// <returns>The paths that belong to a later activity, as when a lost result is computed again.</returns>
    /// <exception cref="SwarmException">An unordered activity published another file at one of them.</exception>
    internal HashSet<string> Claim(RunOrder order, IReadOnlyList<PublishItem> items)
    {
        string own = OwnFolderOf(order);
        PublishItem[] shared = [.. items.Where(item => !item.IsDirectory && !RefPath.IsWithin(item.Place, own))];
        HashSet<string> yielded = new(StringComparer.Ordinal);
        if (shared.Length == 0)
        {
            return yielded;
        }

        Dictionary<string, Entry> claims = Of(order.Activity.Campaign);
        string name = order.Spec.Name;
        foreach (IGrouping<string, PublishItem> other in shared
            .Where(item => claims.TryGetValue(item.Target, out Entry? claim)
                && claim.Activity != name && claim.Content != item.Content)
            .GroupBy(item => claims[item.Target].Activity, StringComparer.Ordinal))
        {
            if (ActivityOrder.Precedes(order.Graph, name, other.Key))
            {
                yielded.UnionWith(other.Select(item => item.Target));
            }
            else if (!ActivityOrder.Precedes(order.Graph, other.Key, name))
            {
                throw Conflict(other.Key, other.First().Target);
            }
        }

        Append(order, [.. shared.Where(item => !yielded.Contains(item.Target))], claims);
        return yielded;
    }

    private void Append(RunOrder order, PublishItem[] items, Dictionary<string, Entry> claims)
    {
        StringBuilder lines = new();
        foreach (PublishItem item in items)
        {
            lines.Append('\n').AppendJoin('\t', item.Target, order.Spec.Name, item.Content);
        }

        string journal = JournalOf(order.Activity.Campaign);
        Directory.CreateDirectory(Path.GetDirectoryName(journal)!);
        File.AppendAllText(journal, lines.ToString());
        foreach (PublishItem item in items)
        {
            claims[item.Target] = new Entry(order.Spec.Name, item.Content);
        }
    }

    private string JournalOf(CampaignId campaign) => Path.Combine(folders.Published, campaign.Text, "paths");

    /// <summary>The activity that published a path last, and the hexadecimal digest of its file.</summary>
    internal sealed record Entry(string Activity, string Content);
}
