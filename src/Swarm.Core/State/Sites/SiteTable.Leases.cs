using Swarm.Core.Primitives;
using Swarm.Core.State.Ledger;

namespace Swarm.Core.State.Sites;

// How long the attempts of an unreachable site are awaited. Replay depends on these rules.
internal sealed partial class SiteTable
{
    /// <summary>When an attempt is taken back if its site stays unreachable, in broker time.</summary>
    internal long LeaseEndMicros(SiteLink link, ActivityId activity) =>
        Math.Max(link.ReclaimAtMicros, link.LostMicros + ledger.SiteLeaseMicros(activity, link.LostMicros));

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

    /// <summary>Writes the ends of the leases, which depend on where else the work could run, into the notes.</summary>
    internal void UpdateNotes(SiteLink? returned = null)
    {
        foreach (SiteLink link in Links.Where(link => ledger.Protocol >= ProtocolVersion.Leases
            && (link.State != LinkState.Connected || link.Site == returned?.Site)))
        {
            foreach (ActivityId activity in OpenAt(link))
            {
                CampaignRecord campaign = ledger.Find(activity.Campaign)!;
                string note = campaign.NoteOf(activity.Index);
                campaign.SetNote(activity.Index, link.State == LinkState.Connected
                    ? LeaseNote.Reported(note) : LeaseNote.Of(LeaseEndMicros(link, activity), note));
            }
        }
    }
}
