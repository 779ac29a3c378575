using Swarm.Core.Primitives;

namespace Swarm.Core.State.Ledger;

/// <summary>
/// Gives the calls of each service to its holder in the order of the program, and ends the service after the last
/// (docs/design/services.md). It has an entry while a service or one of its calls is unfinished.
/// </summary>
internal sealed class ServiceTable(CampaignLedger ledger)
{
    /// <summary>How many calls of one service can be assigned at once.</summary>
    internal const int Window = 64;

    private readonly SortedDictionary<ActivityId, ServiceCalls> _all = [];

    /// <summary>The activities that are the processes of services.</summary>
    internal IReadOnlyCollection<ActivityId> Hosts => _all.Keys;

    /// <summary>The index of the process that an activity is or uses; -1 for none.</summary>
    internal static int HostOf(CampaignGraph graph, int index) => graph.Activities[index].Service is { } use
        && graph.TryFind(use.Name, out int host) && host <= index && graph.Activities[host].Service is { IsHost: true }
            ? host : -1;

    /// <summary>Whether a service has run, and its state would be reset if it started again.</summary>
    internal static bool CannotRestart(CampaignRecord campaign, int index) =>
        campaign.Graph.Activities[index].Service is { IsHost: true, Recovery: ServiceRecovery.None }
        && campaign.Activities[index].State == ActivityState.Running;

    /// <summary>Considers an activity whose parents have completed.</summary>
    /// <returns>Whether it waits for earlier calls, or for its service.</returns>
    internal bool Intercept(CampaignRecord campaign, int index)
    {
        int host = HostOf(campaign.Graph, index);
        if (host < 0 || ledger.Protocol < ProtocolVersion.Services)
        {
            return false;
        }

        ActivityId id = new(campaign.Graph.Id, host);
        _all.TryAdd(id, new ServiceCalls(host));
        ServiceCalls calls = _all[id];
        if (index == host || (calls.FindNext(campaign) == index && MayBegin(campaign, index, host, calls)))
        {
            return false;
        }

        calls.Waiting.Add(index);
        return true;
    }

    internal void OnAssigned(CampaignRecord campaign, int call) => CallsOf(campaign, call)!.Sent.Add(call);

    /// <summary>Notes that an activity has ended, waits for a parent again, or gets another attempt.</summary>
    internal void OnMoved(CampaignRecord campaign, int index)
    {
        if (CallsOf(campaign, index) is { } calls)
        {
            calls.Waiting.Remove(index);
            calls.Rewind(index);
        }
    }

    /// <summary>The first unfinished one of the calls that were assigned together with a call, or else that.</summary>
    internal int FirstOpen(CampaignRecord campaign, int call) => CallsOf(campaign, call) is { } calls
        && calls.Sent.Contains(call)
            ? calls.Sent.First(one => one == call || !campaign.Activities[one].State.IsFinal()) : call;

    /// <summary>Whether a call is assigned behind an unfinished one. Its attempt then has no result.</summary>
    internal bool IsBehind(CampaignRecord campaign, int index) => FirstOpen(campaign, index) < index;

    /// <summary>Passes on the turns that the changes of an entry have ended.</summary>
    internal void Settle(ApplyResult applied)
    {
        foreach ((ActivityId host, ServiceCalls calls) in _all.Count == 0 ? [] : _all.ToArray())
        {
            if (ledger.Find(host.Campaign) is not { } campaign || !Settle(campaign, host.Index, calls, applied))
            {
                _all.Remove(host);
            }
        }
    }

    internal void Save(SnapshotWriter to) => to.AddEach(_all, one => one.Value.Save(to.Add(one.Key)));

    internal void Load(SnapshotReader from) => from.Each(() =>
    {
        ActivityId host = from.Activity();
        _all.Add(host, new ServiceCalls(host.Index));
        _all[host].Load(from);
    });

    // It has no effect that the log must have seen before the next call begins.
    private static bool MayOverlap(ActivitySpec call) =>
        call is { Service.IsCall: true, StartsOnce: false, Instrument: null };

    private ServiceCalls? CallsOf(CampaignRecord campaign, int index) =>
        _all.Count > 0 && HostOf(campaign.Graph, index) is var host && host != index
            ? _all.GetValueOrDefault(new(campaign.Graph.Id, host)) : null;

    private bool MayBegin(CampaignRecord campaign, int index, int host, ServiceCalls calls)
    {
        ActivitySpec spec = campaign.Graph.Activities[index];
        bool hasRoom = calls.Sent is not [.., int last] || (last < index && calls.Sent.Count < Window
            && MayOverlap(spec) && MayOverlap(campaign.Graph.Activities[last])
            && calls.Sent.TrueForAll(one => campaign.Activities[one].State.IsOpen()));
        return hasRoom && (!spec.Service!.IsCall
            || (campaign.Activities[host] is { State: ActivityState.Running, Holder: var holder }
                && ledger.View.Has(holder) && !ledger.IsSilent(holder.Agent)));
    }

    // The later calls must not overtake one that runs again, nor see the changes of one that a replay leaves out.
    private void SettleSent(CampaignRecord campaign, ServiceCalls calls, ApplyResult applied)
    {
        int broken = calls.Sent.FindIndex(one => campaign.Activities[one].State switch
        {
            ActivityState.Created => true,
            ActivityState.Failed or ActivityState.Canceled or ActivityState.Skipped =>
                campaign.Graph.Activities[one].Service!.Recovery == ServiceRecovery.Replay,
            _ => false,
        });
        int[] later = broken < 0 ? [] : [.. calls.Sent[broken..].Where(IsOpen)];
        Array.ForEach(later, one => ledger.TakeBack(campaign, one, applied));
        calls.Rewind(broken < 0 ? int.MaxValue : calls.Sent[broken]);
        calls.Sent.RemoveAll(one => !IsOpen(one));
        Array.ForEach(later, one => ledger.AwaitParents(campaign, one, applied));

        bool IsOpen(int call) => campaign.Activities[call].State.IsOpen();
    }

    // Returns whether the entry is still needed.
    private bool Settle(CampaignRecord campaign, int host, ServiceCalls calls, ApplyResult applied)
    {
        SettleSent(campaign, calls, applied);
        int next;
        while ((next = calls.FindNext(campaign)) >= 0 && calls.Waiting.Contains(next))
        {
            ActivityState state = campaign.Activities[host].State;
            if (MayBegin(campaign, next, host, calls))
            {
                ledger.AwaitParents(campaign, next, applied);
            }
            else if (calls.Sent.Count > 0 || !state.IsFinal())
            {
                return true;
            }
            else if (state == ActivityState.Completed)
            {
                // A call runs again after the end.
                ledger.Reset(campaign, host);
                ledger.AwaitParents(campaign, host, applied);
            }
            else
            {
                ledger.FailWithoutService(campaign, next, host, applied);
            }
        }

        bool isIdle = next < 0 && calls.Sent.Count == 0;
        if (isIdle && (calls.HasEnd || !campaign.IsOpen)
            && campaign.Activities[host].State is var now && (now == ActivityState.Queued || now.IsOpen()))
        {
            ledger.EndService(campaign, host, applied);
        }

        return !isIdle || !campaign.Activities[host].State.IsFinal();
    }
}
