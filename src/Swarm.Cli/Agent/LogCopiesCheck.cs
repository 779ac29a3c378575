using Swarm.Model;
using Swarm.Sdk;

namespace Swarm.Cli.Agent;

/// <summary>Asks a running agent whether its swarm's log is replicated.</summary>
internal static class LogCopiesCheck
{
    /// <summary>The finding; none if the agent does not run or the broker is external.</summary>
    internal static async Task<DoctorFinding[]> RunAsync(
        ResolvedAgentConfig config, CommandContext context, CancellationToken cancellationToken)
    {
        try
        {
            using SwarmClient client = context.ConnectTo(config.Socket);
            return (await client.StatusAsync(cancellationToken)).Broker.LogCopies switch
            {
                0 => [],
                1 => [DoctorFinding.Note("log copies", Pool.StatusCommand.OneCopy)],
                int copies => [DoctorFinding.Ok("log copies", $"{copies}")],
            };
        }
        catch (SwarmException)
        {
            return [];
        }
    }
}
