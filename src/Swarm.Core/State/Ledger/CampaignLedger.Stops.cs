using Swarm.Core.Primitives;

namespace Swarm.Core.State.Ledger;

// The safe stop of an open campaign: its work ends, and its program gets time to clean up (docs/design/programs.md).
internal sealed partial class CampaignLedger
{
    private readonly SortedSet<(long DueMicros, CampaignId Campaign)> _stops = [];

    private long NextStopMicros => _stops.Count == 0 ? long.MaxValue : _stops.Min.DueMicros;

    // A measurement that has begun cannot be repeated, so it finishes.
    private bool OutlastsProgram(CampaignRecord campaign, int index) =>
        campaign.Graph.Activities[index] is var step && (step.Hook is not null || index == campaign.Graph.Program
            || (_protocol >= ProtocolVersion.SafeStops
                && (step.OutlastsStop || IsMeasuring(campaign, index))));

    private static bool IsMeasuring(CampaignRecord campaign, int index) =>
        campaign.Starts.IsUsed(index) && !campaign.Activities[index].State.IsFinal();

    /// <summary>Begins the stop, unless the campaign is closed or stopping.</summary>
    /// <param name="campaign">The campaign.</param>
    /// <param name="end">The state in which its program will end.</param>
    /// <param name="why">The reason, for people.</param>
    /// <param name="applied">Receives the changes.</param>
    private bool TryStop(CampaignRecord campaign, ProgramState end, string why, ApplyResult applied)
    {
        if (_protocol < ProtocolVersion.SafeStops || campaign.Program is not { IsOpen: true, Stop: null } program)
        {
            return false;
        }

        program.Stop = new(end, why, long.MaxValue);
        RestartStopClock(campaign);
        campaign.State = ActivityState.Running;
        ChangeReason reason = new(ErrorCode.None, why) { Facts = StatusFacts.Of(StatusCause.Stopping) };
        RecordChange(campaign, -1, ActivityState.Running, applied, reason);
        Withdraw(campaign, WorkOf(campaign, from: 0), why, applied);
        if (!program.HasCleanUp)
        {
            EndStop(campaign, applied);
        }

        return true;
    }

    private IEnumerable<int> WorkOf(CampaignRecord campaign, int from) =>
        Enumerable.Range(from, campaign.Activities.Length - from).Where(index => !OutlastsProgram(campaign, index));

    // The time for the clean-up counts from when the program can begin it.
    private void RestartStopClock(CampaignRecord campaign) =>
        SetStopDue(campaign, _micros + ProgramStop.CleanUpMicros);

    private void SetStopDue(CampaignRecord campaign, long micros)
    {
        if (campaign.Program?.Stop is { } stop)
        {
            _stops.Remove((stop.DueMicros, campaign.Graph.Id));
            campaign.Program.Stop = stop with { DueMicros = micros };
            IndexStop(campaign);
        }
    }

    private void IndexStop(CampaignRecord campaign)
    {
        if (campaign.Program?.Stop is { DueMicros: < long.MaxValue } stop)
        {
            _stops.Add((stop.DueMicros, campaign.Graph.Id));
        }
    }

    private void EndOverdueStops(ApplyResult applied)
    {
        while (NextStopMicros <= _micros)
        {
            CampaignRecord campaign = Find(_stops.Min.Campaign)!;
            int[] all = [.. Enumerable.Range(0, campaign.Activities.Length)];
            SetStopDue(campaign, long.MaxValue);
            if (!(campaign.IsOpen && IsProgramAway(campaign)) && !all.Any(index => IsMeasuring(campaign, index)))
            {
                IEnumerable<int> late = all.Where(index => campaign.Graph.Activities[index].Hook is null);
                Withdraw(campaign, late, "the time for the clean-up has ended", applied);
                EndStop(campaign, applied);
            }
        }
    }

    /// <summary>Ends an open campaign's program that is away, so that it can add nothing any more.</summary>
    internal void StopWithoutProgram(CampaignRecord campaign, string why, ApplyResult applied)
    {
        if (!TryStop(campaign, ProgramState.Canceled, why, applied))
        {
            campaign.Program!.Stop = campaign.Program.Stop! with { Reason = why };
        }

        EndStop(campaign, applied);
    }

    /// <summary>Whether an open campaign's program is not running.</summary>
    internal bool IsProgramAway(CampaignRecord campaign) => campaign.Graph.Program is >= 0 and int hosted
        ? !campaign.Activities[hosted].State.IsOpen() : campaign.Header.Program.StateAt(_micros) == ProgramState.Absent;

    private void EndStop(CampaignRecord campaign, ApplyResult applied)
    {
        if (campaign.Program is { IsOpen: true, Stop: { } stop })
        {
            Withdraw(campaign, campaign.Graph.Program < 0 ? [] : [campaign.Graph.Program], stop.Reason, applied);
            CloseProgram(campaign, stop.End, stop.Reason, applied);
        }
    }
}
