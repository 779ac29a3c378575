using Swarm.Core.Primitives;
using Swarm.Core.State.Ledger;

namespace Swarm.Core.Local.Workers;

/// <summary>
/// The activities that were lost beside others, and may have ended their worker or suffered from one that did. After
/// each such loss they reserve more cores, so they get fewer neighbours, and at last none.
/// </summary>
internal sealed class CrowdedRuns
{
    // A core becomes a node of 256 within four losses, which is half of the requeues that an activity may have.
    private const int Growth = 4;
    private const int MaxSpread = 1 << 20;
    private const int MaxRuns = 1 << 16;

    private readonly Dictionary<ActivityId, int> _spreads = [];

    /// <inheritdoc cref="WorkerDemand.Spread"/>
    internal int SpreadOf(ActivityId activity) => _spreads.GetValueOrDefault(activity, 1);

    /// <summary>The outcome to report: a requeue if the run may have lacked only its neighbours' memory.</summary>
    internal ActivityOutcome OnEnded(
        WorkerNode node, CampaignRecord campaign, int index, ActivityOutcome outcome, Instant began)
    {
        (ActivityId activity, ActivitySpec spec) = (new(campaign.Graph.Id, index), campaign.Spec(index));
        bool hadNeighbours = node.SharedAt >= began;

        // One loss is usually a preemption. A run whose checkpoint advances stays at one requeue.
        bool isRepeated = campaign.Activities[index].Releases > (spec.Checkpoint is null ? 0 : 1);
        switch (outcome)
        {
            case ActivityOutcome.Failed { Code: ErrorCode.OutOfMemory } killed when spec.Resources.MemoryBytes == 0:
                if (!hadNeighbours || spec.StartsOnce)
                {
                    const string Note = "; it requests none, and its worker ran out of memory";
                    return killed with { Message = FailureMessage.AfterCause(killed.Message, Note) };
                }

                Widen(activity);
                return new ActivityOutcome.Released(
                    ErrorCode.OutOfMemory,
                    $"worker {node.Name}: it ran out of memory, and this was its largest step without a request")
                {
                    Facts = new StatusFacts { Cause = StatusCause.WorkerOutOfMemory, Worker = node.Name },
                };
            case ActivityOutcome.Released { Facts.Cause: StatusCause.WorkerOutOfMemory } lost when !hadNeighbours:
                return new ActivityOutcome.Failed(
                    ErrorCode.OutOfMemory,
                    $"{lost.Message}, with no other step on it",
                    new RunFigures().OnWorker(node.Name));
            case ActivityOutcome.Released { Facts.Cause: StatusCause.WorkerOutOfMemory }:
            case ActivityOutcome.Released { Facts.Cause: StatusCause.WorkerLost } when hadNeighbours && isRepeated:
                Widen(activity);
                break;
            case ActivityOutcome.Succeeded:
                _spreads.Remove(activity);
                break;
        }

        return outcome;
    }

    private void Widen(ActivityId activity)
    {
        int spread = Math.Min(MaxSpread, Growth * SpreadOf(activity));
        if (_spreads.Count == MaxRuns)
        {
            _spreads.Clear();
        }

        _spreads[activity] = spread;
    }
}
