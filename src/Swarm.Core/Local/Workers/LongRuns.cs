using Swarm.Core.Messages;
using Swarm.Core.Views;

namespace Swarm.Core.Local.Workers;

/// <summary>The activities without a checkpoint that the end of an allocation has cut short.</summary>
internal sealed class LongRuns
{
    private const int MaxRuns = 1 << 16;

    private readonly Dictionary<ActivityId, long> _ranMicros = [];

    /// <summary>Asks for a worker with twice the time that it has had, or for the longest that there is.</summary>
    internal WorkerDemand Lengthen(WorkerDemand demand, ActivityId activity, WorkerOffer? offer)
    {
        if (!_ranMicros.TryGetValue(activity, out long ran))
        {
            return demand;
        }

        // The agent's own cores have no wall time.
        long micros = demand.SuitsAgent ? 2 * ran : Math.Min(2 * ran, LifetimesFor(demand, offer).Max());
        return micros <= WorkerShape.DeclaredMicros(demand.Spec) ? demand
            : demand with { Spec = demand.Spec with { TimeLimit = TimeSpan.FromMicroseconds(micros) } };
    }

    /// <summary>The outcome to report: a failure if no worker could give the run more time.</summary>
    internal ActivityOutcome OnEnded(
        WorkerNode node, RunResult result, long ranMicros, WorkerDemand demand, WorkerOffer? offer)
    {
        if (result.Outcome is not ActivityOutcome.Released { Code: ErrorCode.JobLost } lost
            || lost.Facts.Cause != StatusCause.WallTimeEnded || KeepsProgress(demand.Spec))
        {
            _ranMicros.Remove(result.Activity);
            return result.Outcome;
        }

        // Only once, because the next worker promises no more than its group's lifetime.
        bool isExcused = !node.IsWhole(ranMicros)
            && _ranMicros.Count < MaxRuns && _ranMicros.TryAdd(result.Activity, ranMicros);
        if (_ranMicros.Count < MaxRuns)
        {
            _ranMicros[result.Activity] = ranMicros;
        }

        return isExcused || HasLonger(demand, offer, ranMicros) ? lost
            : new ActivityOutcome.Failed(
                ErrorCode.PluginRefused,
                $"it outlasted a whole allocation after {(ranMicros + 30_000_000) / 60_000_000} min of work "
                + $"(a worker leaves a minute before its job ends); {RemedyAt(node)}",
                new RunFigures(RunMicros: ranMicros).OnWorker(node.Name))
            {
                Facts = StatusFacts.Of(StatusCause.AllocationTooShort),
            };
    }

    /// <summary>Whether an activity continues where it was cut short. A map keeps its finished elements.</summary>
    internal static bool KeepsProgress(ActivitySpec spec) =>
        spec is { CanContinueElsewhere: true } or { Plugin: "map" };

    internal static string RemedyAt(WorkerNode node) =>
        $"give it a checkpoint, or more time with 'swarm worker set {node.Shape.Group} --walltime TIME'";

    internal static bool HasLonger(WorkerDemand demand, WorkerOffer? offer, long ranMicros) =>
        demand.SuitsAgent || LifetimesFor(demand, offer).Any(micros => micros == 0 || micros > ranMicros);

    private static IEnumerable<long> LifetimesFor(WorkerDemand demand, WorkerOffer? offer) => (offer?.Shapes ?? [])
        .Where(shape => shape.CanRun(demand.Owner, demand.Spec)).Select(shape => shape.LifetimeMicros).DefaultIfEmpty();
}
