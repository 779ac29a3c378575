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

    /// <summary>The turn of a call's attempt; null unless an agent holds both that and the call's service.</summary>
    public ServiceTurn? FindTurn(RunOrder call, AgentId agent) => IsOpen(call, agent)
        && _ledger.Find(call.Activity.Campaign) is { } campaign
        && ServiceTable.HostOf(campaign.Graph, call.Activity.Index) is >= 0 and var host
        && campaign.Activities[host].Holder.Agent == agent && _ledger.OpenRunOf(campaign, host) is { } run
            ? new(
                campaign.OrderOf(host, run),
                ChangesBefore(call.Activity).FirstOrDefault(-1),
                _ledger.Services.FirstOpen(campaign, call.Activity.Index))
            : null;

    /// <summary>Whether an agent still holds an attempt, or may get it back because no other has taken over.</summary>
    public bool MayGoOn(RunOrder order, AgentId agent) =>
        IsOpen(order, agent) || _ledger.LapsedRunOf(order.Activity) == order.Attempt;

    /// <summary>
    /// The calls that have changed a service before a call that has its turn, the latest first. Those that are still
    /// open have succeeded at their agent.
    /// </summary>
    public IEnumerable<int> ChangesBefore(ActivityId call)
    {
        CampaignRecord? campaign = _ledger.Find(call.Campaign);
        int later = call.Index;
        while (campaign?.Graph.Activities[later].Service is { } use
            && campaign.Graph.TryFind(use.Previous, out int index) && index < later)
        {
            if (campaign.Activities[later = index].State is var state
                && (state == ActivityState.Completed || state.IsOpen()))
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

    private bool IsOpen(RunOrder order, AgentId agent) => _ledger.Find(order.Activity.Campaign) is { } campaign
        && campaign.Activities[order.Activity.Index].Holder.Agent == agent
        && _ledger.OpenRunOf(campaign, order.Activity.Index) == order.Attempt;
}
