using Swarm.Core.Primitives;

namespace Swarm.Core.Local.Pilots;

/// <summary>
/// Decides when an agent launches pilots and when it cancels queued ones. Running pilots leave by themselves; see
/// <see cref="LifetimeMonitor"/>.
/// </summary>
public sealed class PilotAutoscaler(AutoscaleRules rules)
{
    private Instant? _wantedSince;
    private Instant? _idleSince;
    private Instant? _backoffUntil;
    private int _failedStarts;

    /// <summary>Records that a pilot ended. A pilot that never joined delays the next launches.</summary>
    public void OnEnded(bool hasWorked, Instant now)
    {
        _failedStarts = hasWorked ? 0 : Math.Min(_failedStarts + 1, 16);
        long backoff =
            hasWorked ? 0 : Math.Min(rules.MaxBackoffMicros, rules.FirstBackoffMicros << (_failedStarts - 1));
        _backoffUntil = now.Plus(backoff);
    }

    /// <summary>Computes the next scaling action.</summary>
    /// <param name="wantedMilliCores">The total demand of unassigned activities that a pilot could run.</param>
    /// <param name="pilots">The current pilots.</param>
    /// <param name="now">The current time.</param>
    public AutoscaleAction Next(long wantedMilliCores, IReadOnlyList<PilotSnapshot> pilots, Instant now)
    {
        _wantedSince = wantedMilliCores > 0 ? _wantedSince ?? now : null;
        _idleSince = wantedMilliCores > 0 ? null : _idleSince ?? now;
        if (now < _backoffUntil)
        {
            return AutoscaleAction.None;
        }

        int permanent = Math.Max(0, rules.Min - pilots.Count(pilot => pilot.IsPermanent));
        bool isWanted = _wantedSince is { } since && now.Since(since) >= rules.ScaleUpDelayMicros;
        long needed = isWanted ? (wantedMilliCores + rules.MilliCores - 1) / rules.MilliCores : 0;
        long elastic = needed - permanent - pilots.Count(pilot => pilot.Stage != PilotStage.Working);
        int headroom = Math.Max(0, rules.Max - permanent - pilots.Count);
        bool isIdle = _idleSince is { } idle && now.Since(idle) >= rules.IdleMicros;
        return new AutoscaleAction(
            permanent,
            (int)Math.Clamp(elastic, 0, headroom),
            isIdle ? [.. pilots.Where(IsSpare).Select(pilot => pilot.Agent)] : []);
    }

    private static bool IsSpare(PilotSnapshot pilot) => pilot is { IsPermanent: false, Stage: PilotStage.Queued };
}
