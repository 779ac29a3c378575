using Swarm.Agent.Execution.Context;
using Swarm.Agent.Platform;
using Swarm.Agent.Programs;
using Swarm.Agent.Storage.Content;
using Swarm.Core.Messages;

namespace Swarm.Agent.Execution.Stages;

/// <summary>Puts outputs that cannot be made again on disk, before the log learns of them.</summary>
internal static class SyncStage
{
    /// <summary>Syncs the stored outputs, their published files and what the program has printed.</summary>
    /// <returns>The result, or a failure if the disk has failed.</returns>
    internal static async ValueTask<AttemptResult> RunAsync(AttemptScope attempt, AttemptResult result)
    {
        if (result.Outcome is not ActivityOutcome.Succeeded succeeded || !PluginTraits.IsIrreplaceable(attempt.Spec))
        {
            return result;
        }

        (DiskContentStore store, RunOrder order) = (attempt.Services.Fabric.Store, attempt.Order);
        AgentFolders folders = store.Folders;
        try
        {
            await store.SyncAsync(
                ContentProtection.DigestsOf(succeeded.Outputs, store.TryOpen),
                [
                    .. result.Items.Select(item => Path.Combine(folders.Root, item.Target)),
                    folders.OutputLog(order.Activity, order.Attempt),
                    folders.ErrorLog(order.Activity, order.Attempt),
                ]);
            return result;
        }
        catch (SwarmException failure)
        {
            result.Publication?.Withdraw();
            return new AttemptResult(attempt.Failed(failure.Code, failure.Message, failure.Facts));
        }
    }
}
