using Swarm.Core.Primitives;
using Swarm.Core.State;
using Swarm.Core.State.Ledger;
using Swarm.Core.Views;

namespace Swarm.Core.Local.Scheduling;

/// <summary>Says which limit of an agent keeps a batch job from reaching the batch system.</summary>
internal static class BatchLimitExplainer
{
    /// <summary>The limit that a member has reached; null if it has room, or the activity is no batch job.</summary>
    internal static StatusNote? Explain(ReplicatedState state, Member member, ActivitySpec spec)
    {
        Capabilities own = member.Capabilities;
        if (own.Submits(spec))
        {
            return CountJobs(state.Ledger, member.Agent) < Capabilities.MaxClusterJobs ? null : Note(
                $"{member.Agent} keeps at most {Capabilities.MaxClusterJobs} batch jobs queued or running; its "
                + "setting 'cores' limits them by their cores instead");
        }

        bool isHeld = BatchSystems.Include(spec.Plugin) && !state.Performance.RunsOf(member, state.BrokerMicros)
            .Aggregate(ResourceSum.Of(own.Total), (free, run) => free.Minus(run.Needs)).Covers(spec.Resources);
        return !isHeld ? null : Note(
            $"{member.Agent} limits its work, with its batch jobs, to {Capabilities.Describe(own.Resources)}; raise "
            + "its settings 'cores', 'memoryMib' and 'gpus', or remove 'cores' to leave that to the batch system");

        StatusNote Note(string text) => StatusNote.Of(text, WaitKind.Cores, member.Agent.Text);
    }

    private static int CountJobs(CampaignLedger ledger, AgentId agent) => ledger.Campaigns
        .Where(campaign => !campaign.IsFinal)
        .Sum(campaign => Enumerable.Range(0, campaign.Activities.Length)
            .Count(i => campaign.Activities[i].IsClusterJob && campaign.Activities[i].Holder.Agent == agent));
}
