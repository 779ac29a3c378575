using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.Views;

namespace Swarm.Core.State.Ledger;

/// <summary>
/// Keeps an activity that names an instrument out of the ready set until it has that instrument to itself
/// (docs/design/instruments.md). It has an entry only while somebody has or wants the instrument.
/// </summary>
internal sealed class InstrumentTable(CampaignLedger ledger)
{
    /// <summary>How long others wait for a holder whose program is away.</summary>
    internal const long AwayMicros = 600_000_000;

    private readonly SortedDictionary<string, Instrument> _all = new(StringComparer.Ordinal);

    // The activities that have joined a queue in this entry. Most get their turn in the same entry.
    private readonly List<ActivityId> _unannounced = [];

    internal IReadOnlyDictionary<string, Instrument> All => _all;

    /// <summary>When a holder may next count as away, or lose its instrument, in broker time.</summary>
    internal long NextMicros => _all.Count == 0 ? long.MaxValue : _all.Values.Min(NextMicrosOf);

    /// <summary>Considers an activity that would become ready.</summary>
    /// <returns>Whether it waits for its turn.</returns>
    internal bool Intercept(CampaignRecord campaign, int index)
    {
        if (campaign.Graph.Activities[index].Instrument is not { } use || ledger.Protocol < ProtocolVersion.Instruments)
        {
            return false;
        }

        ActivityId activity = new(campaign.Graph.Id, index);
        _all.TryAdd(use.Name, new Instrument());
        Instrument instrument = _all[use.Name];
        if (instrument.User == activity)
        {
            return false;
        }

        instrument.Queue.TryAdd(activity.Campaign, []);
        instrument.Queue[activity.Campaign].Add(index);
        _unannounced.Add(activity);
        return true;
    }

    /// <summary>Takes an activity out of its queue, if it is in one.</summary>
    internal void Dequeue(CampaignRecord campaign, int index)
    {
        if (IsQueued(campaign, index))
        {
            _all[campaign.Graph.Activities[index].Instrument!.Name].Dequeue(new(campaign.Graph.Id, index));
            campaign.SetNote(index, StatusNote.None);
        }
    }

    /// <summary>Stops the holders whose programs have been away for too long. This may close attempts.</summary>
    internal void FenceAbsentHolders(long brokerMicros, ApplyResult applied)
    {
        foreach ((string name, Instrument instrument) in _all.Count == 0 ? [] : _all.ToArray())
        {
            WatchHolder(instrument, brokerMicros);
            if (instrument.FenceMicros > 0 && instrument.FenceMicros <= brokerMicros)
            {
                ledger.StopWithoutProgram(
                    FindWantedHolder(instrument)!,
                    $"others have waited for its instrument '{name}' for ten minutes while its program was not "
                    + "running, so its clean-up has not run",
                    applied);
            }
        }
    }

    /// <summary>Passes on the instruments that the changes of an entry have freed.</summary>
    internal void Settle(long brokerMicros, ApplyResult applied)
    {
        if (_all.Count == 0)
        {
            return;
        }

        foreach ((string name, Instrument instrument) in _all.ToArray())
        {
            Free(instrument);
            while (instrument.User is null && FindNext(name, instrument) is { } next)
            {
                Grant(instrument, next, applied);
                Free(instrument);
            }

            WatchHolder(instrument, brokerMicros);
            if (instrument is { Holder: null, Queue.Count: 0 })
            {
                _all.Remove(name);
            }
        }

        _unannounced.ForEach(activity => Announce(ledger.Find(activity.Campaign)!, activity.Index, applied));
        _unannounced.Clear();
    }

    internal void Save(SnapshotWriter to) => to.AddEach(_all, one => one.Value.Save(to.Add(one.Key)));

    internal void Load(SnapshotReader from) => from.Each(() => _all.Add(from.Text(), Instrument.Load(from)));

    private bool IsQueued(CampaignRecord campaign, int index) => campaign.Graph.Activities[index].Instrument is { } use
        && _all.GetValueOrDefault(use.Name)?.Queue.GetValueOrDefault(campaign.Graph.Id)?.Contains(index) == true;

    // A user keeps its turn through its retries, but not while it waits for something else.
    private void Free(Instrument instrument)
    {
        if (instrument.User is { } user && ledger.Find(user.Campaign) is { } campaign
            && campaign.Activities[user.Index].State is not ActivityState.Queued and var state && !state.IsOpen())
        {
            instrument.User = null;
            instrument.Hold = campaign.Graph.Activities[user.Index].Instrument!.Hold switch
            {
                HoldChange.Take when state == ActivityState.Completed => user,
                HoldChange.Release when state.IsFinal() => null,
                _ => instrument.Hold,
            };
        }

        if (instrument.Hold is { } hold && ledger.Find(hold.Campaign)!.IsFinal)
        {
            instrument.Hold = null;
        }
    }

