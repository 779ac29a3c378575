using Swarm.Core.Primitives;

namespace Swarm.Core.Local.Pilots;

/// <summary>
/// Decides when an agent submits pilot jobs, which hold the workers of a group, and when it cancels queued ones.
/// Running jobs end when they are idle.
/// </summary>
public sealed class PilotAutoscaler(AutoscaleRules rules)
{
    private Instant? _wantedSince;
    private Instant? _surplusSince;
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
    /// <param name="pilots">The current pilots. Of those that are queued, the last are canceled first.</param>
    /// <param name="now">The current time.</param>
    public AutoscaleAction Next(long wantedMilliCores, IReadOnlyList<PilotSnapshot> pilots, Instant now)
    {
        _wantedSince = wantedMilliCores > 0 ? _wantedSince ?? now : null;
        long needed = (wantedMilliCores + rules.MilliCores - 1) / rules.MilliCores;
        int coming = pilots.Count(pilot => pilot.Stage != PilotStage.Working);
        _surplusSince = coming > needed ? _surplusSince ?? now : null;
        AgentId[] surplus = _surplusSince is { } first && now.Since(first) >= rules.IdleMicros
            ? [.. pilots.Where(IsSpare).TakeLast((int)(coming - needed)).Select(pilot => pilot.Agent)] : [];
        if (now < _backoffUntil)
        {
            return new AutoscaleAction(0, 0, surplus);
        }

        int permanent = Math.Max(0, rules.Min - pilots.Count(pilot => pilot.IsPermanent));
        bool isWanted = _wantedSince is { } since && now.Since(since) >= rules.ScaleUpDelayMicros;
        long elastic = isWanted ? needed - permanent - coming : 0;
        int headroom = Math.Max(0, rules.Max - permanent - pilots.Count);
        return new AutoscaleAction(permanent, (int)Math.Clamp(elastic, 0, headroom), surplus);
    }

    private static bool IsSpare(PilotSnapshot pilot) => pilot is { IsPermanent: false, Stage: PilotStage.Queued };
}
