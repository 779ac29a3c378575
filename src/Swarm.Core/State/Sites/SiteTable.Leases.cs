using Swarm.Core.Primitives;
using Swarm.Core.State.Ledger;

namespace Swarm.Core.State.Sites;

// How long the attempts of an unreachable site are awaited. Replay depends on these rules.
internal sealed partial class SiteTable
{
    /// <summary>When an attempt is taken back if its site stays unreachable, in broker time.</summary>
    internal long LeaseEndMicros(SiteLink link, ActivityId activity)
    {
        // A lease counts from when the work could move, or the first site back from an outage would end all others'.
        long latest = link.LostMicros + Length(canMove: false);
        long since = _work[link.Site].MovableSince.GetValueOrDefault(activity, link.LostMicros);
        return since < latest ? Math.Min(latest, since + Length(canMove: true)) : latest;

        long Length(bool canMove) =>
            Math.Max(link.Terms.ReclaimMicros, ledger.SiteLeaseMicros(activity, link.LostMicros, canMove));
    }

    /// <summary>Whether there is something to take back from a site.</summary>
    internal bool IsReclaimDue(SiteLink link, long brokerMicros) => link.State switch
    {
        LinkState.Unreachable => brokerMicros >= link.ReclaimAtMicros,
        LinkState.Reclaimed => ledger.Protocol >= ProtocolVersion.Leases && Expired(link, brokerMicros).Any(),
        _ => false,
    };

    private IEnumerable<ActivityId> Expired(SiteLink link, long brokerMicros) =>
        OpenAt(link).Where(activity => brokerMicros >= LeaseEndMicros(link, activity));

    // The list still has the attempts that the current entry has closed.
    private IEnumerable<ActivityId> OpenAt(SiteLink link) => _work[link.Site].Delegated.Where(activity =>
        ledger.Find(activity.Campaign)?.Activities[activity.Index] is { } record
        && record.State.IsOpen() && record.Holder == link.Holder);

    /// <summary>Adapts the leases and their notes after a change of the places where work can run.</summary>
    internal void ReviewLeases(long brokerMicros)
    {
        foreach (SiteLink link in Links.Where(_ => ledger.Protocol >= ProtocolVersion.Leases))
        {
            SortedDictionary<ActivityId, long> since = _work[link.Site].MovableSince;
            bool isConnected = link.State == LinkState.Connected;
            foreach (ActivityId activity in isConnected && since.Count == 0 ? [] : OpenAt(link))
            {
                CampaignRecord campaign = ledger.Find(activity.Campaign)!;
                StatusNote note = campaign.NoteOf(activity.Index);
                since[activity] = ledger.CanMoveFrom(link.Site, campaign, activity.Index)
                    ? Math.Min(since.GetValueOrDefault(activity, link.LostMicros), brokerMicros) : long.MaxValue;
                note = isConnected ? LeaseNote.Reported(note)
                    : LeaseNote.Of(link.Holder.Agent.Text, LeaseEndMicros(link, activity), note);
                ledger.SetNote(campaign, activity.Index, note);
            }

            if (isConnected)
            {
                since.Clear();
            }
        }
    }
}
