using Swarm.Core.Messages;
using Swarm.Core.State.Ledger;

namespace Swarm.Core.Queries;

/// <summary>Says where services run, and which calls have made their state.</summary>
public sealed class ServiceQueries
{
    private readonly CampaignLedger _ledger;

    internal ServiceQueries(CampaignLedger ledger) => _ledger = ledger;

    /// <summary>The services that are running, each with a sentence about it.</summary>
    public IEnumerable<(ActivityId Activity, string Text)> Running =>
        from host in _ledger.Services.Hosts
        let campaign = _ledger.Find(host.Campaign)!
        let record = campaign.Activities[host.Index]
        where record.State == ActivityState.Running
        select (host, $"{record.Holder.Agent} runs the service '{campaign.Spec(host.Index).Name}' of {host.Campaign}");

    /// <summary>The open attempt of a call's service, if an agent holds it; else null.</summary>
    public RunOrder? FindHost(ActivityId call, AgentId agent) => _ledger.Find(call.Campaign) is { } campaign
        && ServiceTable.HostOf(campaign.Graph, call.Index) is >= 0 and var host
        && campaign.Activities[host].Holder.Agent == agent && _ledger.OpenRunOf(campaign, host) is { } run
            ? campaign.OrderOf(host, run) : null;

    /// <summary>The completed calls that have changed a service before a call, the latest first.</summary>
    public IEnumerable<int> ChangesBefore(ActivityId call)
    {
        CampaignRecord? campaign = _ledger.Find(call.Campaign);
        int later = call.Index;
        while (campaign?.Graph.Activities[later].Service is { } use
            && campaign.Graph.TryFind(use.Previous, out int index) && index < later)
        {
            if (campaign.Activities[later = index].State == ActivityState.Completed)
            {
                yield return index;
            }
        }
    }

    /// <summary>The order with which a completed call can be repeated, and the outputs that it gave.</summary>
    public (RunOrder Order, OutputManifest? Outputs) PastOf(ActivityId call)
    {
        CampaignRecord campaign = _ledger.Find(call.Campaign)!;
        ActivityRecord record = campaign.Activities[call.Index];
        return (campaign.OrderOf(call.Index, record.Attempt.Next, _ledger.View), record.Outputs);
    }
}
