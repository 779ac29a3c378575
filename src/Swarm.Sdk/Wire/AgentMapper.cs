using Swarm.Protocol;
using Swarm.Protocol.V1;
using Swarm.Sdk.Views;

namespace Swarm.Sdk.Wire;

/// <summary>Converts agent and membership messages to the SDK's types.</summary>
internal static class AgentMapper
{
    internal static AgentStatus Of(AgentStatusReply wire) => new(
        wire.Agent,
        wire.Version,
        wire.SwarmId,
        (long)wire.Incarnation,
        wire.Epoch,
        wire.State,
        wire.Endpoint,
        wire.Socket,
        wire.ProcessId,
        CampaignMapper.Span(wire.UptimeMicros),
        new BrokerStatus(
            wire.Broker,
            wire.OwnsBroker,
            wire.Durability,
            wire.BrokerConnected,
            wire.HasBrokerAheadMicros ? CampaignMapper.Span(wire.BrokerAheadMicros) : null)
        {
            LogCopies = wire.LogCopies,
        },
        wire.Running,
        wire.Queued,
        ModelCodec.Decode(wire.Offered ?? new()),
        ModelCodec.Decode(wire.Used ?? new()),
        wire.MemoryBytes,
        [.. wire.Runs.Select(Of)],
        new AgentCounters(
            (long)wire.Folded, (long)wire.Decisions, (long)wire.RoundTimeouts, (long)wire.EntriesIgnored,
            (long)wire.PeerMessagesDropped)
        {
            Quarantined = wire.Quarantined,
            RequestsRefused = (long)wire.RequestsRefused,
            PeerMessagesSent = (long)wire.PeerMessagesSent,
            LabImpaired = [.. wire.LabImpaired.Select(one => KeyValuePair.Create(one.Reason, (long)one.Count))],
            Dropped = [.. wire.Dropped.Select(one => KeyValuePair.Create(one.Reason, (long)one.Count))],
        })
    {
        Lab = wire.Lab,
        MissingCopies = wire.MissingCopies,
        Protocol = wire.Protocol,
        MaxProtocol = wire.MaxProtocol,
        ReportedProposers = [.. wire.ReportedProposers],
    };

    internal static Views.LinkTraffic Of(Protocol.V1.LinkTraffic wire) => new(
        wire.Link, wire.CampaignId, wire.Transfers, wire.Bytes, CampaignMapper.Span(wire.BusyMicros));

    internal static AgentRoster Of(ListAgentsReply wire) => new(wire.Epoch, [.. wire.Agents.Select(Of)]);

    internal static OverlayReport Of(ShowOverlayReply wire) => new(
        wire.Epoch,
        wire.Generation,
        [.. wire.Members],
        [.. wire.Rings.Select(ring => Of(ring, [.. wire.Members]))],
        CampaignMapper.Span(wire.DiameterMicros),
        CampaignMapper.Span(wire.BoundMicros),
        wire.Degree,
        [.. wire.Path],
        wire.Fingerprint,
        wire.Picture);

    private static OverlayRing Of(ShowOverlayReply.Types.Ring wire, string[] members) => new(
        [.. wire.Members.Select(place => place >= 0 && place < members.Length ? members[place] : "?")],
        [.. wire.Micros.Select(micros => CampaignMapper.Span(micros))]);

    internal static Views.PluginEntry Of(Protocol.V1.PluginEntry wire) =>
        new(wire.Name, wire.Description, wire.Version, wire.Usable, [.. wire.Findings])
        {
            Offers = [.. wire.Offers],
            IsMover = wire.IsMover,
        };

    private static Views.RunningActivity Of(Protocol.V1.RunningActivity wire) => new(
        wire.CampaignId, wire.Activity, wire.Attempt, CampaignMapper.Of(wire.State),
        CampaignMapper.Span(wire.AgeMicros));

    private static Views.AgentEntry Of(Protocol.V1.AgentEntry wire) => new(
        wire.Agent,
        (long)wire.Incarnation,
        wire.Endpoint,
        wire.State,
        CampaignMapper.Span(wire.RoundTripMicros),
        CampaignMapper.Span(wire.SilentMicros),
        [.. wire.Plugins],
        [.. wire.Tags],
        [.. wire.Aliases],
        ModelCodec.Decode(wire.Offered ?? new()),
        wire.SpeedPermille,
        wire.Holding)
    {
        Observers = [.. wire.Observers],
        Why = wire.Why,
    };
}
