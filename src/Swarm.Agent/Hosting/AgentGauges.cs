using System.Diagnostics.Metrics;
using Swarm.Agent.Configuration;
using Swarm.Agent.Control.Administration;
using Swarm.Agent.Control.Health;
using Swarm.Agent.Peers.Contracts;
using Swarm.Agent.Peers.Routing;
using Swarm.Agent.Platform;
using Swarm.Agent.Runtime;
using Swarm.Agent.Storage.Content;
using Swarm.Agent.Telemetry;

namespace Swarm.Agent.Hosting;

/// <summary>
/// Publishes the agent's state as observable instruments. Reading them never waits for the event loop.
/// </summary>
internal sealed class AgentGauges(
    AgentOptions options,
    SwarmTelemetry telemetry,
    IEventLog eventLog,
    AgentProcessState state,
    DiskContentStore store,
    RouteTable routes,
    PeerIdentity identity)
{
    internal void Publish(Func<CoreSample> core, Func<TimeSpan> loopDelay, Func<ProblemCounts> problems)
    {
        Meter meter = telemetry.Meter;
        void Gauge(string name, Func<double> read, string description, string? unit = null) =>
            meter.CreateObservableGauge(name, read, unit, description);
        void Flag(string name, Func<bool> read, string description) => Gauge(name, () => read() ? 1 : 0, description);

        Flag(
            "swarm.agent.ready",
            () => core().IsMember && eventLog.IsConnected && !state.IsStopping && problems().OfLog is null,
            "1 while the agent can accept campaigns.");
        Flag("swarm.agent.draining", () => core().IsDraining, "1 while the agent takes no new work.");
        Gauge("swarm.agent.memory", () => Environment.WorkingSet, "Resident memory of the agent's process.", "By");
        Flag("swarm.log.connected", () => eventLog.IsConnected, "1 while the broker is reachable.");
        Gauge("swarm.log.applied", () => core().AppliedSequence, "Sequence number of the last applied log entry.");
        Gauge("swarm.members", () => core().Members, "Members of the current view.");
        Gauge("swarm.members.suspected", () => core().Suspected, "Members that this agent cannot reach.");
        Gauge("swarm.mailbox.depth", () => state.Mailbox.Depth, "Inputs that wait for the event loop.");
        Gauge("swarm.loop.delay", () => loopDelay().TotalSeconds, "Time that the event loop takes to respond.", "s");
        Gauge("swarm.campaigns.active", () => core().ActiveCampaigns, "Campaigns that have not ended.");
        Gauge("swarm.activities.queued", () => core().Queued, "Ready activities that no agent has taken.");
        Gauge("swarm.attempts.running", () => core().Running, "Attempts that run on this agent.");
        Gauge("swarm.attempts.waiting", () => core().Waiting, "Attempts assigned to this agent and not started.");
        Gauge("swarm.cores.offered", () => options.Cores, "Cores that this agent offers.");
        Gauge("swarm.cores.used", () => core().Used.Cores, "Cores that its attempts have reserved.");
        Gauge("swarm.store.size", () => store.Usage.Bytes, "Size of the content store.", "By");
        Gauge("swarm.store.quarantined", () => store.Quarantined.Count, "Corrupt blobs found in the content store.");
        Gauge(
            "swarm.certificate.expiry",
            () => identity.Credentials.NotAfter.ToUnixTimeSeconds(),
            "When the agent's certificate chain expires, since 1970.",
            "s");
        Flag(
            "swarm.certificate.renewal.due",
            () => identity.Credentials.IsRenewalDue,
            "1 while the certificate is due for renewal.");
        meter.CreateObservableGauge<long>(
            "swarm.disk.free",
            () =>
            [
                Tagged(DiskFailure.AvailableBytes(options.State), "folder", "state"),
                Tagged(DiskFailure.AvailableBytes(options.Fabric.Root), "folder", "data"),
            ],
            "By",
            "Free space on the disks of the agent's folders.");
        meter.CreateObservableGauge(
            "swarm.problems",
            () => problems().ByCheck.Select(one => Tagged(one.Value, "check", one.Key)),
            description: "The problems that 'swarm agent status' shows.");
        meter.CreateObservableCounter(
            "swarm.peer.dropped",
            () => state.PeerMessagesDropped(core().EarlyMessagesDropped)
                .Append((Reason: "overflow", Count: state.Mailbox.Dropped))
                .Select(one => Tagged(one.Count, "reason", one.Reason)),
            description: "Dropped peer messages.");
        meter.CreateObservableGauge(
            "swarm.paths",
            () => PathReports.CountByKind(routes).Select(one => Tagged(one.Count, "kind", one.Kind)),
            description: "This agent's paths to the members and the log.");
        meter.CreateObservableCounter(
            "swarm.forwarded", () => routes.ForwardedBytes, "By", "What this agent has forwarded for other members.");
        Gauge("swarm.forwarded.connections", () => routes.Forwarded, "Open connections that this agent forwards.");
        telemetry.ExportZeros();
    }

    private static Measurement<long> Tagged(long value, string key, string tag) =>
        new(value, new KeyValuePair<string, object?>(key, tag));
}
