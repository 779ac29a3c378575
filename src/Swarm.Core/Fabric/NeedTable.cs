using Swarm.Core.Membership;
using Swarm.Core.Overlay;
using Swarm.Core.Scheduling;

namespace Swarm.Core.Fabric;

/// <summary>
/// Locates the content that local runs need. A request is broadcast, holders reply, and the best offers are passed to
/// the fetcher. The request is repeated a few times, because a holder may be slow or a message lost.
/// </summary>
/// <remarks>
/// In a large swarm, the likely holders are asked first. If that fails, the request is gossiped over the rings; only
/// holders reply, and offers are collected for the rings' round-trip time. A named, reachable agent that has not
/// replied is assumed to be still reading the file, and gets more time.
/// </remarks>
internal sealed class NeedTable(
    CoreSettings settings, LogFold fold, FailureDetector detector, LinkTable links, Gossip gossip)
{
    // The holder's lookup time, in addition to the round trip.
    private const long LookMicros = 20_000;

    // Each of these waits doubles, for 38 s in total, which exceeds the fetcher's own timeout.
    private const int ReadingRounds = 6;

    private readonly LikelyHolders _likely = new(fold, detector);
    private readonly SortedDictionary<long, Open> _open = [];

    /// <summary>Whether offers are being collected until a deadline.</summary>
    internal bool IsWaiting => _open.Count > 0 && gossip.IsUsed;

    /// <summary>Starts a request.</summary>
    internal void Want(DataNeed need, AgentId self, Instant now, Outbox outbox)
    {
        Open open = new(need) { AskedAt = now, Likely = gossip.IsUsed ? _likely.Of(need, self, now) : [] };
        _open[need.Number] = open;
        Ask(open, self, outbox);
        Decide(open, self, now, outbox);
    }

    /// <summary>Replies to a peer's request. In a large swarm, only a holder replies.</summary>
    internal void Answer(AgentInput.DataLooked looked, Outbox outbox)
    {
        if (looked.Offer is not null || !gossip.IsUsed)
        {
            outbox.Send(looked.Asker.Agent, new PeerMessage.Offered(looked.Number, looked.Offer));
        }
    }

    /// <summary>Handles a reply.</summary>
    internal void OnOffered(AgentId from, PeerMessage.Offered offered, AgentId self, Instant now, Outbox outbox)
    {
        if (_open.TryGetValue(offered.Number, out Open? open))
        {
            open.Answers[from] =
                offered.Offer is { } offer && offer.Holder == from && MayKnow(open.Need, from) ? offer : null;
            Decide(open, self, now, outbox);
        }
    }

    // Only an agent that the reference names may say what a path contains. Otherwise any member could substitute an
    // input.
    private bool MayKnow(DataNeed need, AgentId from) =>
        need.Digest is not null || need.At is not { } at
        || fold.View.At(at.Place).Any(member => member.Agent == from);

    /// <summary>Repeats or finishes the requests that timed out.</summary>
    internal void OnTick(AgentId self, Instant now, Outbox outbox)
    {
        foreach (Open open in _open.Values.ToArray())
        {
            bool any = open.Answers.Values.Any(offer => offer is not null);
            long enoughMicros = any && gossip.IsUsed ? gossip.ThereAndBackMicros + LookMicros : long.MaxValue;
            int reading = any ? 0 : Math.Max(0, open.Rounds - settings.OfferRounds);
            if (now.Since(open.AskedAt) < Math.Min(settings.OfferWaitMicros << reading, enoughMicros))
            {
                continue;
            }

            if (any || (open.Rounds >= settings.OfferRounds
                && (reading == ReadingRounds || !IsBeingRead(open, self, now))))
            {
                Fetch(open, self, outbox);
                continue;
            }

            open.Rounds += open.Likely.Count > 0 ? 0 : 1;
            open.Likely = [];
            open.AskedAt = now;
            Ask(open, self, outbox);
        }
    }

    // Escalates from the likely holders to gossip over the rings, then over all ring links, then to direct messages.
    // Finding data therefore never depends on the overlay.
    private void Ask(Open open, AgentId self, Outbox outbox)
    {
        PeerMessage.Needed word = new(open.Need with { MadeBy = null });
        if (open.Likely.Count == 0 && gossip.IsUsed && open.Rounds < 2)
        {
            gossip.Say(word, isWide: open.Rounds > 0, outbox);
            return;
        }

        IEnumerable<AgentId> asked = open.Likely.Count > 0 ? open.Likely : fold.View.Members.Select(one => one.Agent);
        foreach (AgentId agent in asked.Where(agent => agent != self))
        {
            outbox.Send(agent, word);
        }
    }

    // Finishes once every reachable member has replied. In a large swarm, that is known only for agents that were asked
    // directly.
    private void Decide(Open open, AgentId self, Instant now, Outbox outbox)
    {
        if (gossip.IsUsed)
        {
            if (open.Likely.Count > 0 && open.Likely.All(open.Answers.ContainsKey))
            {
                Fetch(open, self, outbox);
            }

            return;
        }

        bool all = fold.View.Members.All(member =>
            member.Agent == self || open.Answers.ContainsKey(member.Agent) || detector.IsLost(member.Agent, now));
        bool any = open.Answers.Values.Any(offer => offer is not null);
        if (all && (any || open.Rounds >= settings.OfferRounds - 1))
        {
            Fetch(open, self, outbox);
        }
    }

    private void Fetch(Open open, AgentId self, Outbox outbox)
    {
        _open.Remove(open.Need.Number);
        DataOffer[] ranked =
        [
            .. open.Answers.Values.OfType<DataOffer>()
                .OrderBy(offer => links.MicrosFor(offer.Holder, offer.SizeBytes) * (1 + offer.ActiveTransfers))
                .ThenBy(offer => offer.Holder),
        ];
        outbox.Add(new Effect.Fetch(open.Need.Number, ranked) { IsDenied = IsDenied(open, self) });
    }

    // In a large swarm only holders reply, so silence carries no information.
    private bool IsBeingRead(Open open, AgentId self, Instant now) =>
        !gossip.IsUsed && PlacesOf(open).Any(
            place => place != self && !open.Answers.ContainsKey(place) && !detector.IsLost(place, now));

    private AgentId[] PlacesOf(Open open) => open.Need.At is not { } at ? []
        : [.. fold.View.At(at.Place).Select(one => one.Agent)];

    // The requester has already checked its own store.
    private bool IsDenied(Open open, AgentId self)
    {
        AgentId[] places = PlacesOf(open);
        return places.Length > 0 && places.All(
            place => place == self || (open.Answers.TryGetValue(place, out DataOffer? offer) && offer is null));
    }

    /// <summary>A request that is waiting for offers.</summary>
    private sealed class Open(DataNeed need)
    {
        internal DataNeed Need { get; } = need;

        internal SortedDictionary<AgentId, DataOffer?> Answers { get; } = [];

        internal Instant AskedAt { get; set; }

        /// <summary>The agents that are asked first, before any others.</summary>
        internal IReadOnlyList<AgentId> Likely { get; set; } = [];

        internal int Rounds { get; set; }
    }
}
