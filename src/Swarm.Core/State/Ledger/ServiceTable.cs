using Swarm.Core.Primitives;

namespace Swarm.Core.State.Ledger;

/// <summary>
/// Gives the calls of each service to its holder one at a time, in the order of the program, and ends the service after
/// the last (docs/design/services.md). It has an entry while a service or one of its calls is unfinished.
/// </summary>
internal sealed class ServiceTable(CampaignLedger ledger)
{
    private readonly SortedDictionary<ActivityId, Calls> _all = [];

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
        _all.TryAdd(id, new Calls(host));
        Calls calls = _all[id];
        if (index == host || (calls.FindNext(campaign) == index && MayBegin(campaign, index, host)))
        {
            return false;
        }

        calls.Waiting.Add(index);
        return true;
    }

    /// <summary>Notes that an activity has ended, waits for a parent again, or gets another attempt.</summary>
    internal void OnMoved(CampaignRecord campaign, int index)
    {
        if (_all.Count > 0 && HostOf(campaign.Graph, index) is var host && host != index
            && _all.TryGetValue(new(campaign.Graph.Id, host), out Calls? calls))
        {
            calls.Waiting.Remove(index);
            calls.Rewind(index);
        }
    }

    /// <summary>Passes on the turns that the changes of an entry have ended.</summary>
    internal void Settle(ApplyResult applied)
    {
        foreach ((ActivityId host, Calls calls) in _all.Count == 0 ? [] : _all.ToArray())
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
        _all.Add(host, new Calls(host.Index));
        _all[host].Load(from);
    });

    private bool MayBegin(CampaignRecord campaign, int index, int host) =>
        !campaign.Graph.Activities[index].Service!.IsCall
        || (campaign.Activities[host] is { State: ActivityState.Running, Holder: var holder }
            && ledger.View.Has(holder) && !ledger.IsSilent(holder.Agent));

    // Returns whether the entry is still needed.
    private bool Settle(CampaignRecord campaign, int host, Calls calls, ApplyResult applied)
    {
        int next;
        while ((next = calls.FindNext(campaign)) >= 0 && calls.Waiting.Contains(next))
        {
            ActivityState state = campaign.Activities[host].State;
            if (MayBegin(campaign, next, host))
            {
                ledger.AwaitParents(campaign, next, applied);
            }
            else if (state == ActivityState.Completed)
            {
                // A call runs again after the end.
                ledger.Reset(campaign, host);
                ledger.AwaitParents(campaign, host, applied);
            }
            else if (state.IsFinal())
            {
                ledger.FailWithoutService(campaign, next, host, applied);
            }
            else
            {
                return true;
            }
        }

        if (next < 0 && (calls.HasEnd || !campaign.IsOpen)
            && campaign.Activities[host].State is var now && (now == ActivityState.Queued || now.IsOpen()))
        {
            ledger.EndService(campaign, host, applied);
        }

        return next >= 0 || !campaign.Activities[host].State.IsFinal();
    }

    private sealed class Calls(int host)
    {
        private int _next = host + 1;

        /// <summary>The calls that would be ready if it were their turn.</summary>
        internal SortedSet<int> Waiting { get; } = [];

        /// <summary>Whether the program has disposed of the service.</summary>
        internal bool HasEnd { get; private set; }

        internal void Save(SnapshotWriter to) => to.AddTagged(
            (1, true, () => to.Add(_next)),
            (2, Waiting.Count > 0, () => to.AddEach(Waiting, index => to.Add(index))),
            (3, HasEnd, () => to.Add(true)));

        internal void Load(SnapshotReader from) => from.Tagged(
            (1, () => _next = from.Int32()),
            (2, () => Waiting.UnionWith(from.List(from.Int32))),
            (3, () => HasEnd = from.Flag()));

        internal void Rewind(int index) => _next = Math.Min(_next, index);

        /// <summary>The first unfinished call; -1 for none.</summary>
        internal int FindNext(CampaignRecord campaign)
        {
            for (; _next < campaign.Activities.Length; _next++)
            {
                if (HostOf(campaign.Graph, _next) != host)
                {
                    continue;
                }

                if (!campaign.Activities[_next].State.IsFinal())
                {
                    return _next;
                }

                HasEnd |= campaign.Graph.Activities[_next].Service!.Role == ServiceRole.End;
            }

            return -1;
        }
    }
}
