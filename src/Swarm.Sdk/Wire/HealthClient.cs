using Swarm.Protocol;
using Swarm.Protocol.V1;
using Swarm.Sdk.Views;

namespace Swarm.Sdk.Wire;

/// <summary>Reads the agents' health checks, and adds that of the user's own certificate.</summary>
internal sealed class HealthClient(FailoverConnection connection)
{
    /// <summary>Checks the swarm and every member's host; null if the agent is too old.</summary>
    internal Task<HealthReport?> OfSwarmAsync(CancellationToken cancellationToken) =>
        ReadAsync(new SwarmHealthRequest(), cancellationToken);

    /// <summary>The same without waiting; null also if there is no result yet.</summary>
    internal Task<HealthReport?> RecentAsync(CancellationToken cancellationToken) =>
        ReadAsync(new SwarmHealthRequest { AllowRecent = true }, cancellationToken);

    /// <summary>Checks the swarm and the connected agent's host; null if the agent is too old.</summary>
    internal Task<HealthReport?> OfAgentAsync(CancellationToken cancellationToken) =>
        ReadAsync(new SwarmHealthRequest { SkipPeers = true }, cancellationToken);

    /// <summary>The paths of every member; empty if the agent is too old.</summary>
    internal Task<NetworkReport> PathsOfSwarmAsync(CancellationToken cancellationToken) =>
        ReadPathsAsync(new SwarmHealthRequest { OnlyPaths = true }, cancellationToken);

    /// <summary>The same without waiting; empty also if there is no result yet.</summary>
    internal Task<NetworkReport> RecentPathsAsync(CancellationToken cancellationToken) =>
        ReadPathsAsync(new SwarmHealthRequest { OnlyPaths = true, AllowRecent = true }, cancellationToken);

    /// <summary>The paths of the connected agent; empty if it is too old.</summary>
    internal Task<NetworkReport> PathsOfAgentAsync(CancellationToken cancellationToken) =>
        ReadPathsAsync(new SwarmHealthRequest { OnlyPaths = true, SkipPeers = true }, cancellationToken);

    /// <summary>The finding about the certificate in a user's folder; null if it is not about to expire.</summary>
    internal static HealthReport.Finding? OfUser(string? folder, DateTimeOffset now) =>
        UserIdentity.Describe(folder) is var (name, start, end) && HealthFindings.IsNear(start, end, now)
            ? new HealthReport.Finding(
                HealthFindings.Certificate,
                name,
                $"your certificate {HealthFindings.DescribeExpiry(end, now)}",
                $"an operator renews it with 'swarm ca user {name} --to DIR' or 'swarm ca token --user --for {name}', "
                    + $"and the same groups; if you were invited, with 'swarm invite {name} --user'",
                IsNote: false)
            : null;

    internal static HealthReport.Finding Read(HealthFinding wire) =>
        new(wire.Check, wire.Subject, wire.What, wire.Remedy, wire.IsNote, wire.IsOfBacklog)
        {
            Campaign = wire.HasCampaignId ? wire.CampaignId : null,
        };

    internal static HealthReport.WorkerGroup Read(WorkerGroupStatus wire) => new(
        wire.Agent, wire.Group, wire.Workers, wire.MilliCores / 1e3, wire.BusyMilliCores / 1e3,
        wire.PendingAllocations, wire.UsedCoreHours, wire.IdleCoreHours, wire.LostCoreHours, wire.IsWorkersOnly);

    internal static NetworkReport Read(NetworkPaths wire) => new(
        [
            .. wire.Agents.Select(one => new NetworkReport.Agent(
                one.Name, one.Direct, one.Reversed, one.Relayed, one.Missing, one.ForwardedBytes,
                one.ForwardedConnections)),
        ],
        [
            .. wire.Paths.Select(one => new NetworkReport.Path(
                one.From, one.To.Length == 0 ? NetworkReport.Log : one.To, one.Kind, [.. one.Via],
                CampaignMapper.Span(one.RoundTripMicros), CampaignMapper.Span(one.AgeMicros), one.WasDirect,
                one.DirectFailure, one.SentBytes, one.ReceivedBytes)),
        ]);

    private async Task<NetworkReport> ReadPathsAsync(SwarmHealthRequest request, CancellationToken cancellationToken) =>
        Read((await CallAsync(request, cancellationToken).ConfigureAwait(false)).Network ?? new NetworkPaths());

    private async Task<HealthReport?> ReadAsync(SwarmHealthRequest request, CancellationToken cancellationToken)
    {
        SwarmHealthReply reply = await CallAsync(request, cancellationToken).ConfigureAwait(false);
        HealthReport.Finding? user = OfUser(connection.UserFolder, connection.Time.GetUtcNow());
        return reply.Members == 0 ? null : new HealthReport(
            [.. reply.Findings.Select(Read).Prepend(user).OfType<HealthReport.Finding>()], reply.Members)
        {
            Workers = [.. reply.Workers.Select(Read)],
        };
    }

    private Task<SwarmHealthReply> CallAsync(SwarmHealthRequest request, CancellationToken cancellationToken) =>
        connection.CallAsync((c, r, o) => c.SwarmHealthAsync(r, o), request, cancellationToken);
}
