using Swarm.Model;
using Swarm.Sdk;
using Swarm.Sdk.Views;

namespace Swarm.Cli.Agent;

/// <summary>What an operator should know about an agent that has just become ready.</summary>
internal static class StartNotices
{
    internal static async Task WriteAsync(
        AgentStatus status, ResolvedAgentConfig config, CommandContext context, CancellationToken cancellationToken)
    {
        // An incarnation is the position of the agent's entry in the log.
        if (status.Incarnation == 1 && !config.IsRemembered)
        {
            context.Terminal.WriteMessage(
                $"Agent '{config.Name}' has founded a new swarm. If it was meant to join one: stop it, move "
                + $"'{config.StateFolder}' away, and run 'swarm join' with an invitation. Without 'swarm init', enrol "
                + "it with 'swarm ca join', or start it with --join.");
            return;
        }

        try
        {
            using SwarmClient client = SwarmClient.Connect([AgentAddress.OfSocket(config.Name, config.Socket)]);
            context.Terminal.Warn(((await client.Health.OfAgentAsync(cancellationToken))?.Findings ?? [])
                .Where(one => one.Subject == config.Name && one.Check is "certificate" or "disk")
                .Select(one => $"{one}"));
        }
        catch (SwarmException)
        {
            // It has stopped already.
        }
    }
}
