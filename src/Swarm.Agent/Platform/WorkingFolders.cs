namespace Swarm.Agent.Platform;

/// <summary>
/// Creates a campaign's folders for workspaces and logs, and removes the empty ones after its end. Thread-safe.
/// </summary>
internal sealed class WorkingFolders(AgentFolders folders)
{
    private readonly Lock _gate = new();

    // The number of attempts of each campaign that may have an empty folder; 0 if an earlier process left it.
    private readonly Dictionary<CampaignId, long> _uses = [];
    private CampaignId _last;
    private bool _lastHasLogs;
    private bool _hasScanned;

    /// <summary>Creates the folders for an attempt.</summary>
    internal void Prepare(CampaignId campaign, bool withLogs = true)
    {
        lock (_gate)
        {
            _uses[campaign] = _uses.GetValueOrDefault(campaign) + 1;

            // Consecutive attempts usually belong to the same campaign, so skip the repeated system calls.
            if (_last != campaign)
            {
                Directory.CreateDirectory(Path.Combine(folders.Runs, campaign.Text));
                (_last, _lastHasLogs) = (campaign, false);
            }

            if (withLogs && !_lastHasLogs)
            {
                Directory.CreateDirectory(folders.Logs(campaign));
                _lastHasLogs = true;
            }
        }
    }

    /// <summary>Removes the empty folders of the campaigns that <paramref name="selectEnded"/> returns.</summary>
    internal async Task RemoveEmptyAsync(Func<CampaignId[], Task<CampaignId[]>> selectEnded)
    {
        CampaignId[] left = _hasScanned
            ? [] : [.. AgentFolders.CampaignsIn(folders.Runs), .. AgentFolders.CampaignsIn(folders.AllLogs)];
        Dictionary<CampaignId, long> before;
        lock (_gate)
        {
            Array.ForEach(left, campaign => _uses.TryAdd(campaign, 0));
            (before, _hasScanned) = (new(_uses), true);
            _uses.TrimExcess();
        }

        foreach (CampaignId campaign in await selectEnded([.. before.Keys]))
        {
            string runs = Path.Combine(folders.Runs, campaign.Text);
            lock (_gate)
            {
                // A retry may have begun meanwhile, and an attempt that has a workspace may still write a log.
                if (_uses.GetValueOrDefault(campaign) == before[campaign]
                    && (FileCalls.TryRemoveEmpty(runs) || !Directory.Exists(runs)))
                {
                    FileCalls.TryRemoveEmpty(folders.Logs(campaign));
                    _uses.Remove(campaign);
                    _last = default;
                }
            }
        }
    }
}
