using Swarm.Core.Local.Membership;
using Swarm.Core.Local.Overlay;
using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.Settings;
using Swarm.Core.State;

namespace Swarm.Core.Local.DataLocation;

/// <summary>
/// Locates the content that local runs need. A request is broadcast, holders reply, and the best offers are passed to
/// the fetcher. The request is repeated a few times, because a holder may be slow or a message lost.
/// </summary>
/// <remarks>
/// In a large swarm, the likely holders are asked first. If that fails, the request is gossiped over the rings; only
/// holders reply, and offers are collected for the rings' round-trip time. A named, reachable agent that has not
/// replied is assumed to be still reading the file, and gets more time.
/// </remarks>
internal sealed class DataRequestTracker(
    CoreSettings settings, ReplicatedState state, FailureDetector detector, LinkTable links, GossipRouter gossip)
{
    // The holder's lookup time, in addition to the round trip.
    private const long LookupMicros = 20_000;

    // Each of these waits doubles, for 38 s in total, which exceeds the fetcher's own timeout.
    private const int ReadingRounds = 6;

    // Longer than a path takes to move, so that a broken link does not make a result count as lost.
    private const long RerouteMicros = 8_000_000;

    private readonly LikelyHolders _likely = new(state, detector);
    private readonly SortedDictionary<long, PendingRequest> _open = [];

    /// <summary>Whether offers are being collected until a deadline.</summary>
    internal bool IsWaiting => _open.Count > 0 && gossip.IsEnabled;

    /// <summary>Starts a request.</summary>
    internal void Start(DataRequest request, AgentId self, Instant now, Outbox outbox)
    {
        PendingRequest open =
            new(request, now) { AskedAt = now, Likely = gossip.IsEnabled ? _likely.Of(request, self, now) : [] };
        _open[request.Number] = open;
        Ask(open, self, outbox);
        Decide(open, self, now, outbox);
    }

    /// <summary>Replies to a peer's request. In a large swarm, only a holder replies.</summary>
    internal void Reply(AgentInput.DataLookupCompleted lookup, Outbox outbox)
    {
        if (lookup.Offer is not null || !gossip.IsEnabled)
        {
            outbox.Send(lookup.Asker.Agent, new PeerMessage.DataReply(lookup.Number, lookup.Offer));
        }
    }

    /// <summary>Handles a reply.</summary>
    internal void OnOffered(AgentId from, PeerMessage.DataReply offered, AgentId self, Instant now, Outbox outbox)
    {
        if (_open.TryGetValue(offered.Number, out PendingRequest? open))
        {
            open.Replies[from] =
                offered.Offer is { } offer && offer.Holder == from && IsAuthoritative(open.Request, from)
                    ? offer : null;
            Decide(open, self, now, outbox);
        }
    }

    // Only an agent that the reference names may say what a path contains. Otherwise any member could substitute an
    // input.
    private bool IsAuthoritative(DataRequest request, AgentId from) =>
        request.Digest is not null || request.At is not { } at
        || state.View.MembersAt(at.Place).Any(member => member.Agent == from);

    /// <summary>Repeats or finishes the requests that timed out.</summary>
    internal void OnTick(AgentId self, Instant now, Outbox outbox)
    {
        foreach (PendingRequest open in _open.Values.ToArray())
        {
            bool any = open.Replies.Values.Any(offer => offer is not null);
            long enoughMicros = any && gossip.IsEnabled ? gossip.RoundTripMicros + LookupMicros : long.MaxValue;
            int reading = any ? 0 : Math.Max(0, open.Rounds - settings.OfferRounds);
            if (now.Since(open.AskedAt) < Math.Min(settings.OfferWaitMicros << reading, enoughMicros))
            {
                continue;
            }

            if (any || (open.Rounds >= settings.OfferRounds
                && (reading == ReadingRounds || !IsBeingRead(open, self, now))))
            {
                AgentId[] awaited = any ? [] : AwaitedSources(open, self, now);
                open.AskedAt = now;
                foreach (AgentId source in awaited)
                {
                    outbox.Send(source, new PeerMessage.DataQuery(open.Request with { Producer = null }));
                }

                if (awaited.Length == 0)
                {
                    Fetch(open, self, outbox);
                }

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
    private void Ask(PendingRequest open, AgentId self, Outbox outbox)
    {
        PeerMessage.DataQuery message = new(open.Request with { Producer = null });
        if (open.Likely.Count == 0 && gossip.IsEnabled && open.Rounds < 2)
        {
            gossip.Broadcast(message, flood: open.Rounds > 0, outbox);
            return;
        }

        IEnumerable<AgentId> asked = open.Likely.Count > 0 ? open.Likely : state.View.Members.Select(one => one.Agent);
        foreach (AgentId agent in asked.Where(agent => agent != self))
        {
            outbox.Send(agent, message);
        }
    }

    // Finishes once every reachable member has replied. In a large swarm, that is known only for agents that were asked
    // directly.
    private void Decide(PendingRequest open, AgentId self, Instant now, Outbox outbox)
    {
        if (gossip.IsEnabled)
        {
            if (open.Likely.Count > 0 && open.Likely.All(open.Replies.ContainsKey))
            {
                Fetch(open, self, outbox);
            }

            return;
        }

        bool all = state.View.Members.All(member =>
            member.Agent == self || open.Replies.ContainsKey(member.Agent) || detector.IsLost(member.Agent, now));
        bool any = open.Replies.Values.Any(offer => offer is not null);
        if (all && (any || (open.Rounds >= settings.OfferRounds - 1 && AwaitedSources(open, self, now).Length == 0)))
        {
            Fetch(open, self, outbox);
        }
    }

    private void Fetch(PendingRequest open, AgentId self, Outbox outbox)
    {
        _open.Remove(open.Request.Number);
        DataOffer[] ranked =
        [
            .. open.Replies.Values.OfType<DataOffer>()
                .OrderBy(offer => links.IsRelayed(offer.Holder))
                .ThenBy(offer => links.MicrosFor(offer.Holder, offer.SizeBytes) * (1 + offer.ActiveTransfers))
                .ThenBy(offer => offer.Holder),
        ];
        outbox.Add(new Effect.Fetch(open.Request.Number, ranked) { IsDenied = IsDenied(open, self) });
    }

    // In a large swarm only holders reply, so silence carries no information.
    private bool IsBeingRead(PendingRequest open, AgentId self, Instant now) =>
        !gossip.IsEnabled && NamedAgentsOf(open).Any(
            place => place != self && !open.Replies.ContainsKey(place) && !detector.IsLost(place, now));

    // Only the view shows that a source is gone. This agent's own suspicion may be due to one broken link.
    private AgentId[] AwaitedSources(PendingRequest open, AgentId self, Instant now) =>
        settings.Protocol < ProtocolVersion.Probes || now.Since(open.StartedAt) > RerouteMicros ? []
            : [.. _likely.SourcesOf(open.Request).Where(source => source != self && !open.Replies.ContainsKey(source))];

    private AgentId[] NamedAgentsOf(PendingRequest open) => open.Request.At is not { } at ? []
        : [.. state.View.MembersAt(at.Place).Select(one => one.Agent)];

    // The requester has already checked its own store.
    private bool IsDenied(PendingRequest open, AgentId self)
    {
        AgentId[] places = NamedAgentsOf(open);
        return places.Length > 0 && places.All(
            place => place == self || (open.Replies.TryGetValue(place, out DataOffer? offer) && offer is null));
    }

    /// <summary>A request that is waiting for offers.</summary>
    private sealed class PendingRequest(DataRequest request, Instant startedAt)
    {
        internal DataRequest Request { get; } = request;

        internal SortedDictionary<AgentId, DataOffer?> Replies { get; } = [];

        internal Instant StartedAt { get; } = startedAt;

        internal Instant AskedAt { get; set; }

        /// <summary>The agents that are asked first, before any others.</summary>
        internal IReadOnlyList<AgentId> Likely { get; set; } = [];

        internal int Rounds { get; set; }
    }
}
