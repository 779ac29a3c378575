using Swarm.Core.Messages;
using Swarm.Core.Primitives;

namespace Swarm.Core.State.Ledger;

// The facts of notes and changes. Before protocol 24 older agents take part, so all facts are those that they read from
// the text, whatever an entry carries. Read facts are not saved, so they must always be those of their own text.
internal sealed partial class CampaignLedger
{
    private bool HasFacts => _protocol >= ProtocolVersion.TypedStatus;

    /// <summary>Stores a progress note. An empty note removes it.</summary>
    internal void SetNote(CampaignRecord campaign, int index, StatusNote note) =>
        campaign.SetNote(index, HasFacts && !note.Facts.IsRead ? note : StatusNote.Read(note.Text));

    private StatusFacts FactsOf(ChangeReason reason) =>
        HasFacts && !reason.Facts.IsRead ? reason.Facts : OlderTexts.OfMessage(reason.Code, reason.Message);

    // The change that starts an attempt names its worker.
    private ChangeReason PlaceOf(StatusNote note) =>
        _protocol >= ProtocolVersion.BadNodes && note.Facts is { Worker: { } worker, Covered: null }
            ? new(ErrorCode.None, $"worker {worker}") { Facts = new StatusFacts { Worker = worker } }
            : ChangeReason.None;

    // Only the changes, which the host keeps, show whether it is the author's attempt and was canceled. A campaign
    // that is back from the archive is not stored again without a new change, so its changes must stay as they are.
    private void AddUsage(MemberKey author, RunReport report, ApplyResult applied)
    {
        if (report.Used is { } used && _protocol >= ProtocolVersion.CanceledUsage && !author.Agent.IsSite
            && Find(report.Activity.Campaign) is { } campaign && IsIndex(campaign, report.Activity.Index)
            && Archive.Catalog.Find(campaign.Graph.Id)?.LastChange != campaign.LastChange)
        {
            used = ForChange(campaign, report.Activity.Index, used) with { IsReused = false, RerunReason = "" };
            applied.Usage.Add(new AgentEvent.UsageReported(report.Activity, report.Attempt, author.Agent, used));
        }
    }
}
