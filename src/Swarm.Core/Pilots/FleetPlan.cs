namespace Swarm.Core.Pilots;

/// <summary>
/// Decides when an agent launches pilots and when it cancels queued ones. Running pilots leave by themselves; see
/// <see cref="Shift"/>.
/// </summary>
public sealed class FleetPlan(FleetRules rules)
{
    private Instant? _wantedSince;
    private Instant? _idleSince;
    private Instant? _restUntil;
    private int _vain;

    /// <summary>Records that a pilot ended. A pilot that never joined delays the next launches.</summary>
    public void OnEnded(bool hasWorked, Instant now)
    {
        _vain = hasWorked ? 0 : Math.Min(_vain + 1, 16);
        long rest = hasWorked ? 0 : Math.Min(rules.LongestRestMicros, rules.FirstRestMicros << (_vain - 1));
        _restUntil = now.Plus(rest);
    }

    /// <summary>Computes the next scaling action.</summary>
    /// <param name="wantedMilliCores">The total demand of unassigned activities that a pilot could run.</param>
    /// <param name="pilots">The current pilots.</param>
    /// <param name="now">The current time.</param>
    public FleetStep Next(long wantedMilliCores, IReadOnlyList<PilotReading> pilots, Instant now)
    {
        _wantedSince = wantedMilliCores > 0 ? _wantedSince ?? now : null;
        _idleSince = wantedMilliCores > 0 ? null : _idleSince ?? now;
        if (now < _restUntil)
        {
            return FleetStep.None;
        }

        int staying = Math.Max(0, rules.Min - pilots.Count(pilot => pilot.Stays));
        bool isWanted = _wantedSince is { } since && now.Since(since) >= rules.PatienceMicros;
        long needed = isWanted ? (wantedMilliCores + rules.MilliCores - 1) / rules.MilliCores : 0;
        long coming = needed - staying - pilots.Count(pilot => pilot.Stage != PilotStage.Working);
        int room = Math.Max(0, rules.Max - staying - pilots.Count);
        bool isIdle = _idleSince is { } idle && now.Since(idle) >= rules.IdleMicros;
        return new FleetStep(
            staying,
            (int)Math.Clamp(coming, 0, room),
            isIdle ? [.. pilots.Where(IsSpare).Select(pilot => pilot.Agent)] : []);
    }

    private static bool IsSpare(PilotReading pilot) => pilot is { Stays: false, Stage: PilotStage.Queued };
}
