using Swarm.Core.Primitives;

namespace Swarm.Core.State.History;

/// <summary>
/// Steers work away from agents with recent failures. A failing agent is quickly free again, so by time alone it would
/// attract all work. Each consecutive failure therefore doubles its backoff.
/// </summary>
/// <remarks>
/// Failures are counted per campaign, so that a campaign that fails everywhere does not penalize agents for other
/// campaigns. In addition, an agent is penalized for the number of campaigns that failed there since its last success.
/// The state is derived from the log, in broker time.
/// </remarks>
internal sealed partial class FailureBackoff
{
    private const int FreeFailures = 1;
    private const long FirstMicros = 1_000_000;
    private const int MaxDoublings = 8;
    private const int MaxCampaigns = 1_000;

    private readonly Dictionary<AgentId, FailureRecord> _records = [];

    /// <summary>Records how a run ended.</summary>
    internal void Add(AgentId agent, CampaignId campaign, bool isSuccess, long brokerMicros)
    {
        if (!_records.TryGetValue(agent, out FailureRecord? record))
        {
            if (isSuccess)
            {
                return;
            }

            _records[agent] = record = new FailureRecord();
        }

        if (isSuccess)
        {
            record.Campaigns.Remove(campaign);
            record.Failing.Clear();
        }
        else if (record.Campaigns.ContainsKey(campaign) || record.Campaigns.Count < MaxCampaigns)
        {
            record.Failing.Add(campaign);
            record.Campaigns[campaign] = record.Campaigns.GetValueOrDefault(campaign) + 1;
            record.LastMicros = brokerMicros;
        }

        if (record.Campaigns.Count == 0)
        {
            _records.Remove(agent);
        }
    }

    /// <summary>An agent's remaining backoff for a campaign, in microseconds.</summary>
    internal long RemainingMicros(AgentId agent, CampaignId campaign, long brokerMicros)
    {
        if (!_records.TryGetValue(agent, out FailureRecord? record))
        {
            return 0;
        }

        int failures = Math.Max(record.Campaigns.GetValueOrDefault(campaign), record.Failing.Count) - FreeFailures;
        return failures <= 0 ? 0
            : Math.Max(0, record.LastMicros + (FirstMicros << Math.Min(failures - 1, MaxDoublings)) - brokerMicros);
    }

    /// <summary>Forgets the campaigns that have left memory.</summary>
    internal void Retain(Func<CampaignId, bool> isInMemory)
    {
        foreach (FailureRecord record in _records.Values)
        {
            record.Campaigns.RemoveWhere((campaign, _) => !isInMemory(campaign));
            record.Failing.RemoveWhere(campaign => !isInMemory(campaign));
        }

        _records.RemoveWhere((_, record) => record.Campaigns.Count == 0);
    }

    /// <summary>One agent's recent failures.</summary>
    private sealed class FailureRecord
    {
        /// <summary>The failures of each campaign since its last success at this agent.</summary>
        internal SortedDictionary<CampaignId, int> Campaigns { get; } = [];

        /// <summary>The campaigns that failed at this agent since its last success in any campaign.</summary>
        internal SortedSet<CampaignId> Failing { get; } = [];

        /// <summary>The broker time of the last failure.</summary>
        internal long LastMicros { get; set; }
    }
}
