using Swarm.Core.Policies;
using Swarm.Core.Primitives;
using Swarm.Core.State.Ledger;
using Swarm.Core.Views;

namespace Swarm.Core.Local.Workers;

/// <summary>
/// The steps whose activities outlast whole allocations. Once four have, not all at the same time, and none has
/// succeeded, the others fail without running. Each does so only once, so that a retry can prove the guess wrong.
/// </summary>
internal sealed class LongSteps(CampaignLedger ledger)
{
    private const int MinOutlasted = 4;

    private readonly Dictionary<(CampaignId Campaign, WorkKind Kind), Step> _steps = [];

    internal bool IsEmpty => _steps.Count == 0;

    internal void OnOutlasted(CampaignRecord campaign, int index, long ranMicros, Instant began, Instant now)
    {
        if (Find(campaign, index) is not { } step)
        {
            _steps.RemoveWhere((key, _) => ledger.Find(key.Campaign) is null);
            _steps[(campaign.Graph.Id, campaign.KindOf(index))] = step = new Step(now);
        }

        step.HasRecurred |= step.Failed.Add(index) && began >= step.FirstFailure;
        step.RanMicros = Math.Min(step.RanMicros, ranMicros);
    }

    /// <summary>The failure of an activity that is about to start on a worker; null if it should run.</summary>
    internal ActivityOutcome.Failed? Refuse(
        CampaignRecord campaign, int index, WorkerNode node, WorkerDemand demand, WorkerOffer? offer) =>
        Find(campaign, index) is { Failed.Count: >= MinOutlasted, HasRecurred: true } step
        && !LongRuns.KeepsProgress(demand.Spec)
        && !LongRuns.HasLonger(demand, offer, step.RanMicros) && !step.HasSucceeded(campaign, campaign.KindOf(index))
        && step.Failed.Add(index)
            ? new ActivityOutcome.Failed(
                ErrorCode.PluginRefused,
                "it was not started, because others of its step outlasted whole allocations; "
                + $"{LongRuns.RemedyAt(node)}. 'swarm campaign retry' runs it regardless",
                RunFigures.None.OnWorker(node.Name))
            {
                Facts = StatusFacts.Of(StatusCause.AllocationTooShort),
            }
            : null;

    private Step? Find(CampaignRecord campaign, int index) =>
        _steps.GetValueOrDefault((campaign.Graph.Id, campaign.KindOf(index)));

    private sealed class Step(Instant firstFailure)
    {
        private int _completed;
        private bool _hasSucceeded;

        internal HashSet<int> Failed { get; } = [];

        internal Instant FirstFailure => firstFailure;

        /// <summary>Whether one that began after that has failed too. The first may just be the largest.</summary>
        internal bool HasRecurred { get; set; }

        /// <summary>The shortest of the runs that were cut short.</summary>
        internal long RanMicros { get; set; } = long.MaxValue;

        // The ledger also knows the successes of other agents, and those before a restart.
        internal bool HasSucceeded(CampaignRecord campaign, WorkKind kind)
        {
            int completed = campaign.Count(ActivityState.Completed);
            for (int i = 0; completed != _completed && !_hasSucceeded && i < campaign.Activities.Length; i++)
            {
                _hasSucceeded = campaign.Activities[i].State == ActivityState.Completed && campaign.KindOf(i) == kind;
            }

            _completed = completed;
            return _hasSucceeded;
        }
    }
}
