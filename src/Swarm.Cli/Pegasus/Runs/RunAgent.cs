using Swarm.Cli.Local;
using Swarm.Model;
using Swarm.Sdk;
using Swarm.Sdk.Views;

namespace Swarm.Cli.Pegasus.Runs;

/// <summary>Reaches a workflow's agent: the user's if there was one at its first run, else the local one.</summary>
internal static class RunAgent
{
    /// <summary>Chooses the agent for a run. A rescue stays with the agent that has the earlier results.</summary>
    internal static RunState Choose(RunState state, CommandContext context)
    {
        if (state.Campaigns.Count > 0
            && (state.Agent is null || string.IsNullOrEmpty(context.Variable(AgentLocator.AgentVariable))))
        {
            return state.Agent is null ? state : state with { Host = Environment.MachineName };
        }

        return state with
        {
            Host = Environment.MachineName,
            Agent = !context.HasAgent ? null : string.Join(',', context.LocateAll().Select(
                agent => agent.Socket == Path.GetFullPath(agent.Text) ? agent.Socket : agent.Text)),
        };
    }

    /// <summary>Runs some work with the workflow's agent, and returns its exit code.</summary>
    internal static Task<int> UseAsync(
        RunState state,
        LocalUse use,
        CommandContext context,
        Func<CommandContext, CancellationToken, Task<int>> work,
        CancellationToken cancellationToken)
    {
        if (state.Agent is not null)
        {
            return work(context with { Agent = state.Agent }, cancellationToken);
        }

        return state.Host == Environment.MachineName ? LocalOption.RunAsync(use, context, work, cancellationToken)
            : throw new FormatException($"The workflow uses the local agent of {state.Host}. Run this command there.");
    }

    /// <summary>The workflow's campaigns, without those that were deleted or never accepted.</summary>
    internal static async Task<List<CampaignSummary>> CampaignsAsync(
        RunState state, SwarmClient client, CancellationToken cancellationToken)
    {
        List<CampaignSummary> known = [];
        foreach (string id in state.Campaigns)
        {
            try
            {
                known.Add(await client.SummaryOfAsync(id, cancellationToken));
            }
            catch (SwarmException gone) when (gone.Code == ErrorCode.UnknownCampaign)
            {
                // It has no results to reuse or to count.
            }
        }

        return known;
    }

    /// <summary>Whether a failure has a message for the user, unlike a bug or an interruption.</summary>
    internal static bool IsExpected(Exception failure) =>
        FailureReporter.CodeOf(failure) is not (ExitCode.Bug or ExitCode.Interrupted);
}
