using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.Views;

namespace Swarm.Core.State.Ledger;

internal sealed partial class CampaignLedger
{
    /// <summary>Writes everything except the campaigns and the catalog.</summary>
    internal void Save(SnapshotWriter to, int protocol)
    {
        to.AddEach(Silent, agent => to.Add(agent))
            .AddSorted(_missing, (producer, agents) => to.Add(producer).AddEach(agents, agent => to.Add(agent)))
            .AddSorted(_held, (agent, held) => to.Add(agent).Add(held.MilliCores).Add(held.MovedMicros));
        _losses.Save(to);
        _finder.Repeatable.Save(to);
        Ready.Limits.Save(to);
        Ready.Shares.Save(to);
        if (protocol >= ProtocolVersion.LostOutputs)
        {
            to.AddSorted(
                _waits, (producer, wait) => to.Add(producer).Add(wait.Holder).Add(wait.UntilMicros).Add(wait.Count));
        }

        if (protocol >= ProtocolVersion.Leases)
        {
            SaveLeases(to);
            Outages.Save(to);
        }

        if (protocol >= ProtocolVersion.KeptRuns)
        {
            SaveKeptRuns(to);
        }
    }

    /// <summary>Loads the campaigns, rebuilds the indexes of their activities, and reads the rest.</summary>
    internal void Load(SnapshotReader from, StateImage image, MemberView view)
    {
        View = view;
        Ready.OnViewChanged(view);
        Archive.Catalog.Load(image.Catalog);
        foreach (CampaignRecord campaign in image.Campaigns.Select(CampaignRecord.Load))
        {
            Add(campaign);
            Reuse.OnLoaded(campaign);
            IndexPauses(campaign);
            IndexStop(campaign);
            for (int i = 0; i < campaign.Activities.Length; i++)
            {
                Index(campaign, i);
            }
        }

        Silent.UnionWith(from.List(from.Agent));
        from.Each(() => _missing.Add(from.Activity(), [.. from.List(from.Agent)]));
        from.Each(() => _held.Add(from.Agent(), (from.Int64(), from.Int64())));
        _losses.Load(from);
        _finder.Repeatable.Load(from);
        Ready.Limits.Load(from);
        Ready.Shares.Load(from);
        if (_protocol >= ProtocolVersion.LostOutputs)
        {
            from.Each(() => _waits.Add(from.Activity(), new HolderWait(from.Agent(), from.Int64(), from.Int32())));
        }

        if (_protocol >= ProtocolVersion.Leases)
        {
            LoadLeases(from);
            Outages.Load(from);
        }

        if (_protocol >= ProtocolVersion.KeptRuns)
        {
            LoadKeptRuns(from);
        }
    }

    private void Index(CampaignRecord campaign, int index)
    {
        ref ActivityRecord record = ref campaign.Activities[index];
        if (record.State == ActivityState.Queued)
        {
            record.Urgency = _policy.Urgency(campaign.Work(index));
            Ready.Add(campaign, index);
        }
        else if (record.State.IsOpen())
        {
            if (!record.Holder.Agent.IsSite)
            {
                Deadlines.Add(campaign, index);
            }
            if (!campaign.IsReuseCheck(index))
            {
                Ready.OnAssigned(campaign, index);
            }
        }
    }
}
