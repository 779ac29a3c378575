using Swarm.Cli.Local;
using Swarm.Cli.Pegasus.Runs;
using Swarm.Sdk;
using Swarm.Sdk.Views;

namespace Swarm.Cli.Pegasus.Commands;

/// <summary><c>pegasus-remove</c>: cancels a workflow, which <c>pegasus-run</c> can continue.</summary>
internal static class RemoveTool
{
    private static readonly TimeSpan s_poll = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan s_endTimeout = TimeSpan.FromMinutes(1);

    internal static Tool Tool => new("remove", "[DIR]", "verbose,v", RunAsync);

    private static async Task RunAsync(ToolArguments given, CommandContext context, CancellationToken cancellationToken)
    {
        SubmitFolder folder = SubmitFolder.Open(given.Operand);
        bool isCanceled = false;
        using (await folder.LockAsync(folder.CommandLock, context.Time, cancellationToken))
        {
            // A campaign can outlast a workflow that failed for the loss of its agent or its monitor.
            RunState state = folder.ReadState();
            if (state.Phase == RunPhase.Running || state is { Problem: not null, Campaigns.Count: > 0 })
            {
                await RunAgent.UseAsync(state, LocalUse.Read, context, CancelAsync, cancellationToken);
            }
        }

        // A script may start the workflow again at once.
        long began = context.Time.GetTimestamp();
        while ((await new RunControl(folder, context).RefreshAsync(cancellationToken)).Phase == RunPhase.Running
            && context.Time.GetElapsedTime(began) < s_endTimeout)
        {
            await Task.Delay(s_poll, context.Time, cancellationToken);
        }

        await context.Terminal.Output.WriteLineAsync(!isCanceled ? "The workflow is not running."
            : $"The workflow was removed. To continue it: pegasus-run {ShellWords.Quote(folder.Path)}",
            cancellationToken);

        async Task<int> CancelAsync(CommandContext agent, CancellationToken token)
        {
            using SwarmClient client = agent.Connect();
            List<CampaignSummary> all = await RunAgent.CampaignsAsync(folder.ReadState(), client, token);
            isCanceled = all is [.., { } last] && await client.CancelCampaignAsync(last.Id, "pegasus-remove", token);
            return ExitCode.Done;
        }
    }
}
