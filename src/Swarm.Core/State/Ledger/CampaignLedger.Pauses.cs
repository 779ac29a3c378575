using Swarm.Core.Primitives;

namespace Swarm.Core.State.Ledger;

// An activity with a pause stays out of the ready set until its time (docs/design/programs.md).
internal sealed partial class CampaignLedger
{
    // The activities that pause now.
    private readonly SortedSet<(long EndMicros, ActivityId Activity)> _pauses = [];

    /// <summary>When a pause, a wait for an outage, a stop or a hold is next due, in broker time.</summary>
    internal long NextWakeMicros => Math.Min(
        Math.Min(Math.Min(Outages.NextMicros, NextStopMicros), Instruments.NextMicros),
        _pauses.Count == 0 ? long.MaxValue : _pauses.Min.EndMicros);

    /// <summary>Begins or continues the pause of an activity whose parents have completed.</summary>
    private bool IsHeldByPause(CampaignRecord campaign, int index, ApplyResult applied)
    {
        if (_protocol < ProtocolVersion.StartControls || campaign.Graph.Activities[index].Pause is not { } pause)
        {
            return false;
        }

        campaign.PauseEnds.TryAdd(index, pause.EndMicros(_micros));
        long end = campaign.PauseEnds[index];
        if (end <= _micros)
        {
            return false;
        }

        Wait wait = new(WaitKind.Time) { UntilMicros = end };
        StatusNote note = new($"pausing until {wait.Deadline}", StatusFacts.Of(wait));
        _pauses.Add((end, IdOf(campaign, index)));
        campaign.Activities[index].Holder = default;
        SetNote(campaign, index, note);
        StartCampaign(campaign, applied);
        RecordChange(
            campaign, index, ActivityState.Created, applied, new(ErrorCode.None, note.Text) { Facts = note.Facts });
        return true;
    }

    private void EndPauses(ApplyResult applied)
    {
        while (_pauses.Count > 0 && _pauses.Min is var (end, activity) && end <= _micros)
        {
            CampaignRecord campaign = Find(activity.Campaign)!;
            StopPause(campaign, activity.Index);
            AwaitParents(campaign, activity.Index, applied);
        }
    }

    // Its end is kept, so that a requeue or a retry does not begin it anew.
    private void StopPause(CampaignRecord campaign, int index)
    {
        if (campaign.PauseEnds.TryGetValue(index, out long end) && _pauses.Remove((end, IdOf(campaign, index))))
        {
            campaign.SetNote(index, StatusNote.None);
        }
    }

    // It counts anew from the end of a parent that runs again.
    private void ResetPause(CampaignRecord campaign, int index)
    {
        StopPause(campaign, index);
        campaign.PauseEnds.Remove(index);
    }

    private void IndexPauses(CampaignRecord campaign) => _pauses.UnionWith(
        from pause in campaign.PauseEnds
        where campaign.Activities[pause.Key].State == ActivityState.Created
            && campaign.NoteOf(pause.Key).Facts.Wait?.Kind == WaitKind.Time
        select (pause.Value, IdOf(campaign, pause.Key)));
}