    // Work that no agent would run must not block the others.
    private ActivityId? FindNext(string name, Instrument instrument)
    {
        Member[] hosts = instrument.Queue.Count == 0 ? []
            : [.. ledger.View.Members.Where(member => member.Capabilities.Has(new InstrumentUse(name)))];
        IEnumerable<ActivityId?> admitted =
            from waiting in instrument.Queue
            where hosts.Length > 0 && (instrument.Hold is null || waiting.Key == instrument.Holder)
            let campaign = ledger.Find(waiting.Key)!
            from index in waiting.Value
            where instrument.Hold is not { } hold || IsDueWithin(campaign, hold.Index, index, hosts)
            where hosts.Any(host => host.Capabilities.CanRun(host.Agent, campaign.Owner, campaign.Spec(index)))
            select (ActivityId?)new ActivityId(waiting.Key, index);
        return admitted.FirstOrDefault();
    }

    // A release waits also for the steps that are only placed at the instrument. The last one is the likeliest to run.
    private static bool IsDueWithin(CampaignRecord campaign, int hold, int index, Member[] hosts)
    {
        InstrumentUse use = campaign.Graph.Activities[index].Instrument!;
        for (int i = index - 1; use.Hold == HoldChange.Release && i > hold; i--)
        {
            if (!campaign.Activities[i].State.IsFinal() && IsAtInstrument(campaign.Graph.Activities[i]))
            {
                return false;
            }
        }

        return use.Hold != HoldChange.Take;

        bool IsAtInstrument(ActivitySpec step) => step is { Hook: null, Service: not { IsHost: true } }
            && (step.Instrument is { } its
            ? its == new InstrumentUse(use.Name)
            : step.Placement != Placement.Anywhere
                && hosts.Any(host => host.Capabilities.MatchesPlacement(host.Agent, step.Placement)));
    }

    // The campaigns take turns, so that a thousand steps of one do not keep out another.
    private void Grant(Instrument instrument, ActivityId next, ApplyResult applied)
    {
        CampaignRecord campaign = ledger.Find(next.Campaign)!;
        Dequeue(campaign, next.Index);
        if (instrument.Hold is null && instrument.Queue.Remove(next.Campaign, out SortedSet<int>? rest))
        {
            instrument.Queue.Add(next.Campaign, rest);
        }

        // While it has waited, a parent may have been reopened, or a check for reuse may have begun.
        if (campaign.Activities[next.Index].State == ActivityState.Created && !campaign.IsReuseCheck(next.Index))
        {
            instrument.User = next;
            ledger.AwaitParents(campaign, next.Index, applied);
        }
    }

    // The time counts from when the log has seen both conditions, so an outage of the swarm fences nobody.
    private void WatchHolder(Instrument instrument, long brokerMicros)
    {
        if (FindWantedHolder(instrument) is not { } holder || !ledger.IsProgramAway(holder))
        {
            instrument.FenceMicros = 0;
        }
        else if (instrument.FenceMicros == 0)
        {
            instrument.FenceMicros = brokerMicros + AwayMicros;
        }
    }

    private CampaignRecord? FindWantedHolder(Instrument instrument) =>
        instrument is { Hold: { } hold, IsWantedByOthers: true }
        && ledger.Find(hold.Campaign) is { IsOpen: true } holder ? holder : null;

    private long NextMicrosOf(Instrument instrument) => instrument.FenceMicros > 0 ? instrument.FenceMicros
        : FindWantedHolder(instrument) is { Graph.Program: < 0, Program: { } program }
            ? program.HeardMicros + ProgramProgress.MaxSilenceMicros + 1 : long.MaxValue;

    private void Announce(CampaignRecord campaign, int index, ApplyResult applied)
    {
        if (!IsQueued(campaign, index))
        {
            return;
        }

        string name = campaign.Graph.Activities[index].Instrument!.Name;
        StatusNote note = StatusNote.Of($"waiting for the instrument '{name}'", WaitKind.Instrument, name);
        campaign.Activities[index].Holder = default;
        ledger.SetNote(campaign, index, note);
        ledger.StartCampaign(campaign, applied);
        ledger.RecordChange(
            campaign, index, ActivityState.Created, applied, new(ErrorCode.None, note.Text) { Facts = note.Facts });
    }
}
