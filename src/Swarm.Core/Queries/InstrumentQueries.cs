using Swarm.Core.State.Ledger;

namespace Swarm.Core.Queries;

/// <summary>Says who has the instruments, and who waits for them.</summary>
public sealed class InstrumentQueries
{
    private const int MaxNamed = 5;

    private readonly CampaignLedger _ledger;

    internal InstrumentQueries(CampaignLedger ledger) => _ledger = ledger;

    /// <summary>The instruments that a campaign has, each with a sentence about that campaign and the queue.</summary>
    public IEnumerable<(string Name, CampaignId Holder, string Text)> Taken =>
        from one in _ledger.Instruments.All
        where one.Value.Holder is not null
        let others = OthersIn(one.Value).ToArray()
        let more = others.Length > MaxNamed ? $" and {others.Length - MaxNamed} more" : ""
        let queue = others is [] ? "" : $"; next: {string.Join(", ", others.Take(MaxNamed).Select(Describe))}{more}"
        select (one.Key, one.Value.Holder!.Value,
            $"{Describe(one.Value.Holder!.Value)} has the instrument '{one.Key}'{queue}");

    /// <summary>A campaign's waits for instruments. Only those that will not end by themselves have a remedy.</summary>
    internal IEnumerable<Stall> WaitsOf(CampaignRecord campaign) =>
        from one in _ledger.Instruments.All
        let waiting = one.Value.Queue.GetValueOrDefault(campaign.Graph.Id)
        where waiting is not null
        let explained = Explain(campaign, one.Key, one.Value)
        select new Stall(
            $"the instrument '{one.Key}'",
            new(campaign.Graph.Id, waiting.Min),
            campaign.Graph.Activities[waiting.Min].Name,
            $"waiting for the instrument '{one.Key}', {explained.Why}",
            explained.Remedy,
            StatusFacts.Of(new Wait(WaitKind.Instrument, one.Key)))
        {
            CampaignName = campaign.Graph.Name,
            Count = waiting.Count,
        };

    private static IEnumerable<CampaignId> OthersIn(Instrument instrument) =>
        instrument.Queue.Keys.Where(campaign => campaign != instrument.Holder);

    private (string Why, string Remedy) Explain(CampaignRecord campaign, string name, Instrument instrument)
    {
        CampaignId id = campaign.Graph.Id;
        ActivitySpec first = campaign.Spec(instrument.Queue[id].Min);
        if (!_ledger.View.Members.Any(member => member.Capabilities.CanRun(member.Agent, campaign.Owner, first)))
        {
            return ("and no current member can run the step", $"start the agent that has '{name}', or cancel the work");
        }

        if (instrument.Holder is not { } holder || holder == id)
        {
            return ("which another of this campaign's steps has", "");
        }

        string has = $"which {Describe(holder)} has";
        if (IsInCycle(id, holder))
        {
            return ($"{has}; these campaigns wait for each other",
                "cancel one of them, and let all programs hold their instruments in the same order");
        }

        if (instrument.FenceMicros > 0)
        {
            string until = new Wait(WaitKind.Instrument) { UntilMicros = instrument.FenceMicros }.Deadline;
            return ($"{has}; its program is not running, so it is stopped at {until}", $"continue or cancel {holder}");
        }

        return ($"{has}; this campaign is number {OthersIn(instrument).TakeWhile(one => one != id).Count() + 1} in "
            + "the queue", "");
    }

    // Whether the holder waits for the campaign, directly or through others.
    private bool IsInCycle(CampaignId campaign, CampaignId holder)
    {
        List<CampaignId> awaited = [holder];
        for (int i = 0; i < awaited.Count; i++)
        {
            CampaignId waiter = awaited[i];
            awaited.AddRange(_ledger.Instruments.All.Values.Where(one => one.Queue.ContainsKey(waiter))
                .Select(one => one.Hold?.Campaign).OfType<CampaignId>().Except(awaited).ToArray());
        }

        return awaited.Contains(campaign) && _ledger.Instruments.All.Values.Any(one => one.Hold?.Campaign == holder);
    }

    private string Describe(CampaignId id) => _ledger.Find(id)!.Owner is { IsNamed: true } owner
        ? $"campaign {id} of {Printable.Of(owner.Name, 60)}" : $"campaign {id}";
}
