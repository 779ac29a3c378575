using Swarm.Cli.Pool;
using Swarm.Model;
using Swarm.Sdk;
using Swarm.Sdk.Views;

namespace Swarm.Cli.Agent;

/// <summary>Asks a running agent for its health checks. None of their findings keeps it from running.</summary>
internal static class RunningAgentChecks
{
    private const string LogCopies = "log copies";

    /// <summary>The findings; none if the agent does not run.</summary>
    internal static async Task<DoctorFinding[]> RunAsync(
        ResolvedAgentConfig config, CommandContext context, CancellationToken cancellationToken)
    {
        try
        {
            using SwarmClient client = (context with { Notices = null }).ConnectTo(config.Socket);
            int copies = (await client.StatusAsync(cancellationToken)).Broker.LogCopies;
            DoctorFinding[] findings =
            [
                .. ((await client.Health.OfAgentAsync(cancellationToken))?.Findings
                        ?? (await PoolStatus.ReadAsync(client, cancellationToken)).Findings)
                    .Select(Of),
            ];
            return copies > 1 && findings.All(one => one.Check is not (LogCopies or "log"))
                ? [DoctorFinding.Ok(LogCopies, $"{copies}"), .. findings] : findings;
        }
        catch (SwarmException failure)
        {
            return failure.Code == ErrorCode.PeerUnreachable && AgentLocator.IsListening(config.Socket)
                ? [DoctorFinding.Problem("member", failure.Message)] : [];
        }
    }

    private static DoctorFinding Of(HealthReport.Finding finding)
    {
        string check = finding.Check == "replica" ? LogCopies : finding.Check;
        return finding.IsNote ? DoctorFinding.Note(check, $"{finding}") : DoctorFinding.Problem(check, $"{finding}");
    }
}
