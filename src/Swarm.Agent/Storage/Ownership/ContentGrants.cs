using Swarm.Core.Authorisation;

namespace Swarm.Agent.Storage.Ownership;

/// <summary>
/// The digests by which <see cref="CampaignOwner.IsConfined"/> users may name content at this agent, because they have
/// uploaded, downloaded or listed it. It is a cache: a user whose digest is missing has to show the right again.
/// </summary>
/// <remarks>Thread-safe.</remarks>
internal sealed class ContentGrants
{
    private const int MaxDigests = 2_000_000;

    private static readonly Digest s_empty = Digest.Of([]);

    private readonly Lock _gate = new();
    private readonly Dictionary<string, Granted> _users = [];

    /// <summary>Whether a user may have some content by its digest. Only a confined one needs a grant.</summary>
    internal bool Allows(CampaignOwner user, Digest digest)
    {
        lock (_gate)
        {
            return !user.IsConfined || digest == s_empty
                || _users.GetValueOrDefault(user.Name)?.Digests.Contains(digest) == true;
        }
    }

    /// <summary>Whether all content of a campaign was granted when it had some last change.</summary>
    internal bool Covers(CampaignOwner user, CampaignId campaign, long lastChange)
    {
        lock (_gate)
        {
            return _users.GetValueOrDefault(user.Name)?.Campaigns.GetValueOrDefault(campaign, -1) == lastChange;
        }
    }

    /// <summary>Grants content, which may be all that a campaign has at some last change.</summary>
    internal void Add(CampaignOwner user, IEnumerable<Digest> digests, (CampaignId Id, long LastChange)? whole = null)
    {
        if (!user.IsConfined)
        {
            return;
        }

        lock (_gate)
        {
            if (_users.Values.Sum(one => one.Digests.Count + one.Campaigns.Count) > MaxDigests)
            {
                _users.Clear();
            }

            Granted granted = _users.GetValueOrDefault(user.Name) ?? (_users[user.Name] = new([], []));
            granted.Digests.UnionWith(digests);
            if (whole is var (campaign, lastChange))
            {
                granted.Campaigns[campaign] = lastChange;
            }
        }
    }

    private sealed record Granted(HashSet<Digest> Digests, Dictionary<CampaignId, long> Campaigns);
}
