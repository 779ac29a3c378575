using Grpc.Core;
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

    /// <summary>The finding about the certificate in a user's folder; null if it is not about to expire.</summary>
    internal static HealthReport.Finding? OfUser(string? folder, DateTimeOffset now) =>
        UserIdentity.Describe(folder) is var (name, start, end) && HealthFindings.IsNear(start, end, now)
            ? new HealthReport.Finding(
                HealthFindings.Certificate,
                name,
                $"your certificate {HealthFindings.DescribeExpiry(end, now)}",
                $"an operator renews it with 'swarm ca user {name} --to DIR' or 'swarm ca token --user --for {name}', "
                    + "and the same groups",
                IsNote: false)
            : null;

    internal static HealthReport.Finding Read(HealthFinding wire) =>
        new(wire.Check, wire.Subject, wire.What, wire.Remedy, wire.IsNote, wire.IsOfBacklog);

    private async Task<HealthReport?> ReadAsync(SwarmHealthRequest request, CancellationToken cancellationToken)
    {
        try
        {
            SwarmHealthReply reply = await connection
                .CallAsync((c, r, o) => c.SwarmHealthAsync(r, o), request, cancellationToken).ConfigureAwait(false);
            HealthReport.Finding? user = OfUser(connection.UserFolder, connection.Time.GetUtcNow());
            return reply.Members == 0 ? null : new HealthReport(
                [.. reply.Findings.Select(Read).Prepend(user).OfType<HealthReport.Finding>()], reply.Members)
            {
                Workers = [.. reply.Workers.Select(WorkerClient.Read)],
            };
        }
        catch (SwarmException old) when (old.InnerException is RpcException { StatusCode: StatusCode.Unimplemented })
        {
            return null;
        }
    }
}
