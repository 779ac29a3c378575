using Swarm.Core.Messages;

namespace Swarm.Agent.Control.Health;

/// <summary>
/// A walk through all campaigns, newest first, that is continued from one check to the next. It starts again after a
/// pause that grows with its cost, so that a large catalog does not keep the agent busy.
/// </summary>
internal sealed class CampaignSweep(TimeProvider time)
{
    // Beyond these, a large swarm would always be told that some campaigns are left.
    private const int AwaitedCampaigns = 1000;
    private const int PausePerCost = 100;

    private static readonly TimeSpan s_minPause = TimeSpan.FromMinutes(1);

    private ulong _before = ulong.MaxValue;
    private int _awaited = AwaitedCampaigns;
    private TimeSpan _cost;
    private long? _endedAt;

    /// <summary>Whether the first walk is still among the newest campaigns.</summary>
    internal bool IsBehind => _awaited > 0;

    /// <summary>The next campaigns: at least one if any is left, and more until the budget is spent.</summary>
    internal IEnumerable<CampaignHeader> Continue(HeaderList headers, TimeSpan budget)
    {
        if (_endedAt is { } ended)
        {
            if (time.GetElapsedTime(ended) < s_minPause + (_cost * PausePerCost))
            {
                yield break;
            }

            (_before, _cost, _endedAt) = (ulong.MaxValue, TimeSpan.Zero, null);
        }

        long began = time.GetTimestamp();
        bool isSpent = false;
        foreach (CampaignHeader header in headers.AcceptedBefore(_before).NewestFirst())
        {
            if (isSpent)
            {
                _cost += time.GetElapsedTime(began);
                yield break;
            }

            yield return header;
            (_before, _awaited) = (header.Accepted, Math.Max(0, _awaited - 1));
            isSpent = time.GetElapsedTime(began) >= budget;
        }

        _cost += time.GetElapsedTime(began);
        (_awaited, _endedAt) = (0, time.GetTimestamp());
    }
}
