using Swarm.Core.Primitives;

namespace Swarm.Core.State.Ledger;

/// <summary>
/// Counts the open attempts under each named concurrency limit of each owner. It is replicated state: buckets have
/// different proposers, so only the order of the log can decide which of two assignments gets the last place.
/// </summary>
internal sealed partial class ConcurrencyTable
{
    private readonly Dictionary<(string Owner, string Name), int> _open = [];
    private ulong _sequence;
    private bool _isEnforced;

    /// <summary>How many attempts with a limit have been closed.</summary>
    internal long Releases { get; private set; }

    /// <summary>The sequence of the last entry that closed such an attempt.</summary>
    internal ulong ReleasedSequence { get; private set; }

    /// <summary>
    /// Whether a place was taken in the current view, so that honest proposers may have raced for it.
    /// </summary>
    internal bool IsContended { get; private set; }

    /// <summary>Sets the position of the next entry and the protocol version that applies to it.</summary>
    internal void At(ulong sequence, int protocol)
    {
        _sequence = sequence;
        _isEnforced = protocol >= ProtocolVersion.CampaignControls;
    }

    /// <summary>Starts a new view.</summary>
    internal void OnViewChanged() => IsContended = false;

    /// <summary>The number of an owner's open attempts under a limit.</summary>
    internal int CountOf(CampaignRecord campaign, string name) => _open.GetValueOrDefault((campaign.Owner.Name, name));

    /// <summary>Whether every limit of an activity has a free place.</summary>
    internal bool HasRoom(CampaignRecord campaign, int index)
    {
        IReadOnlyList<ConcurrencyLimit> limits = campaign.Graph.Activities[index].Limits;
        for (int i = 0; i < limits.Count; i++)
        {
            if (CountOf(campaign, limits[i].Name) >= limits[i].Max)
            {
                return false;
            }
        }

        return true;
    }

    /// <summary>The replicated rule: whether the limits allow an assignment of the activity to be applied.</summary>
    internal bool Admits(CampaignRecord campaign, int index) => !_isEnforced || HasRoom(campaign, index);

    /// <summary>Counts an attempt that was opened.</summary>
    internal void OnAssigned(CampaignRecord campaign, int index) => IsContended |= Count(campaign, index, 1);

    /// <summary>Frees the places of an attempt that was closed.</summary>
    internal void OnClosed(CampaignRecord campaign, int index)
    {
        if (Count(campaign, index, -1))
        {
            Releases++;
            ReleasedSequence = _sequence;
        }
    }

    // Returns whether the activity has limits.
    private bool Count(CampaignRecord campaign, int index, int change)
    {
        IReadOnlyList<ConcurrencyLimit> limits = campaign.Graph.Activities[index].Limits;
        for (int i = 0; i < limits.Count; i++)
        {
            (string, string) key = (campaign.Owner.Name, limits[i].Name);
            int count = _open[key] = _open.GetValueOrDefault(key) + change;
            if (count == 0)
            {
                _open.Remove(key);
            }
        }

        return limits.Count > 0;
    }
}
