using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.State.Ledger;
using Swarm.Core.Views;

namespace Swarm.Core.Local.Runs;

// The runs that are jobs of this agent's cluster. They wait for a place in its queue, and never for resources.
internal sealed partial class LocalRunQueue
{
    private readonly List<Run> _jobs = [];

    /// <summary>How many more such jobs this agent takes.</summary>
    internal int FreeJobPlaces => Math.Max(0, Capabilities.MaxClusterJobs - _jobs.Count);

    private IEnumerable<Run> WaitingJobs => _jobs.Where(run => run.State == ActivityState.Assigned);

    private int CountWaitingJobs() => _jobs.Count == 0 ? 0 : WaitingJobs.Count();

    // Each bucket is offered all free places, so more jobs may be assigned than can be submitted.
    private void SubmitJobs(MemberKey self, Instant now, Outbox outbox)
    {
        int waiting = CountWaitingJobs();
        if (waiting == 0)
        {
            return;
        }

        long brokerMicros = state.Clock.EstimateMicros(now);
        foreach (Run run in WaitingJobs.Take(Capabilities.MaxClusterJobs - (_jobs.Count - waiting)).ToArray())
        {
            CampaignRecord campaign = state.Ledger.Find(run.Order.Activity.Campaign)!;
            if (authorizer.GetRefusalReason(campaign, run.Order.Activity.Index, self.Agent, brokerMicros) is { } why)
            {
                Release(run, ErrorCode.NotAllowed, why);
            }
            else
            {
                Start(run, run.Order, now, outbox);
            }
        }
    }
}
